// Reads the arguments of FT.SEARCH.
#include "node/search/request/search_plan.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "node/search/query/ranges.h"
#include "node/search/request/query_options.h"
#include "node/search/schema/keywords.h"

namespace guccho::search {
namespace {

constexpr size_t kMostFilters = 1024;

class SearchPlanner {
 public:
  SearchPlanner(DefinitionPtr definition, Args args, int default_dialect)
      : args_(args), options_(default_dialect), plan_{std::move(definition)} {}

  Result<SearchPlan> plan() {
    const std::string_view text = args_.text();
    while (!args_.at_end()) {
      if (!options_.read(args_) && !read_reply_option() && !read_selection_option()) args_.reject_unknown();
    }
    if (args_.failed()) return args_.failure();
    Result<Query> query = options_.make_query(*plan_.definition, text);
    if (!query) return std::unexpected(query.error());
    plan_.query = std::move(*query);
    plan_.timeout = options_.timeout();
    plan_.json_arrays = is_json() && options_.dialect() >= 3;
    add_filters();
    resolve_order();
    resolve_content();
    if (args_.failed()) return args_.failure();
    return std::move(plan_);
  }

 private:
  bool is_json() const { return plan_.definition->key_type == KeyType::kJson; }

  bool read_reply_option() {
    if (args_.consume("NOCONTENT")) {
      plan_.with_content = false;
    } else if (args_.consume("WITHSCORES")) {
      plan_.with_scores = true;
    } else if (args_.consume("WITHPAYLOADS")) {
      plan_.with_payloads = true;
    } else if (args_.consume("WITHSORTKEYS")) {
      plan_.with_sort_keys = true;
    } else if (args_.consume("RETURN")) {
      returned_ = args_.list(kMostReturnArguments);
    } else if (args_.consume("FORMAT")) {
      args_.reject_unsupported();
    } else if (!read_markup_option(args_, *plan_.definition, plan_.markup)) {
      return args_.consume("WITHCOUNT") || args_.consume("WITHOUTCOUNT");  // All matches are counted in any case.
    }
    return true;
  }

  bool read_selection_option() {
    if (args_.consume("SORTBY")) {
      if (sort_name_) args_.reject("Multiple SORTBY steps are not allowed");
      sort_name_ = args_.name();
      plan_.descending = !args_.consume("ASC") && args_.consume("DESC");
    } else if (args_.consume("LIMIT")) {
      read_limit();
    } else if (args_.consume("FILTER")) {
      read_filter(FieldType::kNumeric, 2, numeric_clause);
    } else if (args_.consume("GEOFILTER")) {
      read_filter(FieldType::kGeo, 4, geo_clause);
    } else {
      return false;
    }
    return true;
  }

  void read_limit() {
    plan_.offset = args_.count(INT64_MAX);
    plan_.count = args_.count(INT64_MAX);
    if (plan_.count == 0 && plan_.offset > 0) args_.reject_value("The offset must be 0 when the count is 0");
  }

  void read_filter(FieldType type, size_t value_count, Result<Clause> (*make_clause)(size_t, Args)) {
    const std::string_view name = args_.text();
    std::vector<std::string_view> values(value_count);
    for (std::string_view& value : values) value = args_.text();
    const std::optional<size_t> field = plan_.definition->find(name);
    if (!field || plan_.definition->fields[*field].type != type)
      return args_.reject_value(fmt::format("`{}` is not a {} field", excerpt(name), kFieldTypes[type]));
    if (filters_.size() == kMostFilters) return args_.reject_value(fmt::format("More than {} filters", kMostFilters));
    Result<Clause> clause = make_clause(*field, values);
    if (!clause) return args_.reject_value(clause.error().text);
    filters_.push_back(std::move(*clause));
  }

  void add_filters() {
    if (filters_.empty()) return;
    filters_.push_back(std::move(plan_.query.root));
    plan_.query.root = Clause{Intersection{std::move(filters_)}};
  }

  HitProperty property(std::string_view name) const {
    HitProperty found{std::string(name), std::string(name), plan_.definition->find(name)};
    if (found.field) found.identifier = plan_.definition->fields[*found.field].identifier;
    const std::vector<std::string>& distances = plan_.query.distance_names;
    if (const auto at = std::ranges::find(distances, name); at != distances.end())
      found.distance = at - distances.begin();
    return found;
  }

  void resolve_order() {
    if (sort_name_) {
      plan_.sort = property(sort_name_->substr(sort_name_->starts_with('@') ? 1 : 0));
      if (!plan_.sort->field && !plan_.sort->distance)
        args_.reject(fmt::format("Property `{}` not loaded nor in schema", excerpt(*sort_name_)));
    } else if (plan_.query.knn) {
      plan_.sort = property(plan_.query.distance_names[plan_.query.knn->distance_place]);
    } else {
      plan_.descending = true;
    }
  }

  void resolve_content() {
    if (returned_ && returned_->empty()) plan_.with_content = false;
    if (!plan_.with_content) return;
    if (plan_.markup.fields().any() && is_json() && (!returned_ || plan_.json_arrays))
      args_.reject("HIGHLIGHT and SUMMARIZE on JSON need RETURN, and dialect 1 or 2");
    if (returned_) return resolve_returned();
    for (const std::string& name : plan_.query.distance_names) plan_.returned.push_back(property(name));
    if (plan_.sort && plan_.sort->field) plan_.returned.push_back(*plan_.sort);
    if (plan_.json_arrays) plan_.returned.push_back({"$", "$"});
    plan_.whole_document = !plan_.json_arrays;
  }

  void resolve_returned() {
    std::set<std::string_view> names;
    ArgumentReader list(*returned_);
    while (!list.at_end()) {
      const std::string_view source = list.name();
      const std::string_view name = list.consume("AS") ? list.name() : source;
      HitProperty returned = property(source);
      returned.name = name;
      const bool can_exist =
          !is_json() || returned.field || returned.distance || returned.may_be_key() || source.starts_with('$');
      if (can_exist && names.insert(name).second) plan_.returned.push_back(std::move(returned));
    }
    if (list.failed()) args_.reject("RETURN: " + list.status().error().text);
  }

  ArgumentReader args_;
  QueryOptions options_;
  SearchPlan plan_;
  std::optional<std::string_view> sort_name_;
  std::optional<Args> returned_;
  std::vector<Clause> filters_;
};

}  // namespace

Result<SearchPlan> plan_search(DefinitionPtr definition, Args args, int default_dialect) {
  return SearchPlanner(std::move(definition), args, default_dialect).plan();
}

}  // namespace guccho::search
