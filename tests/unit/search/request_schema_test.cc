// Definitions from their arguments and back, and FT.INFO.
#include <gmock/gmock.h>

#include "node/search/schema/info.h"
#include "node/search/schema/limits.h"
#include "tests/unit/search/request_support.h"

namespace guccho::search::request_schema_test {

using namespace request_support;
using testing::HasSubstr;

std::string canonical(const Result<Definition>& definition) {
  if (!definition) return definition.error().text;
  const std::vector<std::string> arguments = arguments_of(*definition);
  EXPECT_EQ(arguments_of(parse_definition(Line(arguments).args()).value()), arguments);
  std::string line;
  for (const std::string& argument : arguments) line += argument + " ";
  return line;
}

void check(std::initializer_list<Case> cases) {
  for (const auto& [input, expected] : cases)
    EXPECT_THAT(canonical(parse_definition(Line(input).args())), HasSubstr(expected)) << input;
}

std::string many_fields(size_t count, const std::string& type) {
  std::string line = "i SCHEMA";
  for (size_t i = 0; i < count; ++i) line += " f" + std::to_string(i) + " " + type;
  return line;
}

TEST(SearchSchema, CanonicalArgumentsKeepEveryOption) {
  check({
      {"i schema t text", "i ON HASH PREFIX 1  LANGUAGE english SCORE 1 SCHEMA t AS t TEXT WEIGHT 1 "},
      {"i stopwords 0 nohl nofreqs score .5 language German prefix 2 a b payload_field p score_field s schema n geo",
       "PREFIX 2 a b LANGUAGE german SCORE 0.5 SCORE_FIELD s PAYLOAD_FIELD p NOFREQS NOHL STOPWORDS 0 SCHEMA n AS n "
       "GEO"},
      {"i schema t tag sortable casesensitive", "TAG SEPARATOR , CASESENSITIVE SORTABLE"},
      {"i on json schema $.t as t tag indexempty", "$.t AS t TAG SEPARATOR  INDEXEMPTY"},
      {"i schema v vector flat 8 dim 3 type int8 initial_cap 5 distance_metric ip indexmissing",
       "VECTOR FLAT 6 TYPE INT8 DIM 3 DISTANCE_METRIC IP INDEXMISSING"},
      {"i schema v vector hnsw 14 m 4 epsilon 2 ef_runtime 7 ef_construction 9 dim 3 type float64 distance_metric l2",
       "M 4 EF_CONSTRUCTION 9 EF_RUNTIME 7 EPSILON 2"},
  });
}

TEST(SearchSchema, FieldsMayBeNamedLikeKeywords) {
  check({
      {"i schema t text weight numeric", "TEXT WEIGHT 1 weight AS weight NUMERIC"},
      {"i schema t text sortable text text", "SORTABLE text AS text TEXT"},
      {"i schema t text sortable as as tag tag", "SORTABLE as AS tag TAG"},
  });
  const Definition first = parse_definition(Line("i schema t text").args()).value();
  EXPECT_THAT(canonical(with_fields(first, Line("sortable tag").args())), HasSubstr("1 sortable AS sortable TAG"));
  EXPECT_EQ(canonical(with_fields(first, Line("t tag").args())), "Duplicate field in schema - t");
}

TEST(SearchSchema, RefusesWrongArguments) {
  check({
      {"i", "No schema found"},
      {"i schema", "Fields arguments are missing"},
      {"i nohl what schema t text", "Unknown argument `what` at position 2"},
      {"i on set", "ON: `set` is none of HASH JSON"},
      {"i prefix 3 a", "PREFIX: Expected 3 arguments, but 1 provided"},
      {"i score nan", "SCORE: `nan` is not a number from 0 to 1"},
      {"i language elvish", "Invalid language `elvish`"},
      {"i schema t blob", "Invalid field type for field `t` at position 3"},
      {"i schema t tag separator ab", "single character"},
      {"i schema v vector flat 2 dim 3", "Missing mandatory parameter"},
      {"i schema v vector flat 1 dim 3", "Expected pairs"},
      {"i schema v vector flat 2 m 3", "Unknown argument `m`"},
      {"i temporary 5", "TEMPORARY is not supported"},
      {"i skipinitialscan", "SKIPINITIALSCAN is not supported"},
      {"i filter x", "FILTER is not supported"},
      {"i language_field x", "LANGUAGE_FIELD is not supported"},
      {"i schema t text phonetic dm:en", "PHONETIC is not supported"},
      {"i schema g geoshape", "GEOSHAPE is not supported"},
      {"i schema v vector svs-vamana 0", "SVS-VAMANA is not supported"},
  });
}

TEST(SearchSchema, HasLimits) {
  check({
      {many_fields(Definition::kMostTextFields, "text"), "f127 AS"},
      {many_fields(Definition::kMostTextFields + 1, "text"), "limited to 128 TEXT fields"},
      {many_fields(Definition::kMostFields + 1, "tag"), "limited to 1024 fields"},
      {repeated("i", kMostNameBytes + 1), "must have 1 to 1024 bytes"},
      {"i prefix 1 " + repeated("p", kMostNameBytes + 1), "ppp...` is longer"},
      {"i schema v vector flat 2 dim 32769", "from 1 to 32768"},
      {"i schema v vector hnsw 2 m 513", "from 2 to 512"},
  });
}

std::string info(resp::Version version) {
  const Line line("i prefix 1 p stopwords 1 x schema t text nostem v vector hnsw 6 dim 3 type int8 distance_metric l2");
  resp::Buffer out;
  resp::ReplyWriter reply(out, version);
  write_info(reply, parse_definition(line.args()).value(),
             {.documents = 4, .failures = 2, .vector_backlog = 7, .last_error = "bad", .last_error_key = "k"});
  return flat(out.view());
}

TEST(SearchSchema, InfoHasTheShapeOfEachProtocol) {
  EXPECT_THAT(
      info(resp::Version::kResp2),
      testing::StartsWith(
          "*54 index_name i index_options *0 index_definition *6 key_type HASH prefixes *1 p default_score 1 "
          "attributes *2 *9 identifier t attribute t type TEXT WEIGHT 1 NOSTEM *18 identifier v attribute v type "
          "VECTOR algorithm HNSW data_type INT8 dim :3 distance_metric L2 M :16 ef_construction :200 num_docs :4 "));
  const std::string maps = info(resp::Version::kResp3);
  EXPECT_THAT(maps, HasSubstr("%5 identifier t attribute t type TEXT WEIGHT ,1 flags *1 NOSTEM %10"));
  EXPECT_THAT(maps, testing::EndsWith("stopwords_list *1 x Index Errors %3 indexing failures :2 last indexing error "
                                      "bad last indexing error key k vector_backlog :7"));
}

}  // namespace guccho::search::request_schema_test
