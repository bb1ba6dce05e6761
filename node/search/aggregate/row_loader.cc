// Reads the values of loads, and converts them.
#include "node/search/aggregate/row_loader.h"

#include <fmt/core.h>

#include <cmath>

#include "node/search/index/index.h"

namespace guccho::search::aggregate {
namespace {

constexpr size_t kKeyReadCost = 30;

Value value_of(std::optional<LoadedValue> loaded, bool numeric = false) {
  using enum LoadedValue::Kind;
  if (!loaded) return {};
  if (loaded->kind == kNull) return Value::null();
  if (numeric || loaded->kind == kNumber || loaded->kind == kBoolean) {
    if (const std::optional<double> number = to_real(loaded->text)) return Value(*number);
  }
  return Value(std::move(loaded->text));
}

}  // namespace

Status RowLoader::fill(Row& row, std::span<const Load> loads, bool operands) {
  for (const Load& load : loads) {
    if (load.is_operand != operands) continue;
    const Value& value = row.values[load.column] = read(load);
    work_->charge_bytes(value.memory());
    bytes_ += value.memory();
    if (bytes_ > kMostLoadedBytes) {
      return fail(
          fmt::format("The pipeline loads more than {} bytes from `{}`", kMostLoadedBytes, excerpt(match_->key)));
    }
  }
  return {};
}

Value RowLoader::read(const Load& load) {
  switch (load.source) {
    case Load::Source::kKey:
      return Value(std::string(match_->key));
    case Load::Source::kScore:
      return Value(match_->score);
    case Load::Source::kDistance:
      return std::isnan(match_->distances[load.place]) ? Value() : Value(match_->distances[load.place]);
    case Load::Source::kIndexedNumber:
      return read_number(load);
    case Load::Source::kIndexedText:
      if (const auto text = index_->sort_text(match_->id, load.place)) return Value(std::string(*text));
      [[fallthrough]];
    case Load::Source::kFirstMatch:
      return value_of(key().first(load.identifier));
    case Load::Source::kAllMatches:
      return value_of(key().all_matches(load.identifier));
    case Load::Source::kWhole:
      return read_whole();
    case Load::Source::kFusion:
      return {};
  }
  std::unreachable();
}

Value RowLoader::read_number(const Load& load) {
  if (const std::optional<double> number = index_->number(match_->id, load.place)) return Value(*number);
  return value_of(key().first(load.identifier), /*numeric=*/true);
}

Value RowLoader::read_whole() {
  std::vector<Value> list;
  for (auto& [name, text] : key().whole()) {
    list.emplace_back(std::move(name));
    list.emplace_back(std::move(text));
  }
  return Value(std::move(list));
}

KeyReader& RowLoader::key() {
  if (!std::exchange(is_open_, true)) reader_->open(match_->key);
  work_->charge(kKeyReadCost);
  return *reader_;
}

}  // namespace guccho::search::aggregate
