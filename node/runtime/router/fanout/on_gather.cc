// Asks the primaries for the pages of a command that finds its keys itself (commands/gather.h). A page begins at a
// slot, so it follows that slot through failovers and moves, and no key is missed.
#include <fmt/core.h>

#include <algorithm>
#include <deque>

#include "node/commands/gather.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {
namespace {

using commands::KeyPlace;

class Gatherer {
 public:
  explicit Gatherer(Job& job) : job_(job) {
    const auto& owners = job.view().slots->owner;
    for (size_t first = 0, end = 1; end <= kSlotCount; ++end) {
      if (end != kSlotCount && owners[end] == owners[first]) continue;
      unread_.push_back({KeyPlace::of(first), KeyPlace::of(end)});
      first = end;
    }
  }

  Steps run() {
    while (!unread_.empty() && error_.empty()) co_await read_pages();
    if (!error_.empty()) co_return job_.fail(error_);
    const commands::Caller caller = job_.caller();
    resp::Buffer out;
    resp::ReplyWriter reply(out, caller.resp);
    commands::join_rows(*job_.command().spec, job_.command().args, caller, rows_, reply);
    rows_.clear();
    out.view().starts_with('-') ? job_.fail(resp::text_of(out.view())) : job_.answer(out.view());
  }

 private:
  struct Places {
    uint64_t from;
    uint64_t end;
  };

  Call call_for(Places places) const {
    const std::string from = std::to_string(places.from);
    const std::string end = std::to_string(places.end);
    std::vector<std::string_view> words = job_.command().args;
    words.insert(words.begin() + 1, {from, end});
    return {.message = {.request = encode(words)},
            .route = Route(KeyPlace::slot_of(places.from)),
            .purpose = purpose_of_listing(job_),
            .stops_at = Fault::kAsk};
  }

  Steps read_pages() {
    constexpr size_t kMostPagesAtOnce = 16;
    std::vector<Places> asked;
    std::vector<Call> calls;
    for (; !unread_.empty() && asked.size() < kMostPagesAtOnce; unread_.pop_front())
      calls.push_back(call_for(asked.emplace_back(unread_.front())));
    job_.renew_deadline();
    co_await job_.at_owners(calls);
    for (size_t i = 0; i < calls.size() && error_.empty(); ++i) {
      if (calls[i].state == Call::State::kRefused && calls[i].fault == Fault::kAsk) co_await read_open_slot(calls[i]);
      const uint64_t next = take_page(calls[i]);
      if (next < asked[i].end) unread_.push_back({next, asked[i].end});
    }
  }

  // The slot's keys go one by one from the node that said ASK to the one that it named. This takes the page of the
  // first, and leaves that of the second in the call.
  Steps read_open_slot(Call& call) {
    const cluster::NodeView* target = call.route.next_node(job_.view());
    const NodeId target_id = target != nullptr ? target->id : NodeId();
    call.asking = true;
    co_await ask_node(call);
    take_page(call);
    call.node = target_id;
    if (error_.empty()) co_await ask_node(call);
  }

  // Waits up to router-max-wait for a link to the call's node.
  Steps ask_node(Call& call) {
    for (;;) {
      co_await job_.at_node(call, std::nullopt);
      if (call.state != Call::State::kNotDone || job_.is_overdue()) co_return;
      co_await job_.sleep();
    }
  }

  // Returns the place of the next page.
  uint64_t take_page(const Call& call) {
    // The rows exist once more in the reply, and a third time in the client's buffer. Packed samples grow as text.
    constexpr uint64_t kCopies = 4;
    constexpr uint64_t kUncheckedBytes = 16 << 10;
    // A node without the command has no such keys.
    if (call.state == Call::State::kDone && call.reply.starts_with("-ERR unknown command")) return UINT64_MAX;
    resp::Elements page(call.reply);
    const uint64_t bytes = memory_.held() + call.reply.size() + page.left() / 2 * sizeof(commands::GatheredRow);
    if (call.state == Call::State::kDone && !call.marked) {
      error_ = fmt::format("ERR '{}' cannot ask {}: it is not Guccho, or the router's user lacks +cluster|router",
                           job_.command().spec->name, name_of(job_.view(), call.node));
    } else if (!call.ok()) {
      error_ = job_.failure(call);
    } else if (bytes > kUncheckedBytes && !has_room_for(kCopies * bytes)) {
      error_ = kNoRoomForReply;
    }
    if (!error_.empty()) return UINT64_MAX;
    memory_.hold(bytes);
    const auto next = static_cast<uint64_t>(resp::integer_of(page.next()));
    while (page.left() != 0)
      rows_.push_back({std::string(resp::text_of(page.next())), std::string(resp::text_of(page.next()))});
    return next;
  }

  Job& job_;
  std::deque<Places> unread_;
  std::vector<commands::GatheredRow> rows_;
  MemoryReservation memory_{MemoryUse::kRouter};
  std::string error_;
};

}  // namespace

Steps gather(Job& job) {
  Gatherer gatherer(job);
  co_await gatherer.run();
}

}  // namespace guccho::runtime::procedures
