// Reads, checks, waits for the other followers' checks, and only then deletes and writes.
#include "operator/transfer/import/refill.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/commands/log_notes.h"
#include "operator/transfer/import/batch.h"
#include "operator/transfer/import/source_checks.h"
#include "operator/transfer/keys/dump.h"
#include "operator/transfer/target/key_writer.h"
#include "operator/transfer/target/rights.h"

namespace guccho::transfer {

Refill::Refill(Parts parts, const SlotSet& slots, SourceState source, std::string name, search::CatalogPtr indexes)
    : parts_(std::move(parts)),
      slots_(slots),
      source_(std::move(source)),
      name_(std::move(name)),
      foreign_indexes_(std::move(indexes)),
      began_(wall_now()) {}

// An error of the feed ends the attempt. After any other error, the follower asks its source again.
Status Refill::at_target(const Status& status) const {
  parts_.feed.fail_with(status);
  return status;
}

Status Refill::check_rewind() {
  Copy& copy = parts_.copy;
  const auto is_halted = [](const Shard& shard) { return shard.mark.state == IntakeMark::State::kHalted; };
  const HeldCopy held{.keys = parts_.feed.count_keys(copy.guarded(slots_)),
                      .checkpoints = copy.checkpoints(slots_),
                      .are_checkpoints_stored = copy.stores_checkpoints(),
                      .is_halted = std::ranges::any_of(copy.shards(), is_halted)};
  if (!parts_.feed.status()) return parts_.feed.status();
  const std::optional<Rewind> rewind = find_rewind(
      held, source_, census_ ? std::optional(OfferedKeys{census_->keys(), census_->all_keys()}) : std::nullopt);
  if (!rewind) return {};
  if (is_accepted(*rewind, copy.order().accepted_rewind)) {
    copy.admission().note_accepted(*rewind);
    if (census_) parts_.attempt.progress().say(fmt::format("the rewind {} of {} is accepted", rewind->name, name_));
    return {};
  }
  // A new attempt checks all primaries, so that one name covers all that went back together.
  if (!copy.admission().awaits(slots_)) return at_target(fail(fmt::format("the source {} {}", name_, rewind->reason)));
  copy.admission().refuse(slots_, name_, *rewind);
  return wait_for_verdict();
}

Status Refill::begin_census() {
  Result<std::vector<Room>> rooms = ask_rooms(parts_.target, parts_.copy.shards(), parts_.attempt.stop());
  if (!rooms) return at_target(error_of(rooms));
  rooms_ = std::move(*rooms);
  census_ = std::make_shared<Census>(slots_, packing_of(rooms_));
  census_->skip_modules(parts_.copy.order().skips_modules);
  census_->ignore_search_indexes(foreign_indexes_ != nullptr);
  return foreign_indexes_ ? census_->aux(commands::kCatalogField, foreign_indexes_->encoded()) : Status();
}

Status Refill::download(Inflow& inflow, const Position& position) {
  if (Status begun = begin_census(); !begun) return begun;
  inflow_ = &inflow;
  position_ = position;
  RdbInput check(name_, *census_);
  const Status read = read_snapshot(inflow.link(), [&](std::string_view bytes) {
    const uint64_t before = census_->all_keys();
    Status parsed = check.feed(bytes);
    parts_.attempt.progress().add(census_->all_keys() - before);
    if (census_->is_of_partial_shard()) return parsed;
    return parts_.attempt.give_up_unless(parsed ? data_.append(bytes) : parsed);
  });
  return read ? check.finish() : read;
}

Status Refill::scan(Connection& server) {
  if (Status begun = begin_census(); !begun) return begun;
  const Result<SkippedModules> indexes =
      foreign_indexes_ ? SkippedModules() : check_hidden_indexes(server, parts_.copy.order().skips_modules);
  ScanRecorder recorder([&](std::string_view bytes) { return data_.append(bytes); });
  const auto advanced = [&](size_t count) { parts_.attempt.progress().add(count); };
  Status scanned = indexes ? scan_keys(server, *census_, advanced, &recorder) : error_of(indexes);
  if (scanned) {
    header_ = recorder.header();
    parts_.copy.note_skipped(*indexes);
    return {};
  }
  const bool passes =
      server.is_broken() || std::ranges::any_of(Words{"MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "BUSY"},
                                                [&](std::string_view code) { return is_reply(scanned.error(), code); });
  return passes ? scanned : parts_.attempt.give_up_unless(scanned);
}

Status Refill::tend_link() {
  if (parts_.stop.stop_requested()) return fail(std::string(kStopped));
  if (inflow_ == nullptr) return {};
  inflow_->acknowledge(0);
  return parts_.attempt.give_up_unless(inflow_->put_aside());
}

Status Refill::wait_for_verdict() {
  constexpr Millis kAskPeriod{10};
  for (;; pause_for(parts_.stop, kAskPeriod)) {
    if (Status tended = tend_link(); !tended) return tended;
    if (Status alive = parts_.feed.settle(); !alive) return alive;
    if (const auto verdict = parts_.copy.admission().verdict(rooms_)) return parts_.attempt.give_up_unless(*verdict);
  }
}

Status Refill::read_data(KeySink& sink) {
  RdbInput input(name_, sink);
  const auto take = [&](std::string_view bytes) {
    const uint64_t before = sink.all_keys();
    const Status fed = input.feed(bytes);
    parts_.attempt.progress().add(sink.all_keys() - before);
    return fed ? tend_link() : fed;
  };
  const Status status = take(header_);
  return status ? data_.read(take) : status;
}

Status Refill::count_indexes() {
  const std::optional<IndexPlan> plan = plan_indexes(rooms_, *census_->catalog(), true);
  if (!plan || !packing_of(rooms_)) return {};
  parts_.attempt.progress().expect_more(census_->all_keys());
  const auto footprint = std::make_shared<IndexFootprint>(plan->primaries);
  IndexCounter counter(slots_, *plan, {footprint.get()});
  const Status read = read_data(counter);
  if (read) census_->set_indexes(footprint);
  return parts_.stop.stop_requested() ? read : parts_.attempt.give_up_unless(read);
}

Status Refill::admit(uint64_t held) {
  Admission& admission = parts_.copy.admission();
  const bool deletes = held != 0 || admission.needs_all();
  Status status = check_rewind();
  if (status) status = count_indexes();
  if (status) status = parts_.attempt.give_up_unless(check_room(rooms_, {census_.get()}));
  if (status && deletes) {
    status = at_target(
        check_rights(parts_.target, parts_.copy.shards(), parts_.attempt, [&](Feed& feed) { return write_to(feed); }));
  }
  if (!status) return status;
  admission.offer(slots_, census_);
  return deletes ? wait_for_verdict() : Status();
}

Status Refill::write_to(Feed& feed) {
  // A scan may return a key twice.
  KeyWriter writer(feed, slots_, inflow_ != nullptr ? KeyWriter::Keys::kAbsent : KeyWriter::Keys::kMayRepeat);
  writer.skip_modules(parts_.copy.order().skips_modules);
  writer.ignore_search_indexes(foreign_indexes_ != nullptr);
  const Status status = read_data(writer);
  writer.flush();
  if (status) return feed.settle();
  return feed.status() && !parts_.stop.stop_requested() ? parts_.attempt.give_up_unless(status) : status;
}

Checkpoint Refill::checkpoint() const {
  const IntakeMark& mark = parts_.copy.shards().front().mark;
  return {.source = mark.source,
          .run = mark.run,
          .is_exact = inflow_ != nullptr,
          .position = position_,
          .db = census_->stream_database(),
          .last_write = position_.offset,
          .settled_write = position_.offset,
          .node = source_.node,
          .process = source_.process,
          .seen = began_,
          .as_of = began_};
}

Status Refill::replace() {
  Feed& feed = parts_.feed;
  Copy& copy = parts_.copy;
  const uint64_t held = feed.count_keys(slots_);
  Status status = admit(held);
  if (status) status = at_target(copy.begin_filling(slots_));
  if (status) status = store_checkpoint(feed, copy, slots_, "");
  if (!status) return status;
  if (held != 0) feed.clear(slots_);
  if (slots_.size() == kSlotCount) feed.add_to_all(Words{"FUNCTION", "FLUSH"});
  if (census_->catalog()->stamp().version == 0 || foreign_indexes_) feed.add_indexes(census_->catalog()->encoded());
  status = write_to(feed);
  data_ = {};
  if (status) status = store_checkpoint(feed, copy, slots_, checkpoint().str());
  if (!status) return status;
  copy.note_skipped(census_->skipped());
  return at_target(copy.end_filling(slots_));
}

}  // namespace guccho::transfer
