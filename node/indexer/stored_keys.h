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
  std::string print(json::Value value);

  store::Keyspace& keyspace_;
  const json::Budget::RoomCheck has_room_;
  JsonPaths paths_;
  UnixMillis now_{};
  Status status_;
  // The open key is one of these.
  std::optional<store::HashValue> hash_;
  json::Value root_;
};

}  // namespace guccho::indexer
