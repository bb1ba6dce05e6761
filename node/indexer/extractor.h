// Reads the values that an index wants from a hash or a JSON document.
#pragma once

#include <forward_list>

#include "node/indexer/json_paths.h"
#include "node/search/schema/document.h"
#include "node/types/hash/hash_value.h"

namespace guccho::indexer {

class Extractor {
 public:
  explicit Extractor(const search::Definition& definition);

  bool takes(const store::Entry& entry) const;
  // One value of the wrong type keeps the whole document out, as in Redis.
  Status read(store::Keyspace& keyspace, const store::KeyRef& key, store::Entry& entry, UnixMillis now);
  // Whether read() has failed for the document's size, and not for a value.
  bool is_beyond_limits() const { return is_beyond_limits_; }
  // Adds the vectors of a JSON document.
  Status convert_vectors();

  // These describe the last key that was read, until the keyspace changes.
  const search::Document& document() const { return document_; }
  size_t bytes() const { return bytes_; }
  std::optional<UnixMillis> next_field_expiry() const { return next_field_expiry_; }
  // Ends the last document.
  void free_buffers();

 private:
  Status read_hash(const store::HashValue& hash);
  std::optional<std::string_view> hash_field(const store::HashValue& hash, std::string_view name);
  Status read_json(json::Value root);
  Status check_size();
  Status refuse_size(std::string reason);
  // These return false for a value of the wrong type.
  bool add_match(size_t field, json::Value value);
  bool add_scalar(search::FieldType type, json::Value value, search::FieldValues& out);
  void set_score(std::optional<double> score);

  const search::Definition& definition_;
  JsonPaths paths_;
  search::Document document_;
  std::forward_list<std::string> converted_;             // values that the keyspace holds in another form
  std::vector<std::pair<size_t, json::Value>> vectors_;  // with their fields, before convert_vectors()
  size_t bytes_ = 0;
  bool is_beyond_limits_ = false;
  std::optional<UnixMillis> next_field_expiry_;
};

}  // namespace guccho::indexer
