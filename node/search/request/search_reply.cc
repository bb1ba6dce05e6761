// The reply to FT.SEARCH. RESP3 has a map for each hit, and RESP2 has the same values in one flat array.
#include "node/search/request/search_reply.h"

#include <fmt/core.h>

#include <algorithm>

namespace guccho::search {
namespace {

size_t values_per_hit(const SearchPlan& plan) {
  const bool optional[] = {plan.with_scores, plan.with_payloads, plan.with_sort_keys, plan.with_content};
  return 1 + static_cast<size_t>(std::ranges::count(optional, true));
}

// The caller writes the value.
resp::ReplyWriter& labelled(resp::ReplyWriter& reply, std::string_view name) {
  if (reply.resp3()) reply.simple(name);
  return reply;
}

void write_payload(resp::ReplyWriter& reply, std::optional<std::string_view> payload) {
  if (!payload) return reply.null();
  reply.bulk(*payload);
}

void write_sort_key(resp::ReplyWriter& reply, const HitSortKey& key) {
  if (key.kind == HitSortKey::Kind::kMissing) return reply.null();
  reply.bulk(key.kind == HitSortKey::Kind::kNumber ? fmt::format("#{:.17g}", key.number)
                                                   : fmt::format("${}", key.text));
}

void write_pairs(resp::ReplyWriter& reply, const HitContent& content) {
  reply.map(content.pair_count);
  for (WireReader in(content.pairs); !in.at_end();) reply.bulk(in.text());
}

void write_hit_values(resp::ReplyWriter& reply, const SearchPlan& plan, const PageEntry& entry) {
  labelled(reply, "id").bulk(entry.hit->key);
  if (plan.with_scores) labelled(reply, "score").real(entry.hit->score);
  if (plan.with_payloads) write_payload(labelled(reply, "payload"), entry.content.payload);
  if (plan.with_sort_keys) write_sort_key(labelled(reply, "sortkey"), plan.sort ? entry.hit->sort : HitSortKey());
  if (plan.with_content) write_pairs(labelled(reply, "extra_attributes"), entry.content);
}

}  // namespace

void write_search_reply(resp::ReplyWriter& reply, const SearchPlan& plan, uint64_t total,
                        std::span<const PageEntry> page) {
  if (!reply.resp3()) {
    reply.array(1 + page.size() * values_per_hit(plan));
    reply.integer(static_cast<int64_t>(total));
    for (const PageEntry& entry : page) write_hit_values(reply, plan, entry);
    return;
  }
  reply.map(5);
  labelled(reply, "attributes").array(0);
  labelled(reply, "total_results").integer(static_cast<int64_t>(total));
  labelled(reply, "format").simple("STRING");
  labelled(reply, "results").array(page.size());
  for (const PageEntry& entry : page) {
    reply.map(values_per_hit(plan) + 1);
    write_hit_values(reply, plan, entry);
    labelled(reply, "values").array(0);
  }
  labelled(reply, "warning").array(0);
}

}  // namespace guccho::search
