// The table of the commands that may span primaries.
#include "node/commands/spanning.h"

#include <algorithm>
#include <string>
#include <vector>

namespace guccho::commands {
namespace {

struct SpanningRow {
  Spanning spanning;
  std::string_view meaning;
  std::string_view commands;  // each between two blanks
};

constexpr SpanningRow kSpanningRows[] = {
    {Spanning::kNever, "", ""},
    {Spanning::kByKey, "Atomic inside MULTI or a script.", " del exists mget mset touch unlink "},
    {Spanning::kSetTogether, "Atomic.", " msetex msetnx "},
    {Spanning::kPop, "Tries the keys in their order. A blocking pop takes no lock.",
     " blmpop blpop brpop bzmpop bzpopmax bzpopmin lmpop zmpop "},
    {Spanning::kStreams, "Reads each stream at its primary, without a lock.", " xread xreadgroup "},
    {Spanning::kElement, "Atomic. Pushes first, then pops.", " blmove brpoplpush lmove rpoplpush "},
    {Spanning::kMember, "Atomic. Adds first, then removes.", " smove "},
    {Spanning::kValue, "Atomic, up to 64 MB. Writes the destination first.", " copy rename renamenx "},
    {Spanning::kSort, "Atomic, up to 64 MB. Patterns need the hash tag of the sorted key.", " sort sort_ro "},
    {Spanning::kCombine, "Atomic. Brings up to 64 MB of values together.",
     " bitop georadius georadiusbymember geosearchstore lcs pfcount pfmerge sdiff sdiffstore sinter sintercard "
     "sinterstore sunion sunionstore zdiff zdiffstore zinter zintercard zinterstore zrangestore zunion zunionstore "},
    {Spanning::kScript, "Isolated. Each of its commands takes a round trip.",
     " eval eval_ro evalsha evalsha_ro fcall fcall_ro "},
    {Spanning::kTransaction, "Isolated, and all or nothing.", " exec watch "},
};

}  // namespace

Spanning spanning_of(const CommandSpec& spec) {
  static const std::vector<Spanning> by_id = [] {
    std::vector<Spanning> all(command_id_count());
    for (size_t id = 0; id < all.size(); ++id) {
      const std::string word = " " + std::string(command_by_id(static_cast<uint16_t>(id)).full_name) + " ";
      for (const SpanningRow& row : kSpanningRows) {
        if (row.commands.contains(word)) all[id] = row.spanning;
      }
    }
    return all;
  }();
  return by_id[spec.id];
}

std::string_view meaning_of(Spanning spanning) {
  return std::ranges::find(kSpanningRows, spanning, &SpanningRow::spanning)->meaning;
}

}  // namespace guccho::commands
