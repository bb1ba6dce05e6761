// Connecting, copying, and following.
#include "operator/transfer/import/follower.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "node/base/clock.h"
#include "node/commands/text.h"
#include "node/resp/parser.h"
#include "operator/transfer/import/foreign_indexes.h"
#include "operator/transfer/import/source_checks.h"
#include "operator/transfer/keys/dump.h"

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
      target_(target),
      copy_(copy),
      attempt_(attempt),
      slots_(standing.slots),
      standing_(std::move(standing)) {}

// Also after a download, since a firewall may have dropped the idle connections by then.
Status Follower::open_feed() {
  feed_.emplace(target_, copy_.shards(), attempt_);
  feed_->divert_indexes([this](std::string_view catalog) { copy_.catalogs().publish(slots_, catalog, *feed_); });
  if (copy_.order().skips_modules) feed_->tolerate("ERR no such key");
  return feed_->status();
}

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

Status Follower::run(const std::stop_token& stop) {
  if (Status opened = open_feed(); !opened) return opened;
  while (feed_->status()) {
    Status followed = follow(stop);
    if (cursor_) (void)cursor_->commit();  // the feed keeps the error
    cursor_.reset();
    if (!feed_->settle()) break;
    if (stop.stop_requested()) return {};
    if (followed || attempt_.is_given_up()) return followed;
    if (is_login_refusal(followed.error())) return attempt_.give_up_unless(followed);
    const Status missed = copy_.admission().miss(slots_, followed.error().text, monotonic_now());
    if (!missed) return attempt_.give_up_unless(missed);
    const Instant next = monotonic_now() + pause_after(followed.error());
    while (monotonic_now() < next && feed_->settle()) {
      if (!pause_for(stop, kLookPeriod)) return {};
    }
  }
  return feed_->status();
}

// Each full sync makes a Redis fork, so the pause doubles while they lead to no steady link.
Millis Follower::pause_after(const Error& error) {
  constexpr Millis kUsualPause{200};
  constexpr int kMostDoublings = 8;
  if (!std::exchange(has_synced_fully_, false) || full_syncs_ < 2) {
    attempt_.progress().say("waiting for the source: " + error.text);
    return kUsualPause;
  }
  const std::chrono::seconds pause(1 << std::min(full_syncs_ - 1, kMostDoublings));
  attempt_.progress().say(
      fmt::format("waiting {} s for the source, after {} full syncs in a row: {}. If its log names "
                  "an output buffer, raise its client-output-buffer-limit for replicas",
                  pause.count(), full_syncs_, error.text));
  return pause;
}

Status Follower::find_primary(const std::stop_token& stop) {
  const Result<Topology> topology = source_.topology(stop);
  if (!topology) return error_of(topology);
  const auto shared = [&](const ListedNode& owner) { return (SlotSet(owner.slots) &= slots_).size(); };
  const std::vector<ListedNode> owners = topology->owners();
  const auto best = std::ranges::max_element(owners, {}, shared);
  if (best == owners.end() || shared(*best) == 0) return fail(fmt::format("{} slots have no primary", slots_.size()));
  primary_ = *best;
  owners_.clear();
  for (const ListedNode& owner : owners) owners_.push_back(owner.id);
  return {};
}

// Also after each long step, since a source may close an idle connection.
Status Follower::connect_control(const std::stop_token& stop) {
  Result<Connection> control = source_.connect(primary_, stop, kControlPatience);
  if (control) control_ = std::move(*control);
  return status_of(control);
}

Result<SourceState> Follower::ask_state() {
  const Result<std::string_view> info = control_->call({"INFO"});
  if (!info) return error_of(info);
  if (info_field(*info, "loading") == "1") return fail(control_->name() + " is loading its data");
  SourceState state = SourceState::read(*info, wall_now());
  state.node = primary_.id;
  state.owners = owners_;
  if (state.is_replica) {
    attempt_.progress().say(
        fmt::format("{} is a replica of {}:{}. The lag and the cutover count only writes that it has", control_->name(),
                    info_field(*info, "master_host"), info_field(*info, "master_port")));
  }
  // The source's name may have come to point to the target. A cluster's member replicates no outsider.
  const std::string history = state.node.empty() ? state.position.history : "";
  feed_->fail_with(check_apart(state.node, history, target_, copy_.shards(), attempt_));
  if (!feed_->status()) return error_of(feed_->status());
  return state;
}

