// The options that SCAN and HSCAN share.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "node/commands/context.h"

namespace guccho::commands {

struct ScanOptions {
  size_t count = 10;
  std::optional<std::string_view> pattern;
  std::optional<std::string_view> type;  // of keys
  std::optional<Slot> slot;              // CLUSTERSCAN
  bool names_only = false;               // NOVALUES, NOSCORES

  bool matches(std::string_view name) const;
};

enum class Scanned : uint8_t { kKeys, kCluster, kSet, kHash, kZset };

// Options from argument `first` on; false after an error reply.
bool parse_scan_options(Context& c, size_t first, Scanned what, ScanOptions& out);

// SCAN's cursor argument; nothing after an error reply.
std::optional<uint64_t> read_cursor(Context& c, std::string_view text);

// The cursor in a reply: a bulk string.
void reply_cursor(resp::ReplyWriter& reply, uint64_t cursor);
// A scan writes its elements straight into the reply, where the memory limit guards them. This puts the cursor and the
// headers before the `count` elements that begin at `mark`.
void end_scan_reply(Context& c, size_t mark, std::string_view cursor, size_t count);

}  // namespace guccho::commands
