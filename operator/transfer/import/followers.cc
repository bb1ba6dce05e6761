// Sees to it that each slot has one follower, and tells the target how old its copy is.
#include "operator/transfer/import/followers.h"

#include <fmt/format.h>

#include <algorithm>
#include <list>
#include <thread>

#include "node/base/clock.h"
#include "operator/transfer/import/follower.h"

namespace guccho::transfer {
namespace {

constexpr Millis kTurn{50};
// A reshard moves slot after slot, and each new follower costs the source a snapshot. So the import waits for calm.
constexpr Millis kCalm{1000};
constexpr Millis kLongestUnrest{30'000};
constexpr size_t kMostFollowersOfPrimary = 3;

class FollowerThread {
 public:
  FollowerThread(Cluster& source, const Cluster& target, Copy& copy, Attempt& attempt, Follower::Standing standing)
      : follower_(source, target, copy, attempt, std::move(standing)), thread_([this](const std::stop_token& stop) {
          outcome_ = follower_.run(stop);
          has_ended_ = true;
        }) {}

  Follower::Standing standing() const { return follower_.standing(); }
  void request_stop() { thread_.request_stop(); }
  bool has_ended() const { return has_ended_; }
  // After its end.
  const Status& outcome() const { return outcome_; }

 private:
  Follower follower_;
  Status outcome_;
  std::atomic<bool> has_ended_{false};
  std::jthread thread_;
};

class Importer {
 public:
  Importer(Cluster& source, Cluster& target, Copy& copy, Attempt& attempt, Instant& as_of, std::stop_token stop)
      : source_(source), target_(target), copy_(copy), attempt_(attempt), as_of_(as_of), stop_(std::move(stop)) {}
  ~Importer() {
    for (FollowerThread& each : followers_) each.request_stop();
  }

  Result<Imported> run() {
    attempt_.progress().begin("copying", Progress::Unit::kKeys, 0);
    std::optional<Instant> end_asked;
    do {
      if (const Status surveyed = survey(); !surveyed) return error_of(surveyed);
      if (!orphans_.empty()) start_followers();
      if (!orphans_.empty() && !followers_.empty()) {
        const Status missed = copy_.admission().miss(orphans_, "they are moving, or have no primary", monotonic_now());
        if (!missed) return attempt_.give_up(missed.error().text);
      }
      const auto lag = std::chrono::duration_cast<Millis>(monotonic_now() - as_of_);
      const Result<bool> is_ending = copy_.report(lag);
      if (!is_ending) return error_of(is_ending);
      show(lag);
      end_asked = *is_ending ? std::optional(end_asked.value_or(monotonic_now())) : std::nullopt;
      if (is_whole_ && (has_scanned_ || (end_asked && as_of_ >= *end_asked)))
        return Imported{copy_.keys(), has_scanned_, copy_.skipped()};
    } while (pause_for(stop_, kTurn));
    return fail(std::string(kStopped));
  }

 private:
  Status survey() {
    orphans_ = all_slots();
    std::optional<Instant> oldest = Instant::max();
    for (auto each = followers_.begin(); each != followers_.end();) {
      const bool has_ended = each->has_ended();
      if (has_ended && !each->outcome()) return each->outcome();
      const Follower::Standing standing = each->standing();
      if (has_ended && !standing.has_scanned) {
        each = followers_.erase(each);
        continue;
      }
      orphans_ -= standing.slots;
      oldest = std::min(oldest, standing.as_of);
      has_scanned_ |= standing.has_scanned;
      ++each;
    }
    is_whole_ = orphans_.empty() && oldest && copy_.is_whole();
    if (is_whole_) as_of_ = *oldest;
    if (orphans_.empty()) orphaned_since_ = monotonic_now();
    return {};
  }

  void show(Millis lag) {
    if (is_whole_ && !std::exchange(was_whole_, true)) attempt_.progress().begin("following", Progress::Unit::kKeys, 0);
    if (was_whole_) attempt_.progress().set_lag(lag);
    // A standby has no result for a long time, so each module is named when it first appears.
    const SkippedModules skipped = copy_.skipped();
    if (std::exchange(told_modules_, skipped.names.size()) != skipped.names.size())
      attempt_.progress().say(skipped.text());
  }

  void start_followers() {
    const Instant now = monotonic_now();
    if (now < next_look_) return;
    next_look_ = now + kCalm;
    const Result<Topology> topology = source_.topology(stop_);
    if (!topology) return attempt_.progress().say("waiting for the source: " + topology.error().text);
    const std::vector<ListedNode> owners = topology->owners();
    SlotSet unowned = orphans_;
    for (const ListedNode& owner : owners) unowned -= owner.slots;
    if (!unowned.empty())
      attempt_.progress().say(fmt::format("waiting for the source: {} slots have no primary", unowned.size()));
    const bool is_calm =
        owners_.empty() || std::ranges::equal(owners, owners_, {}, &ListedNode::slots, &ListedNode::slots);
    owners_ = owners;
    if (!is_calm && now - orphaned_since_ < kLongestUnrest) return;
    orphaned_since_ = now;
    for (const ListedNode& owner : owners) start_follower(owner);
  }

  void start_follower(const ListedNode& owner) {
    SlotSet slots = owner.slots;
    slots &= orphans_;
    if (slots.empty()) return;
    const auto is_its = [&](const FollowerThread& each) { return each.standing().primary == owner.id; };
    // Each follower gets the primary's whole stream. The next look starts one in the place of all these.
    if (std::cmp_greater_equal(std::ranges::count_if(followers_, is_its), kMostFollowersOfPrimary)) {
      followers_.remove_if(is_its);
      return;
    }
    followers_.emplace_back(source_, target_, copy_, attempt_, Follower::Standing{owner.id, slots});
    orphans_ -= slots;
  }

  Cluster& source_;
  Cluster& target_;
  Copy& copy_;
  Attempt& attempt_;
  Instant& as_of_;  // the whole copy has all that the source had then
  const std::stop_token stop_;
  size_t told_modules_ = 0;
  std::list<FollowerThread> followers_;
  SlotSet orphans_;  // without a follower
  std::vector<ListedNode> owners_;
  Instant next_look_{};
  Instant orphaned_since_ = monotonic_now();
  bool is_whole_ = false;
  bool was_whole_ = false;
  bool has_scanned_ = false;
};

}  // namespace

Result<Imported> run_followers(Cluster& source, Cluster& target, Copy& copy, Attempt& attempt, Instant& as_of,
                               const std::stop_token& stop) {
  return Importer(source, target, copy, attempt, as_of, stop).run();
}

}  // namespace guccho::transfer