Status Follower::follow(const std::stop_token& stop) {
  goals_.clear();
  if (Status found = find_primary(stop); !found) return found;
  // The link is opened first. If it still answers PSYNC, no restart came between INFO and that.
  Result<Connection> link = source_.connect(primary_, stop, kLinkPatience);
  if (Status connected = link ? connect_control(stop) : error_of(link); !connected) return connected;
  Result<SourceState> state = ask_state();
  if (Status checked = state ? check_offset() : error_of(state); !checked || slots_.empty()) return checked;

  foreign_catalog_.reset();
  if (Status read = state->origin != LogOrigin::kGuccho ? read_indexes() : Status(); !read) return read;
  Refill refill({target_, copy_, *feed_, attempt_, stop}, slots_, *state, link->name(), foreign_catalog_);
  const std::vector<SlotsAt> checkpoints = copy_.checkpoints(slots_);
  const bool resumes = can_resume(checkpoints, slots_, *state);
  const Position from = resumes ? checkpoints.front().checkpoint.position : Position();
  const uint64_t keys = count_keys(*control_).value_or(0);
  Status asked = resumes ? Status() : refill.check_rewind();
  if (asked) asked = greet_as_replica(*link, Wanted::kStream);
  if (asked) asked = ask_for_sync(*link, from);
  if (!asked) return asked;
  const Result<SyncAnswer> answer = read_sync_answer(*link, from);
  if (!answer && !is_sync_refusal(answer.error())) return error_of(answer);
  if (!answer || answer->is_full) attempt_.progress().expect_more(2 * keys);
  if (!answer) {
    attempt_.progress().say(
        fmt::format("PSYNC is refused, so the keys are copied by SCAN and DUMP ({})", answer.error().text));
    return copy_by_scan(refill);
  }
  const std::string history = std::exchange(state->position, answer->position).history;
  if (!answer->is_full && !history.empty() && history != answer->position.history)
    return fail(link->name() + " has just changed its replication ID");
  if (answer->is_full && !checkpoints.empty()) {
    attempt_.progress().say(fmt::format("copying {} slots of {} anew: {}", slots_.size(), link->name(),
                                        resumes ? "its backlog does not reach back to the copy (repl-backlog-size)"
                                                : "the copy has no exact checkpoint in its stream"));
  }
  Inflow inflow(std::move(*link));
  Status ready = answer->is_full ? copy_snapshot(refill, inflow, answer->position, stop) : resume();
  if (!ready || slots_.empty()) return ready;
  // The definitions may have changed before the stream's first command.
  if (Status copied = foreign_catalog_ ? copy_indexes() : Status(); !copied) return copied;
  std::function<Status()> on_change = foreign_catalog_ ? std::function([this] { return copy_indexes(); }) : nullptr;
  cursor_.emplace(*feed_, copy_, copy_.checkpoints(slots_),
                  StreamCursor::Source{*state, *control_, std::move(on_change)});
  return follow_stream(inflow);
}

Status Follower::read_indexes() {
  const Result<std::optional<ForeignIndexes>> indexes = read_foreign_indexes(*control_);
  if (!indexes || !*indexes) return status_of(indexes);
  const Result<SkippedModules> skipped = (*indexes)->judge(control_->name(), copy_.order().skips_modules);
  if (!skipped) return attempt_.give_up(skipped.error().text);
  if (std::exchange(unreadable_indexes_, (*indexes)->unreadable) != unreadable_indexes_) copy_.note_skipped(*skipped);
  const size_t count = (*indexes)->catalog->contents().indexes.size();
  if (!foreign_catalog_ && count != 0) {
    attempt_.progress().say(fmt::format(
        "copying {} index definitions. FT.INFO does not show aliases, so add them after the cutover", count));
  }
  foreign_catalog_ = (*indexes)->catalog;
  return {};
}

Status Follower::copy_indexes() {
  if (Status read = read_indexes(); !read) return read;
  feed_->add_indexes(foreign_catalog_->encoded());
  return feed_->status();
}

Status Follower::check_slots() {
  if (primary_.id.empty()) return {};
  const Result<Topology> view = ask_topology(*control_, primary_.address);
  if (!view) return error_of(view);
  if (!view->myself().is_primary) return fail(control_->name() + " has become a replica");
  SlotSet gone = slots_;
  slots_ &= view->myself().slots;
  slots_ -= view->myself().leaving;
  gone -= slots_;
  if (Status left = cursor_ && !gone.empty() ? cursor_->abandon(gone) : Status(); !left) return left;
  publish(std::nullopt);
  return {};
}

