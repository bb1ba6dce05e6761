// Fills the sections of a record. It copies those of texts and tags from the old record if they are unchanged.
#include "node/search/index/contents/record_builder.h"

#include <fmt/core.h>

#include "node/search/index/contents/analyzer.h"
#include "node/search/index/contents/geo.h"
#include "node/search/schema/limits.h"
#include "node/search/text/fold.h"
#include "node/search/vectors/elements.h"

namespace guccho::search::indexing {
namespace {

static_assert(kMostDocumentWords + kMostDocumentValues * (kValueGap + 1) < 1U << Occurrence::kPositionBits);

Status check_value(const Field& field, std::string_view value) {
  if (field.type == FieldType::kVector) return check_vector(field.vector, value);
  if (field.type == FieldType::kGeo && !parse_point(value)) return fail("Invalid geo string");
  return {};
}

Status check_values(const Definition& definition, const Document& document) {
  for (size_t i = 0; i < document.fields.size(); ++i) {
    const Field& field = definition.fields[i];
    for (const std::string_view value : document.fields[i].texts) {
      const Status valid = check_value(field, value);
      if (!valid) return fail(fmt::format("{} in field `{}`", valid.error().text, field.name.substr(0, 128)));
    }
  }
  return {};
}

template <class T>
std::string_view raw_bytes(const T* items, size_t count) {
  return {reinterpret_cast<const char*>(items), count * sizeof(T)};
}

uint64_t hash_texts(const Definition& definition, const Document& document) {
  uint64_t hash = 0;
  const auto mix = [&](uint64_t value) { hash = store::NameHash()(raw_bytes(std::array{hash, value}.data(), 2)); };
  for (size_t i = 0; i < document.fields.size(); ++i) {
    const FieldValues& values = document.fields[i];
    mix(values.texts.size() + values.numbers.size());
    if (definition.fields[i].type != FieldType::kText && definition.fields[i].type != FieldType::kTag) continue;
    for (const std::string_view text : values.texts) mix(store::NameHash()(text));
  }
  return hash;
}

std::string codes_section(const FieldValues& values) {
  std::string section;
  const auto append = [&](Code code) { section.append(raw_bytes(&code, 1)); };
  for (const double number : values.numbers) append(code_of_number(number));
  for (const std::string_view text : values.texts) append(code_of_point(parse_point(text).value()));
  return section;
}

std::string sort_section(const Field& field, const FieldValues& values) {
  if (values.texts.empty()) return {};
  const std::string_view text = values.texts.front();
  return '=' + (field.unnormalized || field.case_sensitive ? std::string(text) : fold_case(text));
}

// `same_texts` is a record with the document's texts and tags, or null.
std::vector<std::string> field_sections(const Contents& contents, const Document& document, const Record* same_texts) {
  std::vector<std::string> sections(contents.layout.sections);
  for (size_t i = 0; i < document.fields.size(); ++i) {
    const Field& field = contents.definition->fields[i];
    const Layout::Place& place = contents.layout.fields[i];
    if (place.codes) sections[*place.codes] = codes_section(document.fields[i]);
    if (!place.sort_text) continue;
    if (same_texts != nullptr && field.type != FieldType::kGeo) {
      sections[*place.sort_text] = same_texts->section(*place.sort_text);
    } else {
      sections[*place.sort_text] = sort_section(field, document.fields[i]);
    }
  }
  return sections;
}

}  // namespace

Stepwise build_record(Contents& contents, const Document& document, const Record* old, Pace& pace,
                      Result<Record*>& built) {
  if (const Status valid = check_values(*contents.definition, document); !valid) {
    built = std::unexpected(valid.error());
    co_return;
  }

  const uint64_t text_hash = hash_texts(*contents.definition, document);
  const bool same = old != nullptr && old->text_hash == text_hash;
  Analysis analysis{.occurrences = OccurrenceList(pace.scratch())};
  if (same) {
    analysis.length = old->length;
    analysis.top_frequency = old->top_frequency;
  } else {
    co_yield std::ranges::elements_of(analyze(contents, document, pace, analysis));
  }
  const Occurrences occurrences = same ? old->occurrences() : Occurrences(analysis.occurrences);

  const std::vector<std::string> fields = field_sections(contents, document, same ? old : nullptr);
  std::vector<std::string_view> sections(fields.begin(), fields.end());
  sections.front() = document.key;
  sections.back() = raw_bytes(occurrences.data(), occurrences.size());
  const RecordHeader header{.text_hash = text_hash,
                            .expires_at = document.expires_at,
                            .score = document.score,
                            .top_frequency = static_cast<float>(analysis.top_frequency),
                            .length = analysis.length};
  built = Record::create(contents.memory, header, document.slot, sections);
}

}  // namespace guccho::search::indexing
