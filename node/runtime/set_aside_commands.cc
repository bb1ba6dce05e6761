// One request at a time runs on a thread of its own, so the pieces of files take half a megabyte at most.
#include "node/runtime/set_aside_commands.h"

#include <memory>
#include <utility>

#include "node/runtime/node.h"

namespace guccho::runtime {

void SetAsideCommands::answer(commands::Deferred reply_to, Work work) {
  const auto out = std::make_shared<resp::Buffer>();
  const auto run = [this, out, work = std::move(work)] {
    resp::ReplyWriter reply(*out, resp::Version::kResp2);
    if (const Status done = work(node_.persistence().set_aside(), reply); !done)
      reply.error("ERR " + done.error().text);
  };
  const auto complete = [this, out, reply_to] { node_.state().workers.complete(reply_to, std::string(out->view())); };
  if (job_.begin(run, complete)) return;
  node_.state().workers.complete(reply_to, "-TRYAGAIN This node is reading its disk for another client\r\n");
}

void SetAsideCommands::list_set_aside(commands::Deferred reply_to) {
  answer(reply_to, [](persistence::SetAsideFolder& folder, resp::ReplyWriter& reply) {
    const Result<std::vector<persistence::SetAsideEntry>> entries = folder.list();
    if (!entries) return Status(std::unexpected(entries.error()));
    reply.array(entries->size());
    for (const persistence::SetAsideEntry& entry : *entries) {
      reply.array(3);
      reply.bulk(entry.name);
      reply.integer(static_cast<int64_t>(entry.bytes));
      reply.integer(entry.written.time_since_epoch().count());
    }
    return Status();
  });
}

void SetAsideCommands::read_set_aside(std::string name, uint64_t offset, commands::Deferred reply_to) {
  constexpr size_t kPieceBytes = size_t{512} << 10;
  answer(reply_to, [name = std::move(name), offset](persistence::SetAsideFolder& folder, resp::ReplyWriter& reply) {
    const Result<std::string> piece = folder.read(name, offset, kPieceBytes);
    if (!piece) return Status(std::unexpected(piece.error()));
    reply.bulk(*piece);
    return Status();
  });
}

void SetAsideCommands::discard_set_aside(std::string name, commands::Deferred reply_to) {
  answer(reply_to, [name = std::move(name)](persistence::SetAsideFolder& folder, resp::ReplyWriter& reply) {
    const Result<bool> was_there = folder.discard(name);
    if (!was_there) return Status(std::unexpected(was_there.error()));
    reply.integer(*was_there ? 1 : 0);
    return Status();
  });
}

}  // namespace guccho::runtime
