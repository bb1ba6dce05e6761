// Definitions and the three query commands. An input has one argument on each line, and the first names the command.
// A definition survives its canonical form, and the reply to a search does not depend on the number of workers.
#include <algorithm>

#include "node/search/index/index.h"
#include "node/search/index/matcher.h"
#include "node/search/index/statistics.h"
#include "node/search/request/request.h"
#include "tests/fuzz/target.h"

namespace guccho::fuzz {
namespace {

constexpr std::string_view kSearchSchema =
    "i SCHEMA t TEXT INDEXEMPTY c TAG SORTABLE INDEXMISSING n NUMERIC g GEO "
    "v VECTOR HNSW 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2";
constexpr std::string_view kSampleFields = "tcngv";
// The key, then the fields. A null pointer is a missing field.
constexpr const char* kSampleHashes[][6] = {
    {"0", "red cats run", "red,big", "1", "13.4,52.5", "AA"},
    {"1", "The cat is running, red", "Big", "-2.5", "13.5,52.5", "AB"},
    {"2", "", nullptr, "1", nullptr, "BA"},
    {"3", "caf\xc3\xa9 a\\-b \xff", "a b", nullptr, "0,0", nullptr},
};
constexpr size_t kSearchStepBudget = 500;

std::vector<std::string_view> search_arguments(std::string_view text, char separator) {
  std::vector<std::string_view> args;
  for (size_t start = 0; start <= text.size(); start += args.back().size() + 1)
    args.push_back(text.substr(start, text.find(separator, start) - start));
  return args;
}

class SampleReader final : public search::KeyReader {
 public:
  void open(std::string_view key) override { values_ = kSampleHashes[key.front() - '0'] + 1; }
  std::optional<search::LoadedValue> first(std::string_view name) override {
    const size_t field = kSampleFields.find(name);
    if (name.size() != 1 || field == std::string_view::npos || !values_[field]) return std::nullopt;
    return search::LoadedValue{.text = values_[field]};
  }
  std::optional<search::LoadedValue> all_matches(std::string_view name) override { return first(name); }
  std::vector<std::pair<std::string, std::string>> whole() override { return {{"t", values_[0]}}; }

