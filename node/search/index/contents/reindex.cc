// Changes only the terms and the fields in which the records differ.
#include "node/search/index/contents/reindex.h"

namespace guccho::search::indexing {
namespace {

// Takes the first term of both lists. Returns the cost.
size_t reindex_term(Dictionary& dictionary, DocumentId id, Occurrences& before, Occurrences& after) {
  const TermId old_term = before.empty() ? kNoId : before.front().term;
  const TermId new_term = after.empty() ? kNoId : after.front().term;
  if (old_term < new_term) dictionary.remove_posting(old_term, id);
  if (new_term < old_term) dictionary.add_posting(new_term, id);
  size_t cost = old_term == new_term ? 0 : 2 * kLookupCost;
  if (old_term <= new_term) cost += take_term(before).size();
  if (new_term <= old_term) cost += take_term(after).size();
  return cost;
}

// Calls `visit` once for each distinct code.
template <class Visit>
void visit_distinct(std::span<const Code> codes, Visit visit) {
  if (codes.size() == 1) return visit(codes.front());
  std::vector<Code> sorted(codes.begin(), codes.end());
  std::ranges::sort(sorted);
  std::for_each(sorted.begin(), std::unique(sorted.begin(), sorted.end()), visit);
}

void reindex_codes(Contents& contents, size_t field, DocumentId id, const Record* before, const Record* after) {
  const auto section = contents.layout.fields[field].codes;
  if (!section || contents.definition->fields[field].no_index) return;
  if (before != nullptr && after != nullptr && before->section(*section) == after->section(*section)) return;
  SortedSet<CodeEntry>& entries = contents.codes[field];
  if (before != nullptr) {
    visit_distinct(before->codes(*section), [&](Code code) { entries.erase(contents.memory, {code, id}); });
  }
  if (after != nullptr) {
    visit_distinct(after->codes(*section), [&](Code code) { entries.insert(contents.memory, {code, id}); });
  }
}

}  // namespace

Stepwise reindex(Contents& contents, DocumentId id, const Record* before, const Record* after, Pace& pace) {
  Occurrences old_terms = before != nullptr ? before->occurrences() : Occurrences();
  Occurrences new_terms = after != nullptr ? after->occurrences() : Occurrences();
  while (!old_terms.empty() || !new_terms.empty()) {
    if (pace.is_due_after(reindex_term(contents.dictionary, id, old_terms, new_terms))) co_yield {};
  }
  for (size_t field = 0; field < contents.codes.size(); ++field) reindex_codes(contents, field, id, before, after);
  if (after != nullptr) contents.totals.add(*after);
  if (before != nullptr) contents.totals.subtract(*before);
}

}  // namespace guccho::search::indexing
