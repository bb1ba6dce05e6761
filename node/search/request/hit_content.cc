// The content of a hit.
#include "node/search/request/hit_content.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "node/search/request/markup.h"
#include "node/search/schema/arguments.h"

namespace guccho::search {

std::optional<HitContent> decode_content(std::string_view bytes) {
  HitContent content;
  WireReader in(bytes);
  if (in.integer() != 0) content.payload = in.text();
  content.pairs = in.rest();
  for (; !in.at_end(); ++content.pair_count) {
    in.text();
    in.text();
  }
  return in.failed() ? std::nullopt : std::optional(content);
}

ContentReader::ContentReader(const SearchPlan& plan, KeyReader& keys)
    : plan_(plan),
      keys_(keys),
      reads_payload_(plan.with_payloads && !plan.definition->payload_field.empty()),
      reads_keys_(reads_payload_ || plan.whole_document ||
                  std::ranges::any_of(plan.returned, [](const HitProperty& property) { return !property.distance; })) {
  const FieldMask marked = plan.markup.fields();
  if (marked.none()) return;
  finder_.emplace(*plan.definition, plan.query);
  for (size_t i = 0; i < plan.definition->fields.size(); ++i) {
    if (marked[i]) marked_fields_.push_back(i);
  }
}

Result<std::string> ContentReader::read(std::string_view key, std::span<const double> distances, size_t most_bytes) {
  std::string content;
  WireWriter out(content);
  markup_budget_ = {kMostMarkupCost};
  if (reads_keys_) keys_.open(key);
  const std::optional<LoadedValue> payload =
      reads_payload_ ? keys_.first(plan_.definition->payload_field) : std::nullopt;
  out.integer(payload ? 1 : 0);
  if (payload) out.text(payload->text);
  for (const HitProperty& property : plan_.returned) {
    const std::optional<std::string> value = value_of(property, distances);
    if (value || property.may_be_key()) write_pair(out, property.name, property.identifier, value ? *value : key);
    if (content.size() > most_bytes) return content;
  }
  if (plan_.whole_document) {
    for (const auto& [name, value] : keys_.whole()) {
      if (!is_hidden(name)) write_pair(out, name, name, value);
    }
  }
  if (markup_budget_.exhausted())
    return fail(fmt::format("The text of `{}` is too long for HIGHLIGHT or SUMMARIZE with this query", excerpt(key)));
  return content;
}

void ContentReader::write_pair(WireWriter& out, std::string_view name, std::string_view identifier,
                               std::string_view value) {
  out.text(name);
  for (const size_t field : marked_fields_) {
    if (plan_.definition->fields[field].identifier == identifier)
      return out.text(marked_up(value, finder_->find(value, field, markup_budget_), field, plan_.markup));
  }
  out.text(value);
}

std::optional<std::string> ContentReader::value_of(const HitProperty& property, std::span<const double> distances) {
  if (property.distance) {
    const double distance = distances[*property.distance];
    return std::isnan(distance) ? std::nullopt : std::optional(fmt::format("{:.12g}", distance));
  }
  std::optional<LoadedValue> value =
      plan_.json_arrays ? keys_.all_matches(property.identifier) : keys_.first(property.identifier);
  if (!value || value->kind == LoadedValue::Kind::kNull) return std::nullopt;
  return std::move(value->text);
}

// A reply has each name once, and the score and the payload have places of their own.
bool ContentReader::is_hidden(std::string_view name) const {
  if (name.empty()) return false;
  return name == plan_.definition->score_field || name == plan_.definition->payload_field ||
         std::ranges::find(plan_.returned, name, &HitProperty::name) != plan_.returned.end();
}

}  // namespace guccho::search
