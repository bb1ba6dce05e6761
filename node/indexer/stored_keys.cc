// The forms in which queries return stored values.
#include "node/indexer/stored_keys.h"

#include "node/types/json/document.h"
#include "node/types/json/printer.h"

namespace guccho::indexer {

using search::LoadedValue;

void StoredKeys::open(std::string_view key) {
  hash_.reset();
  root_ = {};
  const Slot slot = key_slot(key);
  store::Entry* entry = status_ ? keyspace_.find_live({slot, key}, now_) : nullptr;
  if (entry == nullptr) return;
  if (entry->type() == store::Type::kJson) root_ = json::root_of(*entry);
  if (entry->type() == store::Type::kHash)
    hash_.emplace(keyspace_, store::KeyRef{slot, entry->key()}, entry).hide_expired(now_);
}

std::optional<LoadedValue> StoredKeys::first(std::string_view identifier) {
  if (hash_) {
    store::IntText digits;
    return hash_->get(identifier, digits).transform([](auto text) { return LoadedValue{.text = std::string(text)}; });
  }
  const std::span<const json::Value> matches = find(identifier);
  if (matches.empty()) return std::nullopt;
  using Kind = LoadedValue::Kind;
  const json::Value value = matches.front();
  if (value.kind() == json::Kind::kString) return LoadedValue{Kind::kString, std::string(value.string())};
  if (value.kind() == json::Kind::kBoolean) return LoadedValue{Kind::kBoolean, value.boolean() ? "1" : "0"};
  if (value.kind() == json::Kind::kNull) return LoadedValue{Kind::kNull, ""};
  return LoadedValue{value.is_number() ? Kind::kNumber : Kind::kJson, print(value)};
}

std::optional<LoadedValue> StoredKeys::all_matches(std::string_view identifier) {
  if (hash_) return first(identifier);
  std::string array;
  for (const json::Value match : find(identifier)) array.append(array.empty() ? "[" : ",").append(print(match));
  if (array.empty()) return std::nullopt;
  return LoadedValue{LoadedValue::Kind::kJson, std::move(array) + ']'};
}

std::vector<std::pair<std::string, std::string>> StoredKeys::whole() {
  std::vector<std::pair<std::string, std::string>> fields;
  if (root_) fields.emplace_back("$", print(root_));
  if (!hash_) return fields;
  fields.reserve(hash_->size());
  hash_->for_each([&](std::string_view name, std::string_view value) { fields.emplace_back(name, value); });
  return fields;
}

std::span<const json::Value> StoredKeys::find(std::string_view path) {
  if (!root_ || !status_) return {};
  const auto matches = paths_.find(root_, path);
  if (!matches) status_ = std::unexpected(matches.error());
  return matches.value_or(std::span<const json::Value>());
}

std::string StoredKeys::print(json::Value value) {
  if (!status_) return {};
  resp::Buffer text;
  json::Budget budget(has_room_);
  json::Printer(text, budget, 0).print(value);
  if (budget.failed()) status_ = fail(budget.error());
  return std::string(status_ ? text.view() : "");
}

}  // namespace guccho::indexer
