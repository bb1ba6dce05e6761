// The forms of answers between nodes.
#include "node/indexer/answers.h"

#include <fmt/core.h>

#include "node/resp/reply_reader.h"
#include "node/search/schema/wire.h"

namespace guccho::indexer {
namespace {

using search::IndexFigures;

constexpr std::array kSummedFigures = {&IndexFigures::documents, &IndexFigures::terms,
                                       &IndexFigures::records,   &IndexFigures::bytes,
                                       &IndexFigures::failures,  &IndexFigures::vector_backlog};

void append_bulk(std::string& out, std::string_view bytes) {
  out.append(fmt::format("${}\r\n", bytes.size())).append(bytes).append("\r\n");
}

}  // namespace

std::string encode_answer(const SlotSet& slots, std::span<const std::string> partials, std::optional<Micros> age) {
  constexpr size_t kMostFraming = 32;
  size_t bytes = SlotSet::kBytes + 2 * kMostFraming;
  for (const std::string& partial : partials) bytes += partial.size() + kMostFraming;
  std::string out = fmt::format("*{}\r\n", partials.size() + (age ? 2 : 1));
  out.reserve(bytes);
  std::array<uint8_t, SlotSet::kBytes> bitmap{};
  slots.to_bytes(bitmap);
  append_bulk(out, {reinterpret_cast<const char*>(bitmap.data()), bitmap.size()});
  for (const std::string& partial : partials) append_bulk(out, partial);
  if (age) out += fmt::format(":{}\r\n", age->count());
  return out;
}

std::optional<JoinedAnswers> join_answers(std::span<const std::string_view> answers) {
  using Bitmap = std::span<const uint8_t, SlotSet::kBytes>;
  SlotSet covered;
  JoinedAnswers joined;
  for (const std::string_view answer : answers) {
    resp::Elements parts(answer);
    const std::string_view bitmap = resp::text_of(parts.next());
    if (bitmap.size() != SlotSet::kBytes) return std::nullopt;
    const SlotSet slots = SlotSet::from_bytes(Bitmap(reinterpret_cast<const uint8_t*>(bitmap.data()), bitmap.size()));
    if (covered.intersects(slots)) return std::nullopt;
    covered |= slots;
    while (parts.left() != 0) {
      if (const std::string_view part = parts.next(); part.starts_with(':')) {
        joined.least_age = std::min(joined.least_age.value_or(Micros::max()), Micros(resp::integer_of(part)));
      } else {
        joined.partials.emplace_back(resp::text_of(part));
      }
    }
  }
  if (covered.size() != kSlotCount) return std::nullopt;
  return joined;
}

std::string encode_figures(const IndexFigures& figures) {
  std::string bytes;
  search::WireWriter out(bytes);
  for (const auto figure : kSummedFigures) out.integer(figures.*figure);
  out.integer(figures.queries);
  out.integer(figures.indexing ? 1 : 0);
  out.real(figures.percent_indexed);
  out.text(figures.last_error);
  out.text(figures.last_error_key);
  return bytes;
}

IndexFigures join_figures(std::span<const std::string> partials) {
  IndexFigures all;
  for (const std::string& partial : partials) {
    search::WireReader in(partial);
    for (const auto figure : kSummedFigures) all.*figure += in.integer();
    all.queries = std::max(all.queries, in.integer());  // each worker sees each query
    all.indexing |= in.integer() != 0;
    all.percent_indexed = std::min(all.percent_indexed, in.real());
    if (const std::string_view error = in.text(); !error.empty()) {
      all.last_error = error;
      all.last_error_key = in.text();
    }
  }
  return all;
}

Result<std::set<std::string_view>> join_tags(std::span<const std::string> partials) {
  std::set<std::string_view> tags;
  for (const std::string& partial : partials) {
    for (search::WireReader in(partial); !in.at_end();) tags.insert(in.text());
    if (tags.size() > kMostTagValues) return fail(std::string(kTooManyTagValues));
  }
  return tags;
}

}  // namespace guccho::indexer
