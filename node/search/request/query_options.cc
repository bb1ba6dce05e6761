// The options that FT.SEARCH and FT.AGGREGATE share.
#include "node/search/request/query_options.h"

#include <fmt/core.h>

#include "node/search/schema/keywords.h"
#include "node/search/text/fold.h"
#include "node/search/text/stemmer.h"

namespace guccho::search {
namespace {

constexpr int kNewestDialect = 4;
constexpr size_t kMostParameters = kMostQueryTerms;
constexpr size_t kMostInKeys = 100'000;
constexpr Keywords<Scorer, 7> kScorers{{"BM25STD", "BM25", "TFIDF", "TFIDF.DOCNORM", "DISMAX", "DOCSCORE", "HAMMING"}};

}  // namespace

bool QueryOptions::read(ArgumentReader& args) {
  if (args.consume("PARAMS")) {
    read_parameters(args);
  } else if (args.consume("DIALECT")) {
    parser_.dialect = static_cast<int>(args.integer(1, kNewestDialect));
  } else if (args.consume("TIMEOUT")) {
    timeout_ = Millis(args.integer(0, INT32_MAX));
  } else if (args.consume("INKEYS")) {
    const Args keys = args.list(kMostInKeys);
    settings_.in_keys.emplace(keys.begin(), keys.end());
  } else if (args.consume("EXPANDER") || args.consume("PAYLOAD") || args.consume("EXPLAINSCORE")) {
    args.reject_unsupported();
  } else if (args.consume("ALLSHARDS") || args.consume("SOMESHARDS") || args.consume("CONSISTENT") ||
             args.consume("INCONSISTENT")) {
    // These are Valkey's. An answer here always comes from all shards.
  } else {
    return read_text_option(args);
  }
  return true;
}

bool QueryOptions::read_text_option(ArgumentReader& args) {
  if (args.consume("VERBATIM")) {
    settings_.verbatim = true;
  } else if (args.consume("NOSTOPWORDS")) {
    parser_.keep_stop_words = true;
  } else if (args.consume("INORDER")) {
    settings_.in_order = true;
  } else if (args.consume("SLOP")) {
    const int64_t slop = args.integer(-1, INT32_MAX);
    settings_.slop = slop < 0 ? std::nullopt : std::optional(static_cast<uint32_t>(slop));
  } else if (args.consume("INFIELDS")) {
    in_fields_ = args.list(Definition::kMostFields);
  } else if (args.consume("SCORER")) {
    settings_.scorer = kScorers.read(args);
  } else if (args.consume("LANGUAGE")) {
    settings_.language = fold_case(args.name());
    if (!is_known_language(settings_.language))
      args.reject(fmt::format("No such language `{}`", excerpt(settings_.language)));
  } else {
    return false;
  }
  return true;
}

void QueryOptions::read_parameters(ArgumentReader& args) {
  const Args pairs = args.list(2 * (kMostParameters - parser_.parameters.size()));
  if (pairs.size() % 2 != 0) args.reject("Parameters must be specified in PARAM VALUE pairs");
  for (size_t i = 0; i < pairs.size() && !args.failed(); i += 2) {
    if (!parser_.parameters.emplace(pairs[i], pairs[i + 1]).second)
      args.reject(fmt::format("Duplicate parameter `{}`", excerpt(pairs[i])));
  }
}

Result<Query> QueryOptions::make_query(const Definition& definition, std::string_view text) const {
  ParserOptions options = parser_;
  if (!in_fields_.empty()) options.fields.reset();
  for (const std::string_view name : in_fields_) {
    if (const std::optional<size_t> field = definition.find(name)) options.fields.set(*field);
  }
  if (options.fields.none()) return fail(fmt::format("Unknown field `{}` in INFIELDS", excerpt(in_fields_.front())));
  Result<Query> parsed = parse_query(definition, text, options);
  if (!parsed) return parsed;
  Query query = settings_;
  query.root = std::move(parsed->root);
  query.knn = std::move(parsed->knn);
  query.distance_names = std::move(parsed->distance_names);
  return query;
}

std::optional<std::string_view> QueryOptions::parameter(std::string_view name) const {
  const auto found = parser_.parameters.find(name);
  return found == parser_.parameters.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace guccho::search
