// Makes the calls.
#include "node/runtime/router/commit/step_calls.h"

#include <utility>

#include "node/locks/commit_record.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/worker/execution/owner_steps.h"

namespace guccho::runtime {

Call step_at_owner(Slot slot, const commands::Part& part) {
  Call call{
      .message = {.request = encode({"EXISTS", name_in_slot(slot)})}, .route = Route(slot), .purpose = Purpose::kSteps};
  call.message.open_with(part);
  return call;
}

// With kKeep, the reply waits as that to a write does.
Call step_at_node(const Job& job, const NodeId& node, commands::Part::Step step, uint64_t lock, std::string detail) {
  Call call{.message = {.commands = 0}, .purpose = Purpose::kSteps, .node = node};
  call.message.open_with({.step = step,
                          .need = commands::Part::Need::kKeep,
                          .lock = lock,
                          .coordinator = job.view().self().id,
                          .detail = std::move(detail)});
  return call;
}

Call question_to(const Job& job, const locks::Decider& decider, std::string_view option) {
  const cluster::NodeView* node = primary_for(job.view(), decider);
  return step_at_node(job, node != nullptr ? node->id : NodeId(), commands::Part::Step::kAsk, decider.lock,
                      locks::print_decider(decider).append(option));
}

std::optional<locks::Decision> decision_in(const Call& question) {
  if (question.ok() && question.reply.starts_with('*')) return locks::Decision::kCommitted;  // see Part::kWithReplies
  if (!question.ok() || !question.reply.starts_with(':')) return std::nullopt;
  const int64_t number = resp::integer_of(question.reply);
  if (number < 0 || number > std::to_underlying(locks::Decision::kUnknown)) return std::nullopt;
  return static_cast<locks::Decision>(number);
}

}  // namespace guccho::runtime
