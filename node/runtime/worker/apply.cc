// A worker's share of the primary's stream or of a file, which another thread deals out in batches.
#include "node/base/clock.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// After which the clients have their turn. What is left makes the next turn come at once.
constexpr uint64_t kApplyNanos = 1'000'000;

}  // namespace

void Worker::take_applies() {
  if (applies_.empty() || node_.stopping()) return;
  const uint64_t end = nanos_now() + kApplyNanos;
  std::unique_ptr<dataset::Batch> batch;
  while (applies_.pop(batch)) {
    batch->apply(*this);
    Wakeup& dealer = batch->applied();
    applied_batches_.fetch_add(1, std::memory_order_release);
    dealer.notify();
    finish_unit();
    if (nanos_now() >= end) break;
  }
}

std::string_view Worker::apply(dataset::Source source, const commands::CommandSpec& spec,
                               std::span<const std::string_view> args, dataset::Place place) {
  commands::Caller caller{.db = place.db, .reach = place.reach, .any_keys = true};
  caller.from_primary = true;
  caller.may_block = false;
  apply_reply_.clear();
  if (source == dataset::Source::kPrimary) {
    if (node_.exclusive().inside()) command_start_ = nanos_now();  // this worker's turn is over
    execute(spec, args, place.slot, caller, nullptr, apply_reply_);
  } else {
    // As a replica, whatever the role: a key that has expired by now was alive when the command first ran.
    resp::ReplyWriter writer(apply_reply_, caller.resp);
    const InDatabase selected(*this, place.db);
    commands::Context context(args, spec, writer, databases_[place.db], place.slot, now_, *config_, caller, nullptr,
                              node_, *this, false);
    spec.handler(context);
  }
  if (!apply_reply_.view().starts_with('-')) return {};
  return apply_reply_.view().substr(1, apply_reply_.size() - 3);
}

}  // namespace guccho::runtime
