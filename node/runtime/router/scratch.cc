// Running a handler outside of a worker's data.
#include "node/runtime/router/scratch.h"

#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

Scratch::Scratch(Worker& worker, const commands::Caller& caller)
    : worker_(worker), caller_{.resp = caller.resp, .db = caller.db, .any_keys = true} {
  data_.packed_limits() = worker.databases()[Database()].packed_limits();
}

scripting::Evaluator& Scratch::evaluator() {
  return worker_.script_inspector().evaluator();
}

std::string Scratch::run(std::span<const std::string_view> words) {
  constexpr UnixMillis kBeforeAllExpiries{Millis(1)};
  changed_.clear();
  timeout_.reset();
  const commands::CommandSpec& spec = *commands::resolve(words);
  resp::Buffer out;
  resp::ReplyWriter reply(out, caller_.resp);
  commands::Context context(words, spec, reply, data_, Slot(),
                            spec.has(commands::kBlocking) ? worker_.now() : kBeforeAllExpiries, worker_.config(),
                            caller_, nullptr, worker_.node().host.commands(), *this, true);
  spec.handler(context);
  return std::string(out.view());
}

}  // namespace guccho::runtime