 private:
  const char* const* values_ = nullptr;
};

using SampleIndexes = std::vector<std::unique_ptr<search::Index>>;

SampleIndexes sample_indexes(const search::DefinitionPtr& definition, size_t workers) {
  SampleIndexes indexes(workers);
  for (auto& index : indexes) index = std::make_unique<search::Index>(definition, std::pmr::new_delete_resource());
  for (size_t i = 0; i < std::size(kSampleHashes); ++i) {
    search::Document document{kSampleHashes[i][0], Slot(0)};
    document.fields.resize(kSampleFields.size());
    for (size_t field = 0; field < kSampleFields.size(); ++field) {
      const char* value = kSampleHashes[i][1 + field];
      if (value && kSampleFields[field] == 'n') {
        document.fields[field].numbers.push_back(std::stod(value));
      } else if (value) {
        document.fields[field].texts.emplace_back(value);
      }
    }
    require(indexes[i % workers]->put(document).has_value());
  }
  return indexes;
}

bool add_statistics(search::Index& index, const search::Query& query, search::Statistics& sum) {
  search::StatisticsScan scan(index, query);
  Result<search::Progress> progress = search::Progress::kMore;
  while (progress && *progress != search::Progress::kDone) progress = scan.step({}, kSearchStepBudget);
  return progress && sum.add(scan.result().encode());
}

std::optional<std::string> search_partial(search::Index& index, const search::Request& request,
                                          const search::Statistics& statistics) {
  SampleReader reader;
  const auto collector = request.collector(index, reader);
  search::Matcher matcher(index, request.query(), request.uses_scores() ? &statistics : nullptr);
  while (true) {
    const Result<search::Progress> progress = matcher.step({}, kSearchStepBudget, *collector);
    if (!progress || !collector->end_step()) return std::nullopt;
    if (*progress == search::Progress::kDone) return collector->take_partial();
  }
}

std::optional<std::string> merged_reply(const search::Request& request, std::vector<std::string> partials) {
  const auto merger = request.merger(std::move(partials));
  Result<bool> ready = false;
  while (ready && !*ready) ready = merger->step(kSearchStepBudget);
  if (!ready) return std::nullopt;
  resp::Buffer out;
  resp::ReplyWriter reply(out, resp::Version::kResp3);
  require(!merger->write(reply, SIZE_MAX));
  return std::string(out.view());
}

// It also merges partial results with one byte changed, which may fail but must not crash.
std::optional<std::string> search_reply(std::span<const search::RequestPtr> sides, const SampleIndexes& indexes,
                                        size_t damage) {
  const search::Request& request = *sides.front();
  search::Statistics statistics;
  for (const auto& index : indexes) {
    if (!add_statistics(*index, request.query(), statistics)) return std::nullopt;
  }
  std::vector<std::string> partials;
  for (const search::RequestPtr& side : sides) {
    for (const auto& index : indexes) {
      std::optional<std::string> partial = search_partial(*index, *side, statistics);
      if (!partial) return std::nullopt;
      partials.push_back(std::move(*partial));
    }
  }
  std::vector<std::string> damaged = partials;
  damaged[0][(damage >> 8) % damaged[0].size()] = static_cast<char>(damage);
  merged_reply(request, std::move(damaged));
  return merged_reply(request, std::move(partials));
}

bool search_definition(search::Args args) {
  const Result<search::Definition> definition = search::parse_definition(args);
  if (!definition) return false;
  const std::vector<std::string> canonical = search::arguments_of(*definition);
  const auto again = search::parse_definition(std::vector<std::string_view>(canonical.begin(), canonical.end()));
  require(again && search::arguments_of(*again) == canonical);
  return true;
}

}  // namespace

bool search_query(std::string_view input) {
  static const auto definition = std::make_shared<const search::Definition>(
      search::parse_definition(search_arguments(kSearchSchema, ' ')).value());
  static const SampleIndexes one = sample_indexes(definition, 1);
  static const SampleIndexes two = sample_indexes(definition, 2);
  const std::vector<std::string_view> lines = search_arguments(input, '\n');
  const search::Args args = search::Args(lines).subspan(1);
  if (input.starts_with('C')) return search_definition(args);
  const bool is_hybrid = input.starts_with('H');
  const auto request =
      is_hybrid ? search::parse_hybrid(*definition, args, search::HybridSide::kText)
                : (input.starts_with('A') ? search::parse_aggregate : search::parse_search)(definition, args, 2);
  if (!request) return false;
  std::vector<search::RequestPtr> sides{*request};
  if (is_hybrid) sides.push_back(search::parse_hybrid(*definition, args, search::HybridSide::kVector).value());
  const size_t damage = std::hash<std::string_view>()(input);
  const std::optional<std::string> reply = search_reply(sides, one, damage);
  const std::optional<std::string> divided = search_reply(sides, two, damage);
  require(!reply || !divided || reply == divided);
  return reply.has_value();
}

std::vector<std::string> search_query_seeds() {
  const auto lines = [](std::string words) {
    std::ranges::replace(words, ' ', '\n');
    return words;
  };
  return {
      lines("C " + std::string(kSearchSchema)),
      lines("C i ON JSON PREFIX 1 p STOPWORDS 1 x SCORE 0.5 NOHL SCHEMA $.a AS a TEXT WEIGHT 2 b TAG SEPARATOR ;"),
      "S\n(cat|ru*|*ing|%rad%|w'c?t*') -\"red cats\" ~@t:''" + lines(" WITHSCORES HIGHLIGHT SUMMARIZE LEN 2"),
      "S\n@t:(red cat)=>{$slop:1;$weight:2} | -@c:{big|a b|re*}" + lines(" DIALECT 1 SCORER TFIDF INKEYS 2 0 1"),
      "S\n@n:[(-3 $k] @g:[13 52 99 km]|ismissing(@c)|@n!=1" + lines(" PARAMS 2 k 2 SORTBY c DESC WITHSORTKEYS"),
      "S\n@n<2=>[KNN 2 @v $v EF_RUNTIME 5 AS d]" + lines(" PARAMS 2 v AA SORTBY t RETURN 4 d n AS m LIMIT 1 2"),
      "S\n@v:[VECTOR_RANGE 1 $v]=>{$yield_distance_as:d}|a\\-b" + lines(" PARAMS 2 v AB SORTBY d FILTER n 0 inf"),
      lines("H SEARCH red|cat VSIM @v $v KNN 2 K 3 FILTER @n<9 COMBINE LINEAR 2 WINDOW 2 LOAD 1 @t PARAMS 2 v AA"),
      "S\n“red” 猫の本* w'l’é?' %ｶﾞ€%" + lines(" HIGHLIGHT"),
      lines("A * LOAD 2 @t @n GROUPBY 1 @c REDUCE SUM 1 @n AS s REDUCE TOLIST 1 @t SORTBY 2 @s DESC MAX 3"),
      lines("A red ADDSCORES LOAD 2 t n APPLY upper(substr(@t,1,@n^2)) AS u FILTER @n>0||!exists(@u) LIMIT 0 2"),
  };
}

}  // namespace guccho::fuzz
