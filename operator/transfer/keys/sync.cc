// The greeting, and the two framings of a snapshot.
#include "operator/transfer/keys/sync.h"

#include <fmt/format.h>

namespace guccho::transfer {

Status greet_as_replica(Connection& server, Wanted wanted) {
  // Valkey sends hash fields that expire only to a replica of its own version. A server may lack any of these options.
  for (const Words option : {Words{"REPLCONF", "capa", "eof", "capa", "psync2", "capa", "hash-field-expiry"},
                             Words{"REPLCONF", "version", "9.1.0"},
                             Words{"REPLCONF", "rdb-only", wanted == Wanted::kSnapshot ? "1" : "0"}}) {
    const Result<std::string_view> reply = server.call(option);
    if (!reply && server.is_broken()) return std::unexpected(reply.error());
  }
  return {};
}

Status ask_for_sync(Connection& server, const Position& from) {
  return server.send({"PSYNC", from.history, std::to_string(from.offset + 1)});
}

Result<SyncAnswer> read_sync_answer(Connection& server, const Position& from) {
  const Result<std::string> line = server.line();
  if (!line) return std::unexpected(line.error());
  const size_t blank = std::min(line->find(' '), line->size());
  const std::string_view word = std::string_view(*line).substr(0, blank);
  const std::string_view rest = std::string_view(*line).substr(std::min(blank + 1, line->size()));
  const std::string history(rest.substr(0, rest.find(' ')));
  if (word == "+CONTINUE" && from.offset >= 0)
    return SyncAnswer{false, {history.empty() ? from.history : history, from.offset}};
  if (word == "+FULLRESYNC" && rest.contains(' '))
    return SyncAnswer{true, {history, number_in(rest.substr(history.size() + 1))}};
  return fail(fmt::format("{}: '{}' is no answer to PSYNC", server.name(), *line));
}

bool is_sync_refusal(const Error& error) {
  if (is_reply(error, "ERR BGSAVE failed") || is_reply(error, "ERR max number of clients")) return false;
  return is_reply(error, "ERR") || is_reply(error, "NOPERM");
}

Status read_snapshot(Connection& server, const std::function<Status(std::string_view)>& take) {
  constexpr std::string_view kMarked = "$EOF:";
  const Result<std::string> head = server.line();
  if (!head) return std::unexpected(head.error());
  if (!head->starts_with('$')) return fail(fmt::format("{}: '{}' begins no snapshot", server.name(), *head));
  // Nothing follows the mark until the replica has acknowledged.
  const std::string mark = head->starts_with(kMarked) ? head->substr(kMarked.size()) : "";
  uint64_t left = mark.empty() ? static_cast<uint64_t>(number_in(std::string_view(*head).substr(1))) : UINT64_MAX;
  for (;;) {
    const std::string_view input = server.input().view();
    const size_t size = std::min<uint64_t>(left, input.size() - std::min(input.size(), mark.size()));
    const bool is_last = mark.empty() ? size == left : input.ends_with(mark);
    if (Status taken = take(input.substr(0, size)); !taken) return taken;
    server.input().consume(is_last ? size + mark.size() : size);
    if (is_last) return {};
    left -= size;
    if (Status read = server.read_more(); !read) return read;
  }
}

}  // namespace guccho::transfer
