// A worker fills the next chunk while the target reads the ones before.
#include "node/migration/slot_sender.h"

#include <algorithm>
#include <numeric>

#include "node/base/clock.h"
#include "node/migration/host.h"
#include "node/migration/worker_visit.h"

namespace guccho::migration {
namespace {

using Outcome = cluster::StepResult::Kind;

constexpr size_t kWindowBytes = size_t{2} << 20;
constexpr Millis kIdle{2};
// A limited stream comes in pieces of this time.
constexpr Millis kPiece{10};

}  // namespace

Status SlotSender::begin(bool old_target) {
  shares_.resize(node_.worker_count());
  const bool begun = visit_all(node_, stop_, [&](Worker& worker, uint16_t index) {
    worker.refresh_routes();
    shares_[index].outflow = std::make_shared<Outflow>(worker.databases(), slots_, old_target);
    worker.leaving().set_outflow(shares_[index].outflow);
  });
  return begun ? Status() : fail("this node stops");
}

SlotSender::~SlotSender() {
  visit_all(node_, stop_, [](Worker& worker, uint16_t) {
    if (Outflow* outflow = worker.leaving().outflow()) outflow->end();
    worker.leaving().set_outflow(nullptr);
  });
}

// The workers must know by now who owns the slots: in the middle of a turn they may still go by older routes.
void SlotSender::admit() {
  if (!std::exchange(refusing_, false)) return;
  visit_all(node_, stop_, [](Worker& worker, uint16_t) {
    worker.refresh_routes();
    worker.leaving().put_off({});
  });
}

uint64_t SlotSender::keys() const {
  return std::accumulate(shares_.begin(), shares_.end(), uint64_t{0},
                         [](uint64_t sum, const Share& s) { return sum + s.keys; });
}

size_t SlotSender::allowed_bytes() {
  if (bytes_per_second_ == 0) return SIZE_MAX;
  const Instant now = monotonic_now();
  first_bytes_due_ = std::max<Instant>(first_bytes_due_, now - kPiece);
  return now < first_bytes_due_ ? 0 : bytes_per_second_ / (1000 / kPiece.count()) + 1;
}

// Returns the bytes that it has sent.
Result<size_t> SlotSender::fill(PeerLink& link, uint16_t worker, bool in_switch) {
  Share& share = shares_[worker];
  if (share.left.needs_walk && !snapshot_turn_) snapshot_turn_ = node_.try_snapshot_turn();
  const Outflow::Allowed allowed{.first_bytes = allowed_bytes(), .walks = snapshot_turn_ != nullptr};
  Requests requests = link.spare();
  const auto work = [&](Worker& at) -> std::optional<bool> {
    if (in_switch) at.leaving().put_off(slots_);
    share.left = share.outflow->fill(requests, allowed, at.now());
    if (in_switch && share.left.backlog == 0) share.keys = share.outflow->count_keys();
    return true;
  };
  refusing_ |= in_switch;
  if (!visit<bool>(node_.worker(worker), stop_, work)) return fail("this node stops");
  if (share.left.emptied) return fail("the slots were emptied while they were copied (FLUSHALL, FLUSHDB or SWAPDB)");
  if (std::ranges::none_of(shares_, [](const Share& s) { return s.left.needs_walk; })) snapshot_turn_.reset();
  if (share.left.needs_walk && !snapshot_turn_) snapshot_turn_ = node_.try_snapshot_turn();
  if (bytes_per_second_ != 0) first_bytes_due_ += Micros(share.left.first_bytes * 1'000'000 / bytes_per_second_);
  const size_t bytes = requests.size();
  bytes_sent_ += bytes;
  link.send(std::move(requests));
  return bytes;
}

cluster::StepResult SlotSender::result() const {
  cluster::StepResult result{.kind = Outcome::kMore, .scanned = true};
  for (const Share& share : shares_) {
    result.scanned &= share.left.scanned;
    result.blocked |= share.left.needs_walk && !snapshot_turn_;
    result.backlog += share.left.backlog;
    result.memory += share.left.memory;
  }
  return result;
}

Result<cluster::StepResult> SlotSender::send(PeerLink& link, const cluster::MoveStep& step) {
  const bool in_switch = step.hold == cluster::MoveStep::Hold::kAll;
  size_t bytes_of_round = 0;
  for (size_t fills = 1;; ++fills) {
    const Result<bool> has_room = link.wait(step.until, kWindowBytes);
    if (!has_room) return std::unexpected(has_room.error());
    if (!*has_room) return result();
    const Result<size_t> bytes = fill(link, next_, in_switch);
    if (!bytes) return std::unexpected(bytes.error());
    next_ = static_cast<uint16_t>((next_ + 1) % shares_.size());
    bytes_of_round += *bytes;
    cluster::StepResult now = result();
    // In the switch, a share that was empty in this step stays so.
    const bool round_ends = fills % shares_.size() == 0;
    if (fills >= shares_.size() && now.scanned && now.backlog == 0) now.kind = Outcome::kDone;
    const bool holds_in_vain = now.blocked && step.hold != cluster::MoveStep::Hold::kNone;
    if (now.kind == Outcome::kDone || holds_in_vain || monotonic_now() >= step.until) return now;
    const bool is_idle = round_ends && std::exchange(bytes_of_round, 0) == 0;
    if (is_idle && (now.blocked || allowed_bytes() == 0) && !pause_for(stop_, kIdle)) return fail("this node stops");
  }
}

}  // namespace guccho::migration
