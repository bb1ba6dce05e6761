// The files of the continuous archive. Pure. docs/internals/archive.md has the format.
#pragma once

#include "operator/transfer/backups/coverage.h"
#include "operator/transfer/backups/manifest.h"

namespace guccho::transfer {

// Both lie in the folder of the base backup.
inline constexpr std::string_view kLogFolder = "log";
inline constexpr std::string_view kChainEndName = "chain.json";

// One shard's data through its failovers. The base's files are the streams 0, 1 and so on.
using StreamId = uint64_t;

struct ShardPoint {
  StreamId stream = 0;
  std::string history = {};  // the replication ID
  int64_t offset = 0;
  std::string slots = {};  // as SlotSet::str() writes them
  uint64_t keys = 0;
  uint64_t memory = 0;  // of its data
};

// A checkpoint, and the later ones at which the cluster had the same data.
struct Moment {
  std::vector<UnixMillis> times;  // ascending, and not empty
  std::vector<ShardPoint> shards;

  uint64_t keys() const;
  // Null: that stream has no slot.
  const ShardPoint* find(StreamId stream) const;
};

// The part of a stream's log from `offset` on, which replaces any earlier bytes there. Or the snapshot of a new stream,
// whose log begins at `offset`.
struct SegmentPiece {
  StreamId stream = 0;
  bool is_snapshot = false;
  int64_t offset = 0;
  uint64_t bytes = 0;
};

struct SegmentHead {
  std::string previous = {};  // the name of the segment before; empty for the first
  std::string sha256 = {};    // of the stored bytes behind the head
  std::vector<SegmentPiece> pieces = {};
  std::vector<Moment> moments = {};  // not empty
  Coverage coverage = {};            // of the chain so far
  uint64_t log_bytes = 0;            // likewise
};

// The content of chain.json: an archiver has stopped here. Another one may have stored more.
struct ChainEnd {
  std::string last_segment = {};  // empty: the chain is only its base
  Coverage coverage = {};
};

// The head that a segment 0 would have.
SegmentHead head_of_base(const Manifest& base);

// One line, with its end.
std::string print_segment_head(const SegmentHead& head);
Result<SegmentHead> parse_segment_head(std::string_view line);
std::string print_chain_end(const ChainEnd& end);
Result<ChainEnd> parse_chain_end(std::string_view text);

// The name has a hash of the head, so two archivers never write the same file.
std::string segment_name(uint64_t number, std::string_view head_line);
// 0 for any other name.
uint64_t segment_number(std::string_view name);

}  // namespace guccho::transfer
