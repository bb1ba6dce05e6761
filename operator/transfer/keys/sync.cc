// Sends and reads what node/net/psync.h describes.
#include "operator/transfer/keys/sync.h"

#include <fmt/format.h>

namespace guccho::transfer {

Status greet_as_replica(Connection& server, Wanted wanted) {
  const std::string_view rdb_only[] = {"REPLCONF", "rdb-only", wanted == Wanted::kSnapshot ? "1" : "0"};
  // A server may lack any of these options.
  for (const Arguments option :
       std::initializer_list<Arguments>{net::kCapabilitiesRequest, net::kVersionRequest, rdb_only}) {
    const Result<std::string_view> reply = server.call(option);
    if (!reply && server.is_broken()) return std::unexpected(reply.error());
  }
  return {};
}

Status ask_for_sync(Connection& server, const Position& from) {
  return server.write(net::psync_request(from));
}

Result<SyncAnswer> read_sync_answer(Connection& server, const Position& from) {
  const Result<std::string> line = server.line();
  if (!line) return std::unexpected(line.error());
  Result<SyncAnswer> answer = net::parse_sync_answer(*line, from);
  return answer ? answer : fail(fmt::format("{}: {}", server.name(), answer.error().text));
}

bool is_sync_refusal(const Error& error) {
  if (is_reply(error, "ERR BGSAVE failed") || is_reply(error, "ERR max number of clients")) return false;
  return is_reply(error, "ERR") || is_reply(error, "NOPERM");
}

Status read_snapshot(Connection& server, const std::function<Status(std::string_view)>& take) {
  const Result<std::string> head = server.line();
  if (!head) return std::unexpected(head.error());
  Result<net::SnapshotFrame> frame = net::SnapshotFrame::of_header(*head);
  if (!frame) return fail(fmt::format("{}: {}", server.name(), frame.error().text));
  for (;;) {
    const net::SnapshotFrame::Piece piece = frame->next(server.input().view());
    if (Status taken = take(piece.bytes); !taken) return taken;
    server.input().consume(piece.consumed);
    if (piece.is_last) return {};
    if (Status read = server.read_more(); !read) return read;
  }
}

}  // namespace guccho::transfer
