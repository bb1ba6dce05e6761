// The results of FT.AGGREGATE that clients read in pages. They live in the memory of one node. Any thread.
#pragma once

#include <map>
#include <mutex>

#include "node/base/memory_reservation.h"
#include "node/base/types.h"
#include "node/search/catalog/catalog.h"
#include "node/search/request/request.h"

namespace guccho::runtime {

struct Cursor {
  search::CatalogStamp catalog;
  search::DefinitionPtr definition;
  search::RequestPtr request;
  std::unique_ptr<search::Merger> rows;
  search::CursorOptions options;
  uint64_t request_bytes = 0;
  MemoryReservation memory{MemoryUse::kCursors};

  uint64_t bytes() const { return request_bytes + rows->memory(); }
};

class Cursors {
 public:
  static constexpr size_t kMost = 1024;

  // An ID names its node, since a client's next connection may reach another one. It stays below 2^53 for JavaScript.
  static uint64_t make_id(const NodeId& node, uint64_t random);
  static bool may_be_at(uint64_t id, const NodeId& node);

  // Clients may forget their cursors for minutes, so all cursors together get only a share of the free memory.
  static bool has_room_for(const Cursor& cursor) {
    return counted_memory(MemoryUse::kCursors) + cursor.bytes() <= memory_share(MemoryUse::kCursors);
  }
  // Returns false if the node has too many cursors, or one of this ID.
  bool put(uint64_t id, std::unique_ptr<Cursor> cursor, Instant now);
  // Returns null unless the cursor is of this definition.
  std::unique_ptr<Cursor> take(uint64_t id, const search::Definition& definition);
  // Drops idle cursors, and those whose index is gone. The node's catalog may be older than a cursor's.
  void drop_unusable(Instant now, const search::Catalog& catalog);
  size_t size() const;

 private:
  struct Kept {
    std::unique_ptr<Cursor> cursor;
    Instant until;
  };
  mutable std::mutex mutex_;
  std::map<uint64_t, Kept> kept_;
};

}  // namespace guccho::runtime
