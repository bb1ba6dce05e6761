// Reads the matches of one query from the keyspace.
#pragma once

#include "node/indexer/json_paths.h"
#include "node/search/request/key_reader.h"
#include "node/types/hash/hash_value.h"

namespace guccho::indexer {

// After an error it reads nothing more, and the query must fail.
class StoredKeys final : public search::KeyReader {
 public:
  StoredKeys(store::Keyspace& keyspace, json::Budget::RoomCheck has_room) : keyspace_(keyspace), has_room_(has_room) {}

  void set_now(UnixMillis now) { now_ = now; }
  const Status& status() const { return status_; }

  void open(std::string_view key) override;
  std::optional<search::LoadedValue> first(std::string_view identifier) override;
  std::optional<search::LoadedValue> all_matches(std::string_view identifier) override;
  std::vector<std::pair<std::string, std::string>> whole() override;

 private:
  std::span<const json::Value> find(std::string_view path);
  bool may_copy(size_t bytes);
  std::string copy(std::string_view text) { return std::string(may_copy(text.size()) ? text : ""); }
  std::string print(json::Value value);

  store::Keyspace& keyspace_;
  const json::Budget::RoomCheck has_room_;
  JsonPaths paths_;
  UnixMillis now_{};
  Status status_;
  size_t unchecked_bytes_ = 0;
  // The open key is one of these.
  std::optional<store::HashValue> hash_;
  json::Value root_;
};

// A result of this size fits into the margin below the memory limit.
inline constexpr size_t kUncheckedResultBytes = size_t{64} << 10;
inline constexpr std::string_view kNoRoomForResult = "OOM The result of the query does not fit into the node's memory";

}  // namespace guccho::indexer
