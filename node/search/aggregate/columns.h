// Assigns columns to properties while a pipeline is planned, and notes what must be loaded from documents.
#pragma once

#include <map>

#include "node/search/aggregate/plan.h"

namespace guccho::search::aggregate {

// Each column is written once. A property that is defined again gets a new one, so loads can run at any time.
class Columns {
 public:
  Columns(const Definition& definition, int dialect) : definition_(&definition), dialect_(dialect) {}

  size_t width() const { return width_; }
  bool grouped() const { return grouped_; }
  bool has(std::string_view name) const { return positions_.contains(name); }
  size_t load_count() const { return loads_.size(); }

  // For a step that reads the property. Loads a field of the schema at its first use.
  Result<Column> use(std::string_view name);
  // For a step that computes the property.
  Column define(std::string_view name);

  // These four require !grouped().
  // The reply shows such a property only if a step loads or uses it.
  Column offer(std::string_view name, Load load);
  void provide(std::string_view name, Load load);
  void load(std::string_view path, std::optional<std::string_view> alias);
  void load_all();

  // GROUPBY drops all properties, and starts a row of new columns.
  void begin_groups();
  void move_into(Plan& plan);

 private:
  void load_field(std::string_view path, std::string_view name, bool implicit);
  Load::Source source_of(const Field& field, bool implicit) const;
  bool show_offered(std::string_view offered, std::string_view name);
  Column add_load(Load load);
  Load* load_of(Column column);
  Property& named(std::string_view name);

  const Definition* definition_;
  int dialect_;
  std::vector<Load> loads_;  // by ascending column
  std::vector<Property> properties_;
  std::map<std::string, size_t, std::less<>> positions_;  // in properties_
  std::map<std::string, Column, std::less<>> offered_;
  std::optional<Column> whole_;
  size_t width_ = 0;
  bool grouped_ = false;
};

}  // namespace guccho::search::aggregate
