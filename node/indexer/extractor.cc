// Which stored values suit which type of field.
#include "node/indexer/extractor.h"

#include <fmt/core.h>

#include <cmath>

#include "node/search/schema/arguments.h"
#include "node/search/schema/limits.h"
#include "node/search/text/tokenizer.h"
#include "node/search/vectors/elements.h"
#include "node/types/json/document.h"

namespace guccho::indexer {
namespace {

using search::FieldType;

constexpr size_t kMaxValues = size_t{1} << 17;  // of one field

size_t size_of(const search::FieldValues& values) {
  return values.texts.size() + values.numbers.size();
}

std::unexpected<Error> unsuitable(const search::Field& field) {
  return fail(fmt::format("Invalid value for the field `{}`", search::excerpt(field.name)));
}

}  // namespace

Extractor::Extractor(const search::Definition& definition) : definition_(definition) {
  document_.fields.resize(definition.fields.size());
}

bool Extractor::takes(const store::Entry& entry) const {
  return entry.type() == (definition_.key_type == search::KeyType::kJson ? store::Type::kJson : store::Type::kHash);
}

Status Extractor::read(store::Keyspace& keyspace, const store::KeyRef& key, store::Entry& entry, UnixMillis now) {
  for (search::FieldValues& values : document_.fields) {
    values.texts.clear();
    values.numbers.clear();
  }
  converted_.clear();
  vectors_.clear();
  next_field_expiry_.reset();
  bytes_ = key.bytes.size();
  is_beyond_limits_ = false;
  document_.key = key.bytes;
  document_.slot = key.slot;
  document_.expires_at = entry.expiry().value_or(UnixMillis::max());
  document_.score = definition_.score;
  Status status;
  if (definition_.key_type == search::KeyType::kJson) {
    status = read_json(json::root_of(entry));
  } else {
    store::HashValue hash(keyspace, key, &entry);
    hash.hide_expired(now);
    status = read_hash(hash);
  }
  return status ? check_size() : status;
}

Status Extractor::check_size() {
  size_t text_bytes = 0;
  size_t values = vectors_.size();
  for (size_t i = 0; i < document_.fields.size(); ++i) {
    values += size_of(document_.fields[i]);
    if (definition_.fields[i].type == FieldType::kVector) continue;
    for (const std::string_view text : document_.fields[i].texts) text_bytes += text.size();
  }
  if (text_bytes > search::kMostDocumentText)
    return refuse_size(fmt::format("Document has more than {} bytes of text", search::kMostDocumentText));
  if (values > search::kMostDocumentValues)
    return refuse_size(fmt::format("Document has more than {} values", search::kMostDocumentValues));
  return {};
}

Status Extractor::refuse_size(std::string reason) {
  is_beyond_limits_ = true;
  return fail(std::move(reason));
}

void Extractor::free_buffers() {
  for (search::FieldValues& values : document_.fields) values = {};
  converted_.clear();
  vectors_ = decltype(vectors_)();
  paths_.free_matches();
}

void Extractor::set_score(std::optional<double> score) {
  if (score && std::isfinite(*score)) document_.score = *score;
}

// ---- hashes ----

Status Extractor::read_hash(const store::HashValue& hash) {
  bool has_values = false;
  for (size_t i = 0; i < definition_.fields.size(); ++i) {
    const search::Field& field = definition_.fields[i];
    const std::optional<std::string_view> text = hash_field(hash, field.identifier);
    if (!text) continue;
    has_values = true;
    if (field.type != FieldType::kNumeric) {
      document_.fields[i].texts.push_back(*text);
    } else if (const std::optional<double> number = search::to_real(search::without_outer_space(*text))) {
      document_.fields[i].numbers.push_back(*number);
    } else {
      return unsuitable(field);
    }
  }
  if (!definition_.score_field.empty()) set_score(hash_field(hash, definition_.score_field).and_then(search::to_real));
  // A hash ends with its last field.
  if (!has_values && hash.timed() && hash.visible_size() == 0) document_.expires_at = UnixMillis();
  return {};
}

std::optional<std::string_view> Extractor::hash_field(const store::HashValue& hash, std::string_view name) {
  store::IntText digits;
  const std::optional<std::string_view> text = hash.get(name, digits);
  if (!text) return std::nullopt;
  bytes_ += text->size();
  if (const int64_t expiry = hash.timed() ? hash.expiry(name).value_or(0) : 0; expiry != store::HashValue::kNoExpiry)
    next_field_expiry_ = std::min(next_field_expiry_.value_or(UnixMillis::max()), UnixMillis(Millis(expiry)));
  const bool is_printed = !std::less()(text->data(), digits.data()) && std::less()(text->data(), digits.end());
  return is_printed ? std::string_view(converted_.emplace_front(*text)) : *text;
}

// ---- JSON ----

Status Extractor::read_json(json::Value root) {
  for (size_t i = 0; i < definition_.fields.size(); ++i) {
    const search::Field& field = definition_.fields[i];
    const auto matches = paths_.find(root, field.identifier);
    if (!matches) return refuse_size(matches.error().text);
    for (const json::Value match : *matches) {
      if (!add_match(i, match)) return unsuitable(field);
      if (size_of(document_.fields[i]) > kMaxValues)
        return refuse_size(
            fmt::format("The field `{}` has more than {} values", search::excerpt(field.name), kMaxValues));
    }
  }
  if (definition_.score_field.empty()) return {};
  const auto scores = paths_.find(root, definition_.score_field);
  if (scores && !scores->empty() && scores->front().is_number()) set_score(scores->front().real());
  return {};
}

bool Extractor::add_match(size_t field, json::Value value) {
  const search::Field& schema = definition_.fields[field];
  search::FieldValues& out = document_.fields[field];
  if (value.kind() != json::Kind::kArray) return add_scalar(schema.type, value, out);
  if (schema.type == FieldType::kVector) {
    vectors_.emplace_back(field, value);
    bytes_ += search::vector_bytes(schema.vector);
    return value.count() == schema.vector.dimensions;
  }
  for (const json::Element item : value.children()) {
    if (size_of(out) > kMaxValues) break;
    if (!add_scalar(schema.type, item.value, out)) return false;
  }
  return true;
}

bool Extractor::add_scalar(FieldType type, json::Value value, search::FieldValues& out) {
  bytes_ += sizeof(double);
  if (type == FieldType::kNumeric && value.is_number()) {
    out.numbers.push_back(value.real());
  } else if (type == FieldType::kTag && value.kind() == json::Kind::kBoolean) {
    out.texts.emplace_back(value.boolean() ? "true" : "false");
  } else if (type != FieldType::kNumeric && type != FieldType::kVector && value.kind() == json::Kind::kString) {
    bytes_ += out.texts.emplace_back(value.string()).size();
  } else if (value.kind() != json::Kind::kNull) {
    return false;
  }
  return true;
}

Status Extractor::convert_vectors() {
  for (const auto& [field, value] : vectors_) {
    const search::VectorOptions& options = definition_.fields[field].vector;
    std::string& vector = converted_.emplace_front();
    vector.reserve(search::vector_bytes(options));
    for (const json::Element item : value.children()) {
      if (!item.value.is_number() || !search::append_element(options.type, item.value.real(), vector))
        return unsuitable(definition_.fields[field]);
    }
    document_.fields[field].texts.emplace_back(vector);
  }
  return {};
}

}  // namespace guccho::indexer
