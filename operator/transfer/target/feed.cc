// Two batches a primary: the node works on one while the next one fills.
#include "operator/transfer/target/feed.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/resp/parser.h"
#include "node/resp/reply_reader.h"
#include "node/resp/writer.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {
namespace {

constexpr size_t kBatchBytes = size_t{128} << 10;

// Names the request of a batch.
std::string describe_request(std::string_view batch, size_t index) {
  resp::CommandParser parser;
  for (size_t i = 0; parser.next(batch, {.max_bulk_length = SIZE_MAX / 2}) == resp::ParseStatus::kCommand && i < index;
       ++i) {
    batch.remove_prefix(parser.consumed());
  }
  const Arguments words = parser.args();
  return words.empty() ? "" : fmt::format("{} {}", words[0], quoted_key(words.size() > 1 ? words[1] : ""));
}

// A node checks the rights for each command of a transaction. After one error it keeps no command, and can run none.
Status begin_failed_transaction(Connection& node) {
  if (const auto begun = node.call({"MULTI"}); !begun) return error_of(begun);
  const Status sent = node.send({"GET"});
  return sent ? status_of(node.any_reply()) : sent;
}

}  // namespace

bool is_passing_refusal(const Error& error) {
  return std::ranges::any_of(Words{"MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "CROSSSLOT", "LOADING", "READONLY",
                                   "OTHERMARK", "NOREPLICAS", "MASTERDOWN", "BUSY "},
                             [&](std::string_view code) { return is_reply(error, code); });
}

bool shows_no_effect(std::string_view reply) {
  return reply == "$-1\r\n" || reply == "*0\r\n" || reply == "$2\r\n[]\r\n";
}

Feed::Feed(const Cluster& cluster, const std::vector<Shard>& shards, Attempt& attempt, Mode mode)
    : attempt_(attempt), mode_(mode) {
  for (const Shard& shard : shards) {
    Result<Connection> node = cluster.connect(shard.primary, attempt.stop());
    status_ = status_of(node);
    if (!status_) return;
    status_ = mode == Mode::kRehearsal ? begin_failed_transaction(*node)
                                       : status_of(node->call({"CLUSTER", "INTAKE", "ATTACH", shard.mark.str()}));
    if (!status_) return;
    shard.slots.for_each([&](Slot slot) { lane_of_[slot.value] = static_cast<uint16_t>(lanes_.size()); });
    lanes_.push_back({.node = std::move(*node), .slots = shard.slots});
  }
}

bool Feed::is_tolerated(const Error& error) const {
  if (mode_ == Mode::kRehearsal) return is_reply(error, "") && !is_reply(error, "NOPERM");
  return !tolerated_.empty() && is_reply(error, tolerated_);
}

// A node's `timeout` spares only attached connections, and a rehearsal has none. An empty line needs no right, and gets
// no reply.
void Feed::keep_alive() {
  constexpr Millis kPeriod{250};
  const Instant now = monotonic_now();
  if (now < next_keep_alive_) return;
  next_keep_alive_ = now + kPeriod;
  for (Lane& lane : lanes_) {
    if (status_) fail_with(lane.node.write("\r\n"));
  }
}

void Feed::fail_with(const Status& status) {
  if (status || !status_ || is_tolerated(status.error())) return;
  const auto is = [&](std::string_view code) { return is_reply(status.error(), code); };
  const bool passes = is_passing_refusal(status.error());
  status_ = is("") && !passes && mode_ == Mode::kWrite ? attempt_.give_up_unless(status) : status;
  if (is("OOM")) status_ = fail(std::string(kTooSmall) + status.error().text);
}

Feed::Batch& Feed::batch_for(Lane& lane, Database db) {
  if (std::exchange(lane.db, db) != db) {
    resp::append_request(lane.filling.bytes, Words{"SELECT", std::to_string(db.value)});
    ++lane.filling.requests;
    // Commands behind a refused SELECT would change the wrong database.
    if (lane.confirmed.insert(db.value).second) settle(lane);
  }
  ++lane.filling.requests;
  return lane.filling;
}

void Feed::add(Slot slot, Database db, const resp::RequestBuilder& request) {
  if (!status_) return;
  Lane& lane = lanes_[lane_of_[slot.value]];
  request.append_to(batch_for(lane, db).bytes);
  send_if_full(lane);
}

void Feed::add(Slot slot, Database db, Arguments request, Effect effect) {
  if (!status_) return;
  Lane& lane = lanes_[lane_of_[slot.value]];
  Batch& batch = batch_for(lane, db);
  resp::append_request(batch.bytes, request);
  if (effect == Effect::kRequired) batch.with_required_effect.push_back(batch.requests - 1);
  send_if_full(lane);
}

