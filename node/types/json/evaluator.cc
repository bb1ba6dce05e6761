// Segments and selectors.
#include "node/types/json/evaluator.h"

namespace guccho::json {

void Evaluator::run(Query query, Value start, MatchSink& sink) {
  Search search(sink);
  visit(search, query, start);
}

bool Evaluator::visit(Search& search, Query query, Value value) {
  if (!budget_.spend(1)) return false;
  if (query.empty()) return search.sink.add(value, Location(search.location).first(search.depth));
  if (!value.is_container()) return true;
  const Query segment = query.first(query.front().segment_size);
  for (const Selector& selector : segment) {
    if (!budget_.spend(steps_to_look_up(value))) return false;
    if (!select(search, selector, query.subspan(segment.size()), value)) return false;
  }
  if (!segment.front().descends) return true;
  for (const Element element : value.children()) {
    if (!enter(search, query, element)) return false;
  }
  return true;
}

bool Evaluator::enter(Search& search, Query query, const Element& element) {
  search.location.at(search.depth++) = element.position;
  const bool goes_on = visit(search, query, element.value);
  --search.depth;
  return goes_on;
}

bool Evaluator::select(Search& search, const Selector& selector, Query rest, Value container) {
  const bool is_array = container.kind() == Kind::kArray;
  switch (selector.type) {
    case Selector::Type::kName: {
      if (is_array || !budget_.spend(steps_to_read(selector.name))) return is_array;
      const Element member = container.member(selector.name);
      return !member.value || enter(search, rest, member);
    }
    case Selector::Type::kIndex: {
      const int64_t index = *selector.start + (*selector.start < 0 ? container.count() : 0);
      if (!is_array || index < 0 || index >= container.count()) return true;
      return enter(search, rest, container.child(static_cast<uint32_t>(index)));
    }
    case Selector::Type::kSlice:
      return !is_array || selector.step == 0 || select_slice(search, selector, rest, container);
    case Selector::Type::kWildcard:
    case Selector::Type::kFilter:
      break;
  }
  for (const Element element : container.children()) {
    const bool is_selected = selector.filter == nullptr || holds(*selector.filter, element.value);
    if (is_selected ? !enter(search, rest, element) : budget_.failed()) return false;
  }
  return true;
}

bool Evaluator::select_slice(Search& search, const Selector& slice, Query rest, Value array) {
  const int64_t count = array.count();
  // Going backwards, the start is the last index that is taken, so both bounds lie one further.
  const int64_t shift = slice.step < 0 ? 1 : 0;
  const auto bound = [&](std::optional<int64_t> index, int64_t otherwise) {
    return static_cast<uint32_t>(index ? std::clamp(*index + (*index < 0 ? count : 0) + shift, {}, count) : otherwise);
  };
  const uint32_t begin = bound(slice.step > 0 ? slice.start : slice.end, 0);
  const uint32_t end = bound(slice.step > 0 ? slice.end : slice.start, count);
  if (begin >= end || !budget_.spend(end - begin)) return begin >= end;

  // Elements can be read only forwards.
  std::vector<Element> backwards;
  const int64_t first_taken = slice.step > 0 ? begin : end - 1;
  for (const Element element : array.children(begin)) {
    if (element.position == end) break;
    if ((element.position - first_taken) % slice.step != 0) continue;
    if (slice.step > 0 ? !enter(search, rest, element) : !reserve_more(backwards, 1, budget_)) return false;
    if (slice.step < 0) backwards.push_back(element);
  }
  return std::all_of(backwards.rbegin(), backwards.rend(),
                     [&](const Element& element) { return enter(search, rest, element); });
}

}  // namespace guccho::json
