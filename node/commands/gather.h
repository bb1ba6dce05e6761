// Reads that find their keys themselves, in all shards (Fanout::kGather).
//
// The handler makes a row for each key that it finds, and the record's `join` makes the reply of all rows. A node with
// all slots does both at once. Otherwise the router asks the primaries for pages of rows, and joins them.
//
//   a router's request:  NAME FROM END ARGUMENT ...
//   its reply:           the place of the next page, then the key and the data of each row
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/context.h"
#include "node/store/key_place.h"

namespace guccho::commands {

using store::KeyPlace;

struct GatheredRow {
  std::string key;
  std::string data;  // if it is empty, the user needs no right to read the key
};

struct Gathering {
  std::vector<std::string_view> args;  // as the client sent them
  uint64_t from = 0;
  uint64_t end = KeyPlace::of(kSlotCount);
  bool may_end_early = false;
};

// Returns nullopt unless the request asks for a page.
std::optional<Slot> first_slot_of_page(const Caller& caller, std::span<const std::string_view> args);

// Returns nullopt after an error reply.
std::optional<Gathering> begin_gathering(Context& c);
// The rows are those of all keys before the place `next`.
void end_gathering(Context& c, const Gathering& gathering, std::vector<GatheredRow>& rows, uint64_t next);

// Writes the client's reply. A key may be in several rows. `caller` has the user's rights.
void join_rows(const CommandSpec& spec, std::span<const std::string_view> args, const Caller& caller,
               std::vector<GatheredRow>& rows, resp::ReplyWriter& reply);

}  // namespace guccho::commands
