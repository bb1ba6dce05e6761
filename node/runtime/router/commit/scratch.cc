// Running a handler outside of a worker's data.
#include "node/runtime/router/commit/scratch.h"

#include <vector>

#include "node/commands/meter.h"

namespace guccho::runtime {

namespace {

// A new keyspace costs system calls and page faults, so each worker keeps a few small ones.
constexpr size_t kMostIdleKeyspaces = 4;
constexpr size_t kLargestIdleKeyspace = size_t{2} << 20;
thread_local std::vector<std::unique_ptr<store::Keyspace>> idle_keyspaces;

}  // namespace

Scratch::Scratch(const Job& job, const commands::Caller& client)
    : caller{.resp = client.resp,
             .db = client.db,
             .reach = commands::Reach::kCopies,
             .any_keys = true,
             .user = client.user},
      worker_(job.worker),
      scripts_(job.uses.script_inspector) {
  if (idle_keyspaces.empty()) idle_keyspaces.push_back(std::make_unique<store::Keyspace>(0, kSlotCount));
  data_ = std::move(idle_keyspaces.back());
  idle_keyspaces.pop_back();
  data_->packed_limits() = worker_.databases()[Database()].packed_limits();
  data_->allow_journals();
}

Scratch::~Scratch() {
  if (idle_keyspaces.size() == kMostIdleKeyspaces || data_->held_bytes() > kLargestIdleKeyspace || is_memory_tight())
    return;
  data_->flush_all();
  while (data_->free_step(SIZE_MAX)) {
  }
  idle_keyspaces.push_back(std::move(data_));
}

std::string Scratch::load(std::string_view key, std::string_view payload, int64_t expiry) {
  const std::optional<UnixMillis> time = std::exchange(now, std::nullopt);
  std::string reply = run({"RESTORE", key, std::to_string(std::max<int64_t>(expiry, 0)), payload, "ABSTTL", "REPLACE"});
  now = time;
  return reply;
}

scripting::Evaluator& Scratch::evaluator() {
  return scripts_.evaluator();
}

std::string Scratch::run(std::span<const std::string_view> words) {
  constexpr UnixMillis kBeforeAllExpiries{Millis(1)};
  changed_.clear();
  missed_.clear();
  timeout_.reset();
  const commands::CommandSpec& spec = *commands::resolve(words);
  resp::ReplyWriter reply(out_, caller.resp);
  const UnixMillis time = now.value_or(spec.has(commands::kBlocking) ? worker_.now() : kBeforeAllExpiries);
  commands::Context context(words, spec, reply, *data_, Slot(), time, worker_.config(), caller, nullptr,
                            worker_.node().host.commands(), *this, true);
  try {
    commands::Meter(context).run();
  } catch (const commands::Meter::Interruption&) {
    out_.clear();
    resp::ReplyWriter(out_, caller.resp).error(commands::kNoRoomForCommand);
  }
  std::string result(out_.view());
  out_.clear();
  out_.shrink(kLargestIdleKeyspace);
  return result;
}

}  // namespace guccho::runtime