// The slots are checked after the offset. So the stream up to that offset has all earlier writes to them.
Status Follower::check_offset() {
  constexpr size_t kMostGoals = 1000;
  const Instant now = monotonic_now();
  // Another shard may have committed such a transaction, so the stream still lacks its writes.
  const Result<std::string_view> own = control_->call({"INFO", "guccho"});
  if (own && number_in(info_field(*own, "transactions_in_doubt")) > 0) return check_slots();
  const Result<std::string_view> info = control_->call({"INFO", "replication"});
  if (!info) return error_of(info);
  if (info_field(*info, "master_link_status") == "down")
    return fail(control_->name() + " is a replica without its primary");
  if (goals_.size() == kMostGoals) goals_.pop_back();
  goals_.push_back({now, number_in(info_field(*info, "master_repl_offset"))});
  return check_slots();
}

Status Follower::resume() {
  attempt_.progress().say(fmt::format("going on where the copy of {} was", control_->name()));
  copy_.admission().resume(slots_);
  feed_->fail_with(copy_.end_filling(slots_));
  return feed_->status();
}

Status Follower::copy_snapshot(Refill& refill, Inflow& inflow, const Position& position, const std::stop_token& stop) {
  ++full_syncs_;
  has_synced_fully_ = true;
  Status status = refill.download(inflow, position);
  if (status) status = connect_control(stop);
  if (status) status = check_slots();
  if (status) status = open_feed();
  if (status) status = refill.replace();
  return status ? connect_control(stop) : status;
}

Status Follower::copy_by_scan(Refill& refill) {
  const Instant began = monotonic_now();
  control_->set_patience(kLinkPatience);
  Status status = refill.scan(*control_);
  // A slot that has left during the scan lacks keys.
  if (status) status = check_slots();
  if (status) status = open_feed();
  if (status) status = refill.replace();
  if (!status) return status;
  publish(began);
  const std::lock_guard lock(mutex_);
  standing_.has_scanned = true;
  return {};
}

// The cursor has committed all its commands at the start of each turn.
Status Follower::follow_stream(Inflow& inflow) {
  constexpr Millis kIdleWait{10};
  constexpr Millis kSteady{60'000};
  const Instant began = monotonic_now();
  for (Instant next_look{}; !slots_.empty();) {
    if (monotonic_now() >= next_look) {
      next_look = monotonic_now() + kLookPeriod;
      if (Status checked = check_offset(); !checked) return checked;
      if (Status stored = cursor_->heartbeat(standing().as_of); !stored) return stored;
      inflow.acknowledge(cursor_->offset(), true);
    }
    for (; !goals_.empty() && goals_.front().offset <= cursor_->offset(); goals_.pop_front()) {
      publish(goals_.front().asked);
      if (goals_.front().asked - began > kSteady) full_syncs_ = 0;
    }
    Status status = inflow.fetch(kIdleWait);
    if (status) status = apply_commands(inflow);
    if (status) status = cursor_->commit();
    if (!status) return status;
  }
  return {};
}

Status Follower::apply_commands(Inflow& inflow) {
  resp::Buffer& pending = inflow.pending();
  bool has_checked = false;
  for (resp::CommandParser parser; feed_->status() && !slots_.empty(); pending.consume(parser.consumed())) {
    const resp::ParseStatus parsed = parser.next(pending.view(), kStreamLimits);
    if (parsed == resp::ParseStatus::kError)
      return attempt_.give_up(fmt::format("{}: {}", inflow.link().name(), parser.error()));
    if (parsed == resp::ParseStatus::kNeedMore) break;
    const Arguments command = parser.args().empty() ? Arguments(kNothing) : parser.args();
    const commands::CommandSpec* spec = commands::resolve(command);
    if (role_of(spec) == commands::Role::kMulti && !is_transaction_whole(pending.view())) break;
    // One check covers all commands that had arrived before it.
    if (Replay::may_be_for_a_move(spec, command) && !std::exchange(has_checked, true)) {
      if (Status checked = check_slots(); !checked) return checked;
    }
    const Result<Replay::Outcome> outcome = cursor_->apply(spec, command, parser.consumed());
    if (!outcome || *outcome != Replay::Outcome::kDone) {
      // A follower that resumed here would stop at the same command.
      if (Status left = cursor_->abandon(slots_); !left) return left;
      if (!outcome) return attempt_.give_up(outcome.error().text);
      if (*outcome == Replay::Outcome::kSourceIsPartial)
        return fail(inflow.link().name() + " is being filled by a restore or an import");
      // The other follower of this primary stops at the same command. One new follower then takes the slots of both.
      slots_.clear();
    }
    if (role_of(spec) == commands::Role::kReplconf && cursor_->commit()) inflow.acknowledge(cursor_->offset(), true);
  }
  return feed_->status();
}

}  // namespace guccho::transfer
