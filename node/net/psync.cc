// The request of PSYNC, its two answers, and the two frames of a snapshot.
#include "node/net/psync.h"

#include <algorithm>
#include <charconv>

#include "node/net/psync_reply.h"
#include "node/resp/writer.h"

namespace guccho::net {

std::string psync_request(const StreamPosition& from) {
  const std::string next = std::to_string(from.offset + 1);
  resp::Buffer request;
  resp::append_request(request, std::array<std::string_view, 3>{"PSYNC", from.history, next});
  return std::string(request.view());
}

Result<SyncAnswer> parse_sync_answer(std::string_view line, const StreamPosition& from) {
  const Result<PsyncReply> reply = parse_psync_reply(line);
  if (!reply) return std::unexpected(reply.error());
  if (reply->full) return SyncAnswer{true, {reply->replid, reply->offset}};
  if (from.offset < 0) return fail("the primary continues what we have not asked for");
  return SyncAnswer{false, {reply->replid.empty() ? from.history : reply->replid, from.offset}};
}

Result<SnapshotFrame> SnapshotFrame::of_header(std::string_view line) {
  constexpr std::string_view kMarked = "$EOF:";
  constexpr size_t kMarkLength = 40;
  const std::string quoted(line.substr(0, 100));
  if (!line.starts_with('$')) return fail("expected the transfer, got: " + quoted);
  SnapshotFrame frame;
  if (line.starts_with(kMarked) && line.size() == kMarked.size() + kMarkLength) {
    frame.mark_ = line.substr(kMarked.size());
    return frame;
  }
  const auto [end, error] = std::from_chars(line.begin() + 1, line.end(), frame.length_);
  if (error != std::errc() || end != line.end() || frame.length_ > INT64_MAX)
    return fail("malformed transfer header: " + quoted);
  return frame;
}

SnapshotFrame::Piece SnapshotFrame::next(std::string_view input) {
  if (mark_.empty()) {
    const std::string_view bytes = input.substr(0, length_ - taken_);
    taken_ += bytes.size();
    return {bytes, bytes.size(), taken_ == length_};
  }
  // The last bytes may begin the mark. Nothing follows the mark until the replica has acknowledged.
  const std::string_view bytes = input.substr(0, input.size() - std::min(input.size(), mark_.size()));
  const bool is_last = input.ends_with(mark_);
  return {bytes, is_last ? input.size() : bytes.size(), is_last};
}

}  // namespace guccho::net