void Feed::add_to_all(Arguments request, std::string_view tolerated) {
  for (Lane& lane : lanes_) {
    settle(lane);
    Status done = status_ ? lane.node.send(request) : status_;
    if (done) done = status_of(lane.node.reply());
    if (done || tolerated.empty() || !is_reply(done.error(), tolerated)) {
      fail_with(done);
    } else if (tolerated == kFunctionExists && &lane == &lanes_.front()) {
      attempt_.progress().say("a library was not loaded: " + done.error().text +
                              ". It stays missing if the source's shards have that function in different libraries");
    }
  }
}

void Feed::add_indexes(std::string_view catalog) {
  if (take_indexes_) return take_indexes_(catalog);
  add_to_all(Words{"CLUSTER", "INTAKEMARK", "INDEXES", catalog});
}

void Feed::set_current_indexes(std::string_view catalog) {
  add_to_all(Words{"CLUSTER", "INTAKEMARK", "INDEXES", catalog, "CURRENT"});
}

void Feed::send_if_full(Lane& lane) {
  if (lane.filling.bytes.size() >= kBatchBytes) advance(lane);
}

void Feed::advance(Lane& lane) {
  if (mode_ == Mode::kRehearsal) keep_alive();
  if (status_) fail_with(lane.node.write(lane.filling.bytes.view()));
  for (size_t i = 0; i < lane.sent.requests && status_; ++i) {
    Result<std::string_view> reply = lane.node.reply();
    if (reply && std::ranges::binary_search(lane.sent.with_required_effect, i) && shows_no_effect(*reply))
      reply = fail(fmt::format("{} answers: {}", lane.node.name(), kNoEffect));
    if (reply || is_tolerated(reply.error())) continue;
    const std::string request = lane.node.is_broken() ? "" : ", to " + describe_request(lane.sent.bytes.view(), i);
    fail_with(fail(reply.error().text + request));
  }
  std::swap(lane.sent, lane.filling);
  lane.filling.requests = 0;
  lane.filling.with_required_effect.clear();
  lane.filling.bytes.clear();
  lane.filling.bytes.shrink(4 * kBatchBytes);
}

void Feed::settle(Lane& lane) {
  while (lane.filling.requests + lane.sent.requests != 0) advance(lane);
}

Status Feed::settle() {
  for (Lane& lane : lanes_) advance(lane);
  for (Lane& lane : lanes_) settle(lane);
  return status_;
}

Connection* Feed::direct(Slot slot, Database db) {
  if (!status_ || mode_ == Mode::kRehearsal) return nullptr;
  Lane& lane = lanes_[lane_of_[slot.value]];
  if (lane.db != db) add(slot, db, {"PING"});
  settle(lane);
  return status_ ? &lane.node : nullptr;
}

std::string Feed::call(Slot slot, Database db, Arguments request) {
  Connection* node = direct(slot, db);
  const Result<std::string_view> reply = node != nullptr ? node->call(request) : "";
  fail_with(status_of(reply));
  return std::string(reply.value_or(""));
}

uint64_t Feed::count_keys(const SlotSet& slots) {
  uint64_t keys = 0;
  for (const Lane& lane : lanes_) {
    SlotSet own = lane.slots;
    for (const SlotRange range : (own &= slots).ranges()) {
      keys += static_cast<uint64_t>(resp::integer_of(
          call(range.first, lane.db,
               {"CLUSTER", "INTAKE", "KEYS", std::to_string(range.first.value), std::to_string(range.last.value)})));
    }
  }
  return keys;
}

void Feed::clear_slot(Slot slot, Database db) {
  for (;;) {
    const std::string names = call(slot, db, {"CLUSTER", "GETKEYSINSLOT", std::to_string(slot.value), "1000"});
    resp::Elements each(names);
    if (each.left() == 0) return;
    while (each.left() > 0) add(slot, db, {"UNLINK", resp::text_of(each.next())});
  }
}

void Feed::clear(const SlotSet& slots, std::optional<Database> db) {
  for (const Lane& lane : lanes_) {
    SlotSet own = lane.slots;
    own &= slots;
    if (own.empty()) continue;
    if (own == lane.slots) {
      add(own.ranges().front().first, db.value_or(lane.db), {db ? "FLUSHDB" : "FLUSHALL", "SYNC"});
    } else if (db) {
      own.for_each([&](Slot slot) { clear_slot(slot, *db); });
    } else {
      own.for_each([&](Slot slot) { add(slot, lane.db, {"CLUSTER", "FLUSHSLOT", std::to_string(slot.value)}); });
    }
  }
}

}  // namespace guccho::transfer
