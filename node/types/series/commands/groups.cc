// The members of a group count in the order of their keys, so a sum does not depend on where they lie.
#include "node/types/series/commands/groups.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstring>
#include <map>

#include "node/types/series/commands/replies.h"

namespace guccho::series {
namespace {

struct Group {
  std::vector<std::string_view> keys;
  std::vector<std::string_view> samples;  // the bytes of each member's
};

void reply_reduced(resp::ReplyWriter& reply, const ManyQuery& query, const Group& group) {
  std::vector<Sample> samples;
  samples.reserve(std::ranges::fold_left(group.samples, size_t{0},
                                         [](size_t sum, std::string_view bytes) { return sum + bytes.size(); }) /
                  sizeof(Sample));
  for (std::string_view bytes : group.samples) {
    for (; bytes.size() >= sizeof(Sample); bytes.remove_prefix(sizeof(Sample)))
      std::memcpy(&samples.emplace_back(), bytes.data(), sizeof(Sample));
  }
  const Time sign = query.range.is_reverse ? -1 : 1;
  std::ranges::stable_sort(samples, {}, [sign](const Sample& sample) { return sign * sample.time; });
  const size_t mark = reply.begin_deferred();
  size_t rows = 0;
  for (auto first = samples.begin(); first != samples.end() && rows < query.range.most_rows; ++rows) {
    const auto end =
        std::find_if(first, samples.end(), [first](const Sample& each) { return each.time != first->time; });
    Accumulator state{.kind = query.grouping->reducer};
    state.add({first, end});
    const double value = state.kind == Aggregation::kSum && state.count == 0 ? kNan : state.result();
    reply_row(reply, first->time, {&value, 1});
    first = end;
  }
  reply.end_array(mark, rows);
}

// RESP3 has the reducer and the members in maps of their own.
void reply_group_labels(resp::ReplyWriter& reply, const ManyQuery& query, std::string_view value, const Group& group) {
  const std::string sources = reply.resp3() ? "" : fmt::format("{}", fmt::join(group.keys, ","));
  const std::array<std::pair<std::string_view, std::string_view>, 3> all = {
      {{query.grouping->label, value},
       {"__reducer__", aggregation_name(query.grouping->reducer)},
       {"__source__", sources}}};
  const std::span labels = std::span(all).first(reply.resp3() ? 1 : all.size());
  begin_labels(reply, query.shows_all_labels ? labels.size() : query.selected_labels.size());
  if (query.shows_all_labels) {
    for (const auto& [name, text] : labels) reply_label(reply, name, text);
  }
  for (const std::string_view name : query.selected_labels) {
    const auto found = std::ranges::find_if(labels, [name](const auto& label) { return label.first == name; });
    reply_label(reply, name, found != labels.end() ? std::optional(found->second) : std::nullopt);
  }
  if (!reply.resp3()) return;
  reply.map(1);
  reply.bulk("reducers");
  reply.array(1);
  reply.bulk(aggregation_name(query.grouping->reducer));
  reply.map(1);
  reply.bulk("sources");
  reply.array(group.keys.size());
  for (const std::string_view key : group.keys) reply.bulk(key);
}

}  // namespace

void reply_groups(resp::ReplyWriter& reply, const ManyQuery& query, std::span<const commands::GatheredRow> rows) {
  std::map<std::string_view, Group> groups;
  for (const commands::GatheredRow& row : rows) {
    Texts texts(row.data);
    Group& group = groups[texts.next()];
    group.keys.push_back(row.key);
    group.samples.push_back(texts.rest());
  }
  reply.resp3() ? reply.map(groups.size()) : reply.array(groups.size());
  for (const auto& [value, group] : groups) {
    if (!reply.resp3()) reply.array(3);
    reply.bulk(fmt::format("{}={}", query.grouping->label, value));
    if (reply.resp3()) reply.array(4);
    reply_group_labels(reply, query, value, group);
    reply_reduced(reply, query, group);
  }
}

}  // namespace guccho::series
