// The nodes tell whether checkpoints arrive, and the Job tells why they do not.
#include "operator/backend/kubernetes/transfers/archive_rules.h"

#include <fmt/format.h>

#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr Millis kFirstBasePatience = std::chrono::minutes(10);
constexpr Millis kCheckpointPatience = std::chrono::minutes(1);

}  // namespace

bool may_start_archiver(const RedisCluster& cluster) {
  const TransfersStatus& status = cluster.status.transfers;
  const Condition* formed = cluster.status.condition("ClusterFormed");
  // status.archive appears only after the first restore.
  return status.archive && formed != nullptr && formed->status == ConditionStatus::kTrue &&
         !status.follows_in(FollowStatus::Phase::kClaiming, FollowStatus::Phase::kCopying);
}

bool is_stale(const ArchiveStatus& archive, UnixMillis now) {
  const Millis patience = archive.phase == ArchiveStatus::Phase::kStarting ? kFirstBasePatience : kCheckpointPatience;
  return now - archive.since.value_or(now) > patience;
}

bool is_buffering(const ArchiveStatus& archive, const JobNews& news) {
  return archive.is_buffering || news.problem.starts_with("waiting for the store");
}

std::optional<Trouble> archive_trouble(const ArchiveStatus& archive, const JobOutcome& outcome, const JobNews& news,
                                       UnixMillis now) {
  // The program exits once after each rotation of the password.
  const bool has_recovered = archive.phase == ArchiveStatus::Phase::kCurrent && !outcome.running_pod.empty();
  if (!outcome.problem.empty() && !has_recovered) return Trouble{"ArchiveFailing", "JobFails", outcome.problem};
  if (!is_stale(archive, now)) return std::nullopt;
  const std::string& note = news.problem.empty() ? news.note : news.problem;
  const std::string cause = !archive.store_error.empty() ? ". The store fails: " + archive.store_error
                            : note.empty()               ? ""
                                                         : ". The archiver's last message: " + note;
  return Trouble{"ArchiveFailing", "Stale",
                 fmt::format("no checkpoint is known since {}{}", time_text(archive.since.value_or(now)), cause)};
}

}  // namespace guccho::ops::kubernetes
