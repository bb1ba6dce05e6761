// The text of a mark.
#include "node/persistence/mark.h"

#include <fmt/format.h>

#include <charconv>
#include <map>

#include "node/base/words.h"
#include "node/timelines/history_text.h"

namespace guccho::persistence {

std::string print_mark(const Mark& mark) {
  return fmt::format("node={} generation={} era={} repl-id={} offset={} complete={:d}{}{}{}", mark.origin.node.view(),
                     mark.origin.generation, mark.era, mark.replication_id, mark.offset, mark.complete,
                     mark.kernel != 0 ? fmt::format(" kernel={}", mark.kernel) : "", mark.in_aof ? " in-aof=1" : "",
                     mark.lineage.is_known() ? " history=" + timelines::print_history(mark.lineage) : "");
}

std::optional<Mark> parse_mark(std::string_view text) {
  std::map<std::string, std::string> values;
  for (const std::string& word : split_line(text).value_or(std::vector<std::string>())) {
    const size_t equals = word.find('=');
    if (equals != std::string::npos) values[word.substr(0, equals)] = word.substr(equals + 1);
  }
  const auto node = NodeId::parse(values["node"]);
  const auto generation = parse_count(values["generation"]);
  const auto era = parse_count(values["era"]);
  const auto offset = parse_count(values["offset"]);
  if (!node || !generation || !era || !offset || !NodeId::parse(values["repl-id"])) return std::nullopt;
  return Mark{.origin = {*node, static_cast<uint64_t>(*generation)},
              .era = static_cast<uint64_t>(*era),
              .replication_id = values["repl-id"],
              .offset = *offset,
              .complete = values["complete"] == "1",
              .kernel = static_cast<uint64_t>(parse_count(values["kernel"]).value_or(0)),
              .in_aof = values["in-aof"] == "1",
              .lineage = timelines::parse_history(values["history"])};
}

std::optional<int64_t> parse_count(std::string_view text) {
  int64_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error != std::errc() || end != text.data() + text.size() || count < 0 || count > INT64_MAX / 2)
    return std::nullopt;
  return count;
}

}  // namespace guccho::persistence
