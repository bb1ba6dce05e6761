// Replies to FT.INFO in the shapes of Redis and Valkey.
#include "operator/transfer/import/index_info.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <sstream>

namespace guccho::transfer {
namespace {

// Brackets are arrays, and "" is the empty text.
std::string array_in(std::istringstream& words) {
  std::string elements;
  size_t count = 0;
  for (std::string word; words >> word && word != "]"; ++count) {
    if (word == R"("")") word.clear();
    elements += word == "[" ? array_in(words) : fmt::format("${}\r\n{}\r\n", word.size(), word);
  }
  return fmt::format("*{}\r\n{}", count, elements);
}

std::string created_by(const std::string& reply) {
  std::istringstream words(reply);
  const Result<search::Definition> definition = definition_in_info("i", array_in(words));
  return definition ? fmt::format("{}", fmt::join(search::arguments_of(*definition), " ")) : definition.error().text;
}

TEST(IndexInfo, ValkeyGivesFlagsAValueAndNestsVectors) {
  EXPECT_EQ(
      created_by(R"(index_name i index_definition [ key_type JSON prefixes [ a: b: ] default_score 1 score_field "" ]
      attributes [ [ identifier $.g attribute g user_indexed_memory 0 type TAG SEPARATOR , CASESENSITIVE 0 size 1 SORTABLE 1 ]
      [ identifier $.t attribute t type TEXT WITH_SUFFIX_TRIE 0 NO_STEM 1 WEIGHT 1 ]
      [ identifier $.v attribute v type VECTOR index [ capacity 9 dimensions 4 distance_metric IP size 0 data_type FLOAT32
        algorithm [ name HNSW m 8 ef_construction 50 ef_runtime 20 ] ] ] ] num_docs 0 stop_words [ ] language english)"),
      "i ON JSON PREFIX 2 a: b: LANGUAGE english SCORE 1 STOPWORDS 0 SCHEMA $.g AS g TAG SEPARATOR , SORTABLE "
      "$.t AS t TEXT WEIGHT 1 NOSTEM $.v AS v VECTOR HNSW 14 TYPE FLOAT32 DIM 4 DISTANCE_METRIC IP M 8 "
      "EF_CONSTRUCTION 50 EF_RUNTIME 20 EPSILON 0.01");
}

TEST(IndexInfo, AnIndexIsReadWholeOrNotAtAll) {
  const auto with = [](std::string_view options, std::string_view field, std::string_view more = "") {
    return created_by(
        fmt::format("index_definition [ key_type HASH {} ] attributes [ [ identifier f attribute f {} ] ] {}", options,
                    field, more));
  };
  EXPECT_EQ(with("indexes_all false", "type NUMERIC SORTABLE UNF"),
            "i ON HASH PREFIX 1  LANGUAGE english SCORE 1 SCHEMA f AS f NUMERIC SORTABLE UNF");
  EXPECT_EQ(with("filter @a>1", "type TAG"), "FILTER is not supported");
  EXPECT_EQ(with("novelty 1", "type TAG"), "Unknown option `novelty`");
  EXPECT_EQ(with("", "type GEOSHAPE coord_system FLAT"), "GEOSHAPE is not supported");
  EXPECT_EQ(with("", "type TEXT", "punctuation ,."), "PUNCTUATION is not supported");
  EXPECT_TRUE(with("", "type TAG NOVELTY").contains("NOVELTY"));
  EXPECT_FALSE(with("", "type VECTOR").starts_with("i ON"));
  EXPECT_EQ(created_by("index_name i fields [ ]"), "FT.INFO does not show its schema");
}

}  // namespace
}  // namespace guccho::transfer
