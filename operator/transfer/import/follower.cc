// Connecting, copying, and following.
#include "operator/transfer/import/follower.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "node/base/clock.h"
#include "node/commands/text.h"
#include "node/resp/parser.h"
#include "operator/transfer/keys/dump.h"
#include "operator/transfer/target/key_writer.h"

namespace guccho::transfer {
namespace {

constexpr Millis kLookPeriod{100};
constexpr Millis kControlPatience{5000};
constexpr Millis kLinkPatience{60'000};
constexpr std::array<std::string_view, 1> kNothing = {"PING"};  // for an empty line
constexpr resp::ParserLimits kStreamLimits{.max_bulk_length = SIZE_MAX / 2};

// `bytes` begin with MULTI. A takeover without the source must not find half of a transaction.
bool is_transaction_whole(std::string_view bytes) {
  constexpr size_t kLongestHeld = size_t{16} << 20;
  if (bytes.size() > kLongestHeld) return true;
  resp::CommandParser parser;
  for (; parser.next(bytes, kStreamLimits) == resp::ParseStatus::kCommand; bytes.remove_prefix(parser.consumed())) {
    if (!parser.args().empty() && commands::equals_ignore_case("exec", parser.args()[0])) return true;
  }
  return false;
}

}  // namespace

Follower::Follower(Cluster& source, const Cluster& target, Copy& copy, Attempt& attempt, Standing standing)
    : source_(source),
      copy_(copy),
      attempt_(attempt),
      feed_(target, copy.shards(), attempt),
      slots_(standing.slots),
      standing_(std::move(standing)) {}

Follower::Standing Follower::standing() const {
  const std::lock_guard lock(mutex_);
  return standing_;
}

void Follower::publish(std::optional<Instant> as_of) {
  const std::lock_guard lock(mutex_);
  standing_.primary = primary_.id;
  standing_.slots = slots_;
  if (as_of) standing_.as_of = as_of;
}

Status Follower::fail_at_target(const Status& status) {
  feed_.fail_with(status);
  return status;
}

Status Follower::run(const std::stop_token& stop) {
  constexpr Millis kPause{200};
  while (feed_.status()) {
    Status followed = follow(stop);
    if (!feed_.settle()) break;
    if (followed || attempt_.is_given_up()) return followed;
    if (is_login_refusal(followed.error())) return attempt_.give_up_unless(followed);
    if (!stop.stop_requested()) attempt_.progress().say("waiting for the source: " + followed.error().text);
    if (!pause_for(stop, kPause)) return {};
  }
  return feed_.status();
}

Result<Member> Follower::find_primary(const std::stop_token& stop) {
  const Result<Topology> topology = source_.topology(stop);
  if (!topology) return error_of(topology);
  const auto shared = [&](const Member& owner) { return (SlotSet(owner.slots) &= slots_).size(); };
  const std::vector<Member> owners = topology->owners();
  const auto best = std::ranges::max_element(owners, {}, shared);
  if (best == owners.end() || shared(*best) == 0) return fail(fmt::format("{} slots have no primary", slots_.size()));
  return *best;
}

// Also after each long step, since a source may close an idle connection.
Status Follower::connect_control(const std::stop_token& stop) {
  Result<Connection> control = source_.connect(primary_, stop, kControlPatience);
  if (control) control_ = std::move(*control);
  return status_of(control);
}

Status Follower::follow(const std::stop_token& stop) {
  const Result<Member> primary = find_primary(stop);
  if (!primary) return error_of(primary);
  primary_ = *primary;
  goals_.clear();
  if (Status connected = connect_control(stop); !connected) return connected;
  if (Status checked = check_offset(); !checked || slots_.empty()) return checked;
  Result<Connection> link = source_.connect(primary_, stop, kLinkPatience);
  Status asked = link ? greet_as_replica(*link, Wanted::kStream) : error_of(link);
  if (asked) asked = ask_for_sync(*link, applied_);
  const Result<SyncAnswer> answer = asked ? read_sync_answer(*link, applied_) : error_of(asked);
  if (!answer && is_sync_refusal(answer.error())) {
    attempt_.progress().say(
        fmt::format("PSYNC is refused, so the keys are copied by SCAN and DUMP ({})", answer.error().text));
    return copy_by_scan();
  }
  if (!answer) return error_of(answer);
  Inflow inflow(std::move(*link));
  if (Status copied = answer->is_full ? copy_snapshot(inflow, stop) : Status(); !copied) return copied;
  applied_ = answer->position;
  copy_.remember(applied_.history);
  const Status connected = answer->is_full ? connect_control(stop) : Status();
  return connected ? follow_stream(inflow) : connected;
}

Status Follower::check_slots() {
  if (primary_.id.empty()) return {};
  const Result<Topology> view = ask_topology(*control_, primary_.address);
  if (!view) return error_of(view);
  if (!view->myself().is_primary) return fail(control_->name() + " has become a replica");
  slots_ &= view->myself().slots;
  slots_ -= view->myself().leaving;
  publish(std::nullopt);
  return {};
}

// The slots are checked after the offset. So the stream up to that offset has all earlier writes to them.
Status Follower::check_offset() {
  constexpr size_t kMostGoals = 1000;
  const Instant now = monotonic_now();
  const Result<std::string_view> info = control_->call({"INFO", "replication"});
  if (!info) return error_of(info);
  histories_ = {std::string(info_field(*info, "master_replid")), std::string(info_field(*info, "master_replid2"))};
  if (info_field(*info, "master_link_status") == "down")
    return fail(control_->name() + " is a replica without its primary");
  if (goals_.size() == kMostGoals) goals_.pop_back();
  goals_.push_back({now, number_in(info_field(*info, "master_repl_offset"))});
  return check_slots();
}

Status Follower::fill(const Copy::Offer& offer, const std::function<Status(KeySink&)>& read) {
  const SlotSet slots = slots_;
  const uint64_t held = feed_.count_keys(slots);
  if (!feed_.status()) return feed_.status();
  if (const Status admitted = copy_.admit(slots, held, offer); !admitted) return attempt_.give_up_unless(admitted);
  applied_ = {};
  if (Status begun = copy_.begin_filling(slots); !begun) return fail_at_target(begun);
  if (held != 0) feed_.clear(slots);
  if (slots.size() == kSlotCount) feed_.add_to_all(Words{"FUNCTION", "FLUSH"});
  KeyWriter writer(feed_, slots, offer.is_exact ? KeyWriter::Keys::kAbsent : KeyWriter::Keys::kMayExist);
  Status status = read(writer);
  writer.flush();
  if (status) status = feed_.settle();
  // A slot that has left during a scan lacks keys.
  return status ? fail_at_target(copy_.end_filling(slots_)) : status;
}

// The old copy goes only when the whole snapshot is here, and can be read.
Status Follower::copy_snapshot(Inflow& inflow, const std::stop_token& stop) {
  const std::string& name = inflow.link().name();
  Progress& progress = attempt_.progress();
  const uint64_t expected = count_keys(*control_).value_or(0);
  progress.expect_more(2 * expected);
  Spool snapshot;
  Census census(slots_);
  RdbInput check(name, census);
  Status status = read_snapshot(inflow.link(), [&](std::string_view bytes) {
    const uint64_t before = census.all_keys();
    Status parsed = check.feed(bytes);
    progress.add(census.all_keys() - before);
    if (census.is_of_partial_shard()) return parsed;
    return attempt_.give_up_unless(parsed ? snapshot.append(bytes) : parsed);
  });
  if (status) status = check.finish();
  if (status) status = connect_control(stop);
  if (status) status = check_slots();
  if (status) status = attempt_.give_up_unless(check_room(copy_.shards(), {&census}));
  if (!status) return status;
  replay_.select(census.stream_database());
  return fill({.histories = histories_, .keys = census.keys(), .is_empty = census.all_keys() == 0, .is_exact = true},
              [&](KeySink& writer) {
                RdbInput input(name, writer);
                const Status written = snapshot.read([&](std::string_view bytes) {
                  inflow.acknowledge(0);
                  const uint64_t before = writer.all_keys();
                  const Status fed = input.feed(bytes);
                  progress.add(writer.all_keys() - before);
                  return fed ? inflow.put_aside() : fed;
                });
                return feed_.status() ? attempt_.give_up_unless(written) : written;
              });
}

Status Follower::copy_by_scan() {
  const Instant began = monotonic_now();
  const Result<uint64_t> keys = count_keys(*control_);
  if (!keys) return error_of(keys);
  attempt_.progress().expect_more(*keys);
  control_->set_patience(kLinkPatience);
  Status copied = fill({.histories = {}, .keys = *keys, .is_empty = *keys == 0}, [&](KeySink& writer) {
    const Status scanned = scan_keys(*control_, writer, [&](size_t count) { attempt_.progress().add(count); });
    if (scanned) return check_slots();
    const bool passes = control_->is_broken() || !feed_.status() ||
                        std::ranges::any_of(Words{"MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "BUSY"},
                                            [&](std::string_view code) { return is_reply(scanned.error(), code); });
    return passes ? scanned : attempt_.give_up_unless(scanned);
  });
  if (!copied) return copied;
  publish(began);
  const std::lock_guard lock(mutex_);
  standing_.has_scanned = true;
  return {};
}

Status Follower::follow_stream(Inflow& inflow) {
  constexpr Millis kIdleWait{10};
  for (Instant next_look{}; !slots_.empty();) {
    if (monotonic_now() >= next_look) {
      next_look = monotonic_now() + kLookPeriod;
      if (Status checked = check_offset(); !checked) return checked;
      if (Status settled = feed_.settle(); !settled) return settled;
      inflow.acknowledge(applied_.offset, true);
    }
    if (!goals_.empty() && goals_.front().offset <= applied_.offset) {
      if (Status settled = feed_.settle(); !settled) return settled;
      publish(goals_.front().asked);
      goals_.pop_front();
      continue;
    }
    Status status = inflow.fetch(kIdleWait);
    if (status) status = apply_commands(inflow);
    if (status && inflow.is_drained()) status = feed_.settle();
    if (!status) return status;
  }
  return {};
}

Status Follower::apply_commands(Inflow& inflow) {
  resp::Buffer& pending = inflow.pending();
  bool has_checked = false;
  for (resp::CommandParser parser; feed_.status() && !slots_.empty(); pending.consume(parser.consumed())) {
    const resp::ParseStatus parsed = parser.next(pending.view(), kStreamLimits);
    if (parsed == resp::ParseStatus::kError)
      return attempt_.give_up(fmt::format("{}: {}", inflow.link().name(), parser.error()));
    if (parsed == resp::ParseStatus::kNeedMore) break;
    const Arguments command = parser.args().empty() ? Arguments(kNothing) : parser.args();
    if (commands::equals_ignore_case("multi", command[0]) && !is_transaction_whole(pending.view())) break;
    // One check covers all commands that had arrived before it.
    if (Replay::may_be_for_a_move(command) && !std::exchange(has_checked, true)) {
      if (Status checked = check_slots(); !checked) return checked;
    }
    const Result<Replay::Outcome> outcome = replay_.apply(command, slots_);
    if (!outcome) return attempt_.give_up(outcome.error().text);
    if (*outcome == Replay::Outcome::kSourceIsPartial) {
      applied_ = {};
      return fail(inflow.link().name() + " is being filled by a restore or an import");
    }
    // The other follower of this primary stops at the same command. One new follower then takes the slots of both.
    if (*outcome == Replay::Outcome::kSpansFollowers) slots_.clear();
    applied_.offset += static_cast<int64_t>(parser.consumed());
    if (commands::equals_ignore_case("replconf", command[0]) && feed_.settle())
      inflow.acknowledge(applied_.offset, true);
  }
  return feed_.status();
}

}  // namespace guccho::transfer
