// Packs finished rows as pairs of a name and a value, and writes them in RESP2 or RESP3.
#include "node/search/aggregate/result_rows.h"

#include <algorithm>

namespace guccho::search::aggregate {
namespace {

constexpr size_t kResultChunkBytes = size_t{60} << 10;

void write_value(resp::ReplyWriter& reply, const Value& value) {
  if (!value.exists()) return reply.null();
  if (value.is_text()) return reply.bulk(value.text());
  if (value.is_number()) return reply.bulk(value.to_text());
  reply.array(value.elements().size());
  for (const Value& element : value.elements()) write_value(reply, element);
}

}  // namespace

ResultRows::ResultRows(const Plan& plan) : plan_(&plan) {
  for (const Property& property : plan.properties) sorted_names_.push_back(property.name);
  std::ranges::sort(sorted_names_);
}

void ResultRows::add(const Row& row, Work& work) {
  const std::string packed = pack(row);
  work.charge_bytes(packed.size());
  if (chunks_.empty() || chunks_.back().size() >= kResultChunkBytes) bytes_ += chunks_.emplace_back().capacity();
  std::string& chunk = chunks_.back();
  bytes_ -= chunk.capacity();
  WireWriter(chunk).text(packed);
  bytes_ += chunk.capacity();
  ++size_;
}

std::string ResultRows::pack(const Row& row) const {
  std::string packed;
  WireWriter out(packed);
  for (const Property& property : plan_->properties) {
    if (row.values[property.shown].is_missing()) continue;
    out.text(property.name);
    row.values[property.shown].save(out);
  }
  if (!plan_->whole) return packed;
  for (auto rest = row.values[*plan_->whole].elements(); rest.size() >= 2; rest = rest.subspan(2)) {
    const std::string_view name = rest[0].text();
    if (std::ranges::binary_search(sorted_names_, name)) continue;
    out.text(name);
    rest[1].save(out);
  }
  return packed;
}

size_t ResultRows::packed_bytes(size_t most_rows) const {
  if (most_rows >= size_) return bytes_;
  size_t bytes = 0;
  WireReader in = unread_;
  for (auto next = chunks_.begin() + (in.at_end() ? 0 : 1); most_rows != 0; --most_rows) {
    if (in.at_end()) in = WireReader(*next++);
    bytes += in.text().size();
  }
  return bytes;
}

void ResultRows::write(resp::ReplyWriter& reply, uint64_t total, size_t most_rows) {
  const size_t count = std::min(size_, most_rows);
  if (!reply.resp3()) {
    reply.array(1 + count);
    reply.integer(static_cast<int64_t>(total));
    for (size_t i = 0; i < count; ++i) write_next_row(reply);
    return;
  }
  reply.map(5);
  reply.simple("attributes");
  reply.array(0);
  reply.simple("total_results");
  reply.integer(static_cast<int64_t>(total));
  reply.simple("format");
  reply.simple("STRING");
  reply.simple("results");
  reply.array(count);
  for (size_t i = 0; i < count; ++i) {
    reply.map(2);
    reply.simple("extra_attributes");
    write_next_row(reply);
    reply.simple("values");
    reply.array(0);
  }
  reply.simple("warning");
  reply.array(0);
}

void ResultRows::write_next_row(resp::ReplyWriter& reply) {
  if (unread_.at_end()) unread_ = WireReader(chunks_.front());
  const size_t mark = reply.begin_deferred();
  size_t pairs = 0;
  for (WireReader in(unread_.text()); !in.at_end(); ++pairs) {
    reply.bulk(in.text());
    write_value(reply, Value::load(in).value_or(Value()));
  }
  reply.end_map(mark, pairs);
  --size_;
  if (!unread_.at_end()) return;
  bytes_ -= chunks_.front().capacity();
  chunks_.pop_front();
}

}  // namespace guccho::search::aggregate
