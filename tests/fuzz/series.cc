// Time series. Each accepted value must be usable, and must survive a DUMP unchanged.
#include "node/types/series/codec.h"
#include "node/types/series/compaction.h"
#include "node/types/series/editor.h"
#include "node/types/series/range.h"
#include "tests/fuzz/scratch_key.h"
#include "tests/fuzz/target.h"

namespace guccho::fuzz {

bool series_value(std::string_view input) {
  const ScratchKey scratch;
  if (!scratch.load_fields(series::kModuleType, input)) return false;
  const series::Series& value = series::series_of(scratch.entry());
  size_t rows = 0;
  series::read_range(value, std::nullopt, {}, [&rows](auto...) { return ++rows != 0; });
  require(rows == value.count_visible());
  series::Editor editor(ScratchKey::keyspace(), scratch.key, scratch.entry());
  const series::Sample last = value.samples().empty() ? series::Sample{0, 1} : value.samples().last();
  editor.put({last.time / 2, 2.5});
  editor.erase(last.time, last.time);
  for (series::Rule& rule : editor.edit_rules()) {
    series::feed_rule(rule, {series::kLatestTime, 1});
    series::correct_rule(rule, value, last.time / 2, last.time);
  }
  scratch.require_same_after_dump();
  return true;
}

std::vector<std::string> series_value_seeds() {
  std::vector<std::string> seeds;
  for (const bool is_compressed : {false, true}) {
    series::Head head{.settings = {.retention = 900, .is_compressed = is_compressed},
                      .labels = {{"room", "hall"}},
                      .source = "raw",
                      .rules = {}};
    for (const std::string_view name : kAggregationNames)
      head.rules.push_back({std::string(name), {.grid = {100, 7}, .state = {.kind = *find_aggregation(name)}}});
    const ScratchKey scratch;
    series::Editor editor(ScratchKey::keyspace(), scratch.key,
                          *series::Editor::create(ScratchKey::keyspace(), scratch.key, head));
    for (series::Time step = 0; step < 40; ++step) {
      const series::Sample sample{step * step, step == 30 ? series::kNan : static_cast<double>(step) / 8};
      editor.put(sample);
      for (series::Rule& rule : editor.edit_rules()) series::feed_rule(rule, sample);
    }
    seeds.push_back(scratch.fields());
  }
  return seeds;
}

}  // namespace guccho::fuzz
