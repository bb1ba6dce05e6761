// HOTKEYS GET and TOP: the joined lists of all nodes. The field missing-nodes names those whose keys are not in them.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "node/commands/server/hot_keys.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {
namespace {

// The values that the nodes have given for one field.
struct FieldOfNodes {
  std::string_view name;
  std::vector<std::string_view> values;
};

void collect_fields(std::vector<FieldOfNodes>& fields, std::string_view map) {
  for (resp::Elements parts(map); parts.left() >= 2;) {
    const std::string_view name = resp::text_of(parts.next());
    const auto known = std::ranges::find(fields, name, &FieldOfNodes::name);
    (known != fields.end() ? *known : fields.emplace_back(name)).values.push_back(parts.next());
  }
}

int64_t joined_number(const FieldOfNodes& field) {
  const bool is_total = field.name.contains("commands") || field.name.starts_with("total-");
  int64_t joined = 0;
  for (const std::string_view value : field.values)
    joined = is_total ? joined + resp::integer_of(value) : std::max(joined, resp::integer_of(value));
  return joined;
}

SlotSet joined_slots(const FieldOfNodes& field) {
  SlotSet slots;
  for (const std::string_view value : field.values) {
    for (resp::Elements ranges(value); ranges.left() != 0;) {
      resp::Elements ends(ranges.next());
      const auto first = static_cast<size_t>(resp::integer_of(ends.next()));
      const size_t last = std::max(first, static_cast<size_t>(resp::integer_of(ends.next())));
      for (size_t slot = first; slot <= last && slot < kSlotCount; ++slot)
        slots.insert(Slot(static_cast<uint16_t>(slot)));
    }
  }
  return slots;
}

hotkeys::Ranking joined_keys(const FieldOfNodes& field, hotkeys::Measure measure, bool has_rows) {
  hotkeys::Ranking keys;
  for (const std::string_view value : field.values) {
    for (resp::Elements list(value); list.left() != 0;) {
      resp::Elements row(has_rows ? list.next() : "");
      resp::Elements& parts = has_rows ? row : list;
      keys.push_back({.name = std::string(resp::text_of(parts.next())),
                      .amount = static_cast<uint64_t>(resp::integer_of(parts.next()))});
      keys.back().database = static_cast<uint16_t>(resp::integer_of(row.next()));
    }
  }
  hotkeys::rank(keys, measure, SIZE_MAX);
  return keys;
}

void answer_joined(Job& job, std::span<const FieldOfNodes> fields, size_t count, std::span<const Call> calls) {
  const bool is_top = job.command().spec->fanout == commands::Fanout::kTopKeys;
  const std::string missed = missed_nodes(job, calls, true);
  resp::Buffer out;
  resp::ReplyWriter reply(out, job.client->resp);
  if (!is_top) reply.array(1);
  reply.map(fields.size() + (missed.empty() ? 0 : 1));
  for (const FieldOfNodes& field : fields) {
    reply.bulk(field.name);
    const auto* const measure = std::ranges::find(hotkeys::kMeasures, field.name, hotkeys::field_of);
    if (measure != hotkeys::kMeasures.end()) {
      commands::write_ranking(reply, joined_keys(field, *measure, is_top), count, *job.command().spec,
                              job.client->user.get());
    } else if (field.values.front().starts_with('*')) {
      commands::write_selected_slots(reply, joined_slots(field));
    } else {
      reply.integer(joined_number(field));
    }
  }
  if (!missed.empty()) {
    reply.bulk("missing-nodes");
    reply.bulk(missed);
  }
  job.answer(out.view());
}

}  // namespace

Steps hot_key_session(Job& job) {
  std::vector<Call> calls = for_all_nodes(job, job.command().request);
  co_await job.at_nodes(calls, kNodePatience);
  std::vector<FieldOfNodes> fields = {{.name = "count"}};
  for (const Call& call : calls) collect_fields(fields, resp::Elements(call.reply).next());
  if (fields.size() == 1) {
    if (std::ranges::none_of(calls, &Call::ok))
      co_return job.fail("ERR No node answers: " + missed_nodes(job, calls, false));
    co_return job.answer(job.client->resp == resp::Version::kResp2 ? "$-1\r\n" : "_\r\n");
  }
  for (Call& call : calls) {
    if (call.reply.starts_with('$')) call.reply = "-it has no session\r\n";
  }
  answer_joined(job, std::span(fields).subspan(1), static_cast<size_t>(joined_number(fields.front())), calls);
}

Steps top_keys(Job& job) {
  const Result<size_t> count = commands::count_of_top_keys(job.command().args);
  if (!count) co_return job.fail(count.error().text);
  const std::string request = encode({"HOTKEYS", "TOP", "COUNT", std::to_string(hotkeys::kMostListed)});
  std::vector<Call> calls = for_all_nodes(job, request);
  co_await job.at_nodes(calls, kNodePatience);
  std::vector<FieldOfNodes> fields;
  fields.reserve(hotkeys::kMeasures.size());
  for (const hotkeys::Measure measure : hotkeys::kMeasures) fields.push_back({.name = hotkeys::field_of(measure)});
  for (const Call& call : calls) collect_fields(fields, call.reply);
  answer_joined(job, fields, *count, calls);
}

}  // namespace guccho::runtime::procedures
