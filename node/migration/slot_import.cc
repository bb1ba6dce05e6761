// One function for each step.
#include "node/migration/slot_import.h"

#include <fmt/core.h>

#include "node/base/clock.h"
#include "node/migration/core_request.h"
#include "node/migration/host.h"
#include "node/migration/slot_purge.h"
#include "node/migration/worker_visit.h"
#include "node/resp/writer.h"

namespace guccho::migration {
namespace {

namespace request = cluster::request;
using Step = commands::SlotImport::Step;

constexpr const char* kOk = "+OK\r\n";
// The news of the decision comes on the bus, at about the same time as the source's word and its clients.
constexpr Millis kNewsTravels{1000};

std::string reply_to(const NotYet& wait) {
  return error_reply((wait.for_good ? "ERR " : "TRYAGAIN ") + wait.reason);
}

// The source asks again when it may only know more than this node.
std::string reply_to_open(const cluster::Refusal& refusal) {
  using Kind = cluster::Refusal::Kind;
  const bool passes =
      refusal.kind == Kind::kWrongOwner || refusal.kind == Kind::kUnknownNode || refusal.kind == Kind::kPeerIsReplica;
  return error_reply(passes ? "TRYAGAIN " + plain_error(refusal.text) : refusal.text);
}

}  // namespace

std::string error_reply(std::string_view text) {
  resp::Buffer out;
  resp::ReplyWriter(out, resp::Version::kResp2).error(text);
  return std::string(out.view());
}

std::string SlotImporter::answer(const commands::SlotImport& step, commands::Deferred asking) {
  if (step.step == Step::kOpen || step.step == Step::kBegin) return begin(step, asking);
  if (step.step == Step::kHave || step.step == Step::kKeep) return confirm_as_replica(step);
  if (step.step == Step::kEnd) return tell_outcome(step);
  if (client() != asking.client_id || import_.token != step.token || import_.confirmed == (step.step == Step::kClaim)) {
    return error_reply("ERR These slots are not arriving");
  }
  if (step.step == Step::kDone || step.step == Step::kAbort) return finish(step);
  node_.release_slots();  // the source has not used the last offer
  if (const Status s = check_copy(); !s) return error_reply("ERR " + s.error().text);
  if (step.step == Step::kClaim) return claim_unconfirmed(step);
  return step.step == Step::kPrepare ? prepare(step) : confirm(step);
}

// ---- the beginning and the end ----

bool SlotImporter::end_if_orphaned() {
  if (client() == 0) return true;
  const auto view = node_.view();
  const cluster::NodeView* source = view->find(import_.from);
  if (source != nullptr && source->is_primary() && !source->has(bus::kFlagFail) && source->link_up && !owns_slots())
    return false;
  cut_off();
  end("the source has failed");
  return true;
}

std::string SlotImporter::begin(const commands::SlotImport& step, commands::Deferred asking) {
  const bool confirmed = step.step == Step::kOpen;
  // A source that comes again has not seen yet that its connection is gone.
  if (client() != 0 && import_.from == step.from) {
    if (client() != asking.client_id) cut_off();
    end("the source began another move");
  }
  if (!end_if_orphaned()) {
    return error_reply(fmt::format("{} Slots are arriving from {}: one migration at a time",
                                   confirmed ? "TRYAGAIN" : "ERR", import_.from.view()));
  }
  const ConfigEpoch epoch(static_cast<uint64_t>(step.number));
  const auto taken = confirmed ? ask_core(node_, request::ExpectSlots{step.slots, step.from, epoch}, stop_)
                               : ask_core(node_, request::ReceiveSlots{step.slots, step.from}, stop_);
  if (!taken) return confirmed ? reply_to_open(taken.error()) : error_reply(taken.error().text);
  import_ = {.worker = asking.worker,
             .from = step.from,
             .token = step.token,
             .slots = step.slots,
             .confirmed = confirmed,
             .flushes = flushes_.load(),
             .entry = log_.add(step.token, step.slots, step.from, node_.my_id(), true)};
  log_.update(import_.entry, [](SlotProgress& p) { p.phase = "receiving"; });
  copies_.emplace(node_, own_, stop_);
  client_.store(asking.client_id);
  // It may have closed before anybody looked for that.
  bool connected = false;
  visit_all(node_, stop_, [&](Worker& worker, uint16_t) {
    worker.refresh_routes();
    connected |= worker.has_client(asking.client_id);
  });
  if (!connected) connection_closed(asking.client_id);
  // Keys that are here are left over, and may be older than those that come.
  purge_foreign_keys(node_, step.slots, stop_);
  return kOk;
}

std::string SlotImporter::finish(const commands::SlotImport& step) {
  constexpr Micros kLook{200};
  const Instant until = monotonic_now() + kNewsTravels;
  while (step.step == Step::kDone && !owns_slots() && monotonic_now() < until && pause_for(stop_, kLook)) {
  }
  import_.claimed = step.step == Step::kDone;
  end("the source has given the move up", step.step == Step::kAbort);
  return kOk;
}

void SlotImporter::connection_closed(uint64_t client) {
  if (this->client() == client)
    end("the connection to the source is lost: CLUSTER GETSLOTMIGRATIONS there has the outcome");
}

// Nothing that this source sent reaches the keys any more: they may be those of another one, or ours, from now on.
void SlotImporter::cut_off() {
  visit<bool>(node_.worker(import_.worker), stop_, [id = client()](Worker& worker) {
    worker.close_client(id);
    return std::optional(true);
  });
}

void SlotImporter::end(const std::string& reason, bool given_up) {
  node_.release_slots();
  copies_.reset();
  // A replica refuses these, and receives nothing.
  (void)(import_.confirmed ? ask_core(node_, request::EndArrival{given_up}, stop_)
                           : ask_core(node_, request::ReceiveSlots{}, stop_));
  purge_foreign_keys(node_, import_.slots, stop_);
  client_.store(0);
  log_.finish(import_.entry, import_.claimed || owns_slots() ? Status() : fail(reason));
}

bool SlotImporter::owns_slots() const {
  return node_.view()->owns(import_.slots.ranges().front().first);
}

// ---- the copies ----

Status SlotImporter::check_copy() const {
  if (import_.flushes != flushes_.load()) return fail("The keys that arrived were removed by a FLUSHALL");
  if (node_.view()->slots->import_of(import_.slots.ranges().front().first) == nullptr)
    return fail("These slots are not arriving");
  return {};
}

// Behind all that the source has sent.
int64_t SlotImporter::log_offset() {
  visit<bool>(node_.worker(import_.worker), stop_, [](Worker& worker) {
    worker.append_log_batch();
    return std::optional(true);
  });
  node_.log_grew();
  return node_.replication_status().offset.value;
}

std::string SlotImporter::confirm(const commands::SlotImport& step) {
  const Instant until = monotonic_now() + step.patience;
  const bool saves = step.step == Step::kSave;
  std::optional<int64_t>& offset = saves ? import_.save_offset : import_.sync_offset;
  if (!offset) offset = log_offset();
  const auto copies = copies_->confirm(*offset, saves ? import_.token : "", until);
  if (!copies) return reply_to(copies.error());
  import_.sync_offset.reset();
  return kOk;
}

std::string SlotImporter::prepare(const commands::SlotImport& step) {
  const Instant until = monotonic_now() + step.patience;
  copies_->doubt();
  const auto copies = copies_->confirm(log_offset(), "", until);
  if (!copies) return reply_to(copies.error());
  uint64_t keys = 0;
  import_.slots.for_each([&](Slot slot) { keys += node_.keys_in_slot(slot); });
  if (keys != static_cast<uint64_t>(step.number)) {
    return error_reply(fmt::format("ERR The source has sent {} keys, and {} are here", step.number, keys));
  }
  const auto claim = ask_core(node_, request::OfferClaim{*copies}, stop_);
  if (!claim) return error_reply(claim.error().text);
  node_.hold_slots(import_.slots, HoldKind::kAtTarget, kNewsTravels);
  resp::Buffer out;
  resp::ReplyWriter(out, resp::Version::kResp2).bulk(*claim);
  return std::string(out.view());
}

std::string SlotImporter::confirm_as_replica(const commands::SlotImport& step) {
  const Instant until = monotonic_now() + step.patience;
  Confirmed has = own_.has_applied(step.from, step.token, step.number, until);
  if (has) has = own_.is_logged();
  if (has && step.step == Step::kKeep) has = own_.is_saved(fmt::format("{} {}", step.token, step.number), until);
  return has ? kOk : reply_to(has.error());
}

// ---- the switch without a confirmation ----

std::string SlotImporter::claim_unconfirmed(const commands::SlotImport& step) {
  if (import_.slots != step.slots) return error_reply("ERR These slots are not arriving");
  // The claim is on disk at once, and the source then deletes its keys.
  if (Status s = node_.sync_aof(); !s) return error_reply("ERR " + s.error().text);
  const auto claimed = ask_core(node_, request::ClaimReceived{step.slots, step.from}, stop_);
  if (!claimed) return error_reply(claimed.error().text);
  import_.claimed = true;
  log_.finish(import_.entry, {});
  return kOk;
}

// Ends the import, if it has not ended, and says whether its slots were claimed.
std::string SlotImporter::tell_outcome(const commands::SlotImport& step) {
  if (import_.token.empty() || import_.token != step.token) return error_reply("ERR No such import");
  if (client() != 0) end("the source has given the move up");
  return import_.claimed ? ":1\r\n" : ":0\r\n";
}

}  // namespace guccho::migration
