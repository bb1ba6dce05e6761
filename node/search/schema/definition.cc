// A definition, from the arguments of FT.CREATE and back.
#include "node/search/schema/definition.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/search/schema/field_arguments.h"
#include "node/search/schema/keywords.h"
#include "node/search/schema/limits.h"
#include "node/search/text/fold.h"
#include "node/search/text/stemmer.h"

namespace guccho::search {
namespace {

std::vector<std::string> read_short_texts(ArgumentReader& args, size_t most) {
  std::vector<std::string> texts;
  for (const std::string_view text : args.list(most)) {
    if (text.size() > kMostNameBytes) {
      args.reject_value(fmt::format("`{}` is longer than {} bytes", excerpt(text), kMostNameBytes));
      break;
    }
    texts.emplace_back(text);
  }
  return texts;
}

void read_index_option(ArgumentReader& args, Definition& definition) {
  for (const IndexFlag& flag : kIndexFlags) {
    if (!args.consume(flag.name)) continue;
    definition.*flag.member = true;
    return;
  }
  if (args.consume("ON")) {
    definition.key_type = kKeyTypes.read(args);
  } else if (args.consume("PREFIX")) {
    definition.prefixes = read_short_texts(args, kMostPrefixes);
  } else if (args.consume("STOPWORDS")) {
    definition.stop_words = read_short_texts(args, kMostStopWords);
  } else if (args.consume("NOSTOPWORDS")) {
    definition.stop_words.emplace();
  } else if (args.consume("WITHOFFSETS")) {
    definition.no_offsets = false;
  } else if (args.consume("LANGUAGE")) {
    definition.language = fold_case(args.name());
    if (!is_known_language(definition.language))
      args.reject(fmt::format("Invalid language `{}`", excerpt(definition.language)));
  } else if (args.consume("SCORE")) {
    definition.score = args.real(0, 1);
  } else if (args.consume("SCORE_FIELD")) {
    definition.score_field = args.name();
  } else if (args.consume("PAYLOAD_FIELD")) {
    definition.payload_field = args.name();
  } else if (args.consume("TEMPORARY") || args.consume("SKIPINITIALSCAN") || args.consume("FILTER") ||
             args.consume("LANGUAGE_FIELD")) {
    args.reject_unsupported();
  } else {
    args.reject_unknown();
  }
}

Result<Definition> read_fields(ArgumentReader& args, Definition definition) {
  if (args.at_end()) args.reject("Fields arguments are missing");
  while (!args.at_end()) {
    Field field = read_field(args, definition.key_type);
    if (definition.find(field.name)) args.reject("Duplicate field in schema - " + excerpt(field.name));
    if (definition.fields.size() == Definition::kMostFields)
      args.reject(fmt::format("Schema is limited to {} fields", Definition::kMostFields));
    definition.fields.push_back(std::move(field));
  }
  if (std::cmp_greater(std::ranges::count(definition.fields, FieldType::kText, &Field::type),
                       Definition::kMostTextFields))
    args.reject(fmt::format("Schema is limited to {} TEXT fields", Definition::kMostTextFields));
  if (args.failed()) return args.failure();
  return definition;
}

void append_list(std::string_view keyword, const std::vector<std::string>& texts, std::vector<std::string>& out) {
  out.emplace_back(keyword);
  out.push_back(std::to_string(texts.size()));
  out.insert(out.end(), texts.begin(), texts.end());
}

}  // namespace

Result<Definition> parse_definition(Args args) {
  ArgumentReader reader(args);
  Definition definition;
  definition.name = reader.name();
  while (!reader.failed() && !reader.consume("SCHEMA")) {
    if (reader.at_end()) return fail("No schema found");
    read_index_option(reader, definition);
  }
  if (definition.prefixes.empty()) definition.prefixes.emplace_back();
  return read_fields(reader, std::move(definition));
}

Result<Definition> with_fields(Definition definition, Args args) {
  ArgumentReader reader(args);
  return read_fields(reader, std::move(definition));
}

std::vector<std::string> arguments_of(const Definition& definition) {
  std::vector<std::string> out{definition.name, "ON", std::string(kKeyTypes[definition.key_type])};
  append_list("PREFIX", definition.prefixes, out);
  out.insert(out.end(), {"LANGUAGE", definition.language, "SCORE", real_text(definition.score)});
  if (!definition.score_field.empty()) out.insert(out.end(), {"SCORE_FIELD", definition.score_field});
  if (!definition.payload_field.empty()) out.insert(out.end(), {"PAYLOAD_FIELD", definition.payload_field});
  for (const IndexFlag& flag : kIndexFlags) {
    if (definition.*flag.member) out.emplace_back(flag.name);
  }
  if (definition.stop_words) append_list("STOPWORDS", *definition.stop_words, out);
  out.emplace_back("SCHEMA");
  for (const Field& field : definition.fields) append_arguments(field, out);
  return out;
}

}  // namespace guccho::search
