// A change of these flags or of their order replaces each running archiver.
#include "operator/model/archive_flags.h"

#include <fmt/format.h>

#include "operator/model/print.h"

namespace guccho::ops {
namespace {

void add_flag(std::vector<std::string>& flags, std::string_view name, const std::string& value) {
  if (!value.empty()) flags.push_back(fmt::format("--{}={}", name, value));
}

std::string unless_zero(int number) {
  return number != 0 ? std::to_string(number) : "";
}

}  // namespace

// No series of a RedisBackup has a dot.
std::string archive_series(const RedisCluster& cluster) {
  return fmt::format("archive.{:.8}", cluster.uid);
}

std::string name_of_last_loss(const RedisCluster& cluster) {
  std::string name = cluster.status.transfers.last_loss.transform(time_text).value_or("");
  std::erase(name, ':');
  return name;
}

std::vector<std::string> retention_flags(const RedisCluster& cluster, const ArchiveSpec& archive) {
  std::vector<std::string> out;
  add_flag(out, "cluster-id", cluster.uid);
  add_flag(out, "series", archive_series(cluster));
  add_flag(out, "keep-for", archive.keep_for);
  add_flag(out, "keep", unless_zero(archive.keep));
  return out;
}

std::vector<std::string> archive_flags(const RedisCluster& cluster, const ArchiveSpec& archive) {
  std::vector<std::string> out;
  add_flag(out, "cluster-id", cluster.uid);
  add_flag(out, "loss", name_of_last_loss(cluster));
  add_flag(out, "series", archive_series(cluster));
  add_flag(out, "keep-for", archive.keep_for);
  add_flag(out, "base-every", archive.base_every);
  add_flag(out, "keep", unless_zero(archive.keep));
  add_flag(out, "hold", unless_zero(archive.hold_millis));
  return out;
}

}  // namespace guccho::ops
