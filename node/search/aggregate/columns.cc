// Decides where the value of each property comes from.
#include "node/search/aggregate/columns.h"

#include <algorithm>

namespace guccho::search::aggregate {
namespace {

constexpr std::string_view kKeyProperty = "__key";

}  // namespace

Result<Column> Columns::use(std::string_view name) {
  if (!has(name) && !show_offered(name, name)) {
    const bool in_whole_hash = whole_ && definition_->key_type == KeyType::kHash;
    if (grouped_ || !(in_whole_hash || name == kKeyProperty || definition_->find(name))) {
      return fail("Property `" + excerpt(name) + "` not loaded nor in " + (grouped_ ? "pipeline" : "schema"));
    }
    load_field(name, name, /*implicit=*/!in_whole_hash);
  }
  const Column column = named(name).column;
  if (Load* load = load_of(column)) load->is_operand = true;
  return column;
}

Column Columns::define(std::string_view name) {
  Property& property = named(name);
  property.column = property.shown = width_++;
  return property.column;
}

Column Columns::offer(std::string_view name, Load load) {
  load.is_operand = true;
  return offered_[std::string(name)] = add_load(std::move(load));
}

bool Columns::show_offered(std::string_view offered, std::string_view name) {
  const auto found = offered_.find(offered);
  if (found == offered_.end()) return false;
  Property& property = named(name);
  property.column = property.shown = found->second;
  return true;
}

void Columns::provide(std::string_view name, Load load) {
  Property& property = named(name);
  property.column = property.shown = add_load(std::move(load));
}

void Columns::load(std::string_view path, std::optional<std::string_view> alias) {
  if (show_offered(path, alias.value_or(path))) return;
  // Clients list distances and computed properties among the fields that they want.
  if (has(path) && !definition_->find(path)) {
    if (!alias) return;
    if (const Load* earlier = load_of(named(path).column)) return provide(*alias, *earlier);
  }
  load_field(path, alias.value_or(path), /*implicit=*/false);
}

void Columns::load_all() {
  if (!whole_) whole_ = add_load({.source = Load::Source::kWhole});
}

void Columns::begin_groups() {
  std::erase_if(loads_, [](const Load& load) { return !load.is_operand; });
  properties_.clear();
  positions_.clear();
  offered_.clear();
  whole_.reset();
  width_ = 0;
  grouped_ = true;
}

void Columns::move_into(Plan& plan) {
  plan.loads = std::move(loads_);
  plan.properties = std::move(properties_);
  plan.whole = whole_;
  plan.final_width = width_;
}

void Columns::load_field(std::string_view path, std::string_view name, bool implicit) {
  if (path == kKeyProperty) return provide(name, {.source = Load::Source::kKey});
  Load load{.source = Load::Source::kFirstMatch, .identifier = std::string(path)};
  if (const std::optional<size_t> place = definition_->find(path)) {
    const Field& field = definition_->fields[*place];
    load = {.source = source_of(field, implicit), .identifier = field.identifier, .place = *place};
  }
  provide(name, load);
  if (definition_->key_type == KeyType::kJson && dialect_ >= 3) {
    named(name).shown = add_load({.source = Load::Source::kAllMatches, .identifier = load.identifier});
  }
}

// The index is faster to read than the key, but it has folded texts, and only the first number of a JSON array.
Load::Source Columns::source_of(const Field& field, bool implicit) const {
  const bool is_hash = definition_->key_type == KeyType::kHash;
  if (field.type == FieldType::kNumeric && (is_hash || implicit)) return Load::Source::kIndexedNumber;
  return field.sortable && is_hash && implicit ? Load::Source::kIndexedText : Load::Source::kFirstMatch;
}

Column Columns::add_load(Load load) {
  load.column = width_++;
  return loads_.emplace_back(std::move(load)).column;
}

Load* Columns::load_of(Column column) {
  const auto found = std::ranges::lower_bound(loads_, column, {}, &Load::column);
  return !grouped_ && found != loads_.end() && found->column == column ? &*found : nullptr;
}

Property& Columns::named(std::string_view name) {
  const auto [position, is_new] = positions_.try_emplace(std::string(name), properties_.size());
  if (is_new) properties_.push_back({.name = std::string(name)});
  return properties_[position->second];
}

}  // namespace guccho::search::aggregate
