// The matcher that the index answers for the longest stretch of places supplies the candidates.
#include "node/types/series/commands/selector.h"

#include <ranges>

namespace guccho::series {
namespace {

// Adds about so many postings of one label, and moves the end to the first one that it leaves out.
void add_postings(const Posting* root, uint64_t label, uint64_t from, Selector::Candidates& found) {
  constexpr size_t kMostPostings = 512;
  const size_t full = found.postings.size() + kMostPostings;
  visit_postings(root, label, from, [&](const Posting& posting) {
    if (found.postings.size() >= full && posting.place != found.postings.back()->place)
      found.end = std::min(found.end, posting.place);
    if (posting.place >= found.end) return false;
    found.postings.push_back(&posting);
    return true;
  });
}

}  // namespace

std::optional<Selector::Matcher> Selector::parse_matcher(std::string_view word) {
  const size_t sign = word.find('=');
  if (sign == std::string_view::npos) return std::nullopt;
  const bool is_negated = word.substr(0, sign).ends_with('!');
  Matcher matcher{.label = word.substr(0, is_negated ? sign - 1 : sign), .values = {}, .is_wanted = !is_negated};
  const std::string_view text = word.substr(sign + 1);
  if (matcher.label.empty()) return std::nullopt;
  if (text.empty()) {
    matcher.is_wanted = is_negated;
    return matcher;
  }
  std::vector<std::string_view>& values = matcher.values.emplace();
  if (!text.starts_with('(')) {
    values.push_back(text.substr(0, text.find('=')));
    return matcher;
  }
  if (!text.ends_with(')')) return std::nullopt;
  for (const auto value : text.substr(1, text.size() - 2) | std::views::split(',')) {
    if (values.emplace_back(value).empty()) return std::nullopt;
  }
  std::ranges::sort(values);
  values.erase(std::ranges::unique(values).begin(), values.end());
  return matcher;
}

Result<Selector> Selector::parse(Args words) {
  constexpr size_t kMostMatchers = 256;
  if (words.size() > kMostMatchers) return fail("ERR TSDB: a filter can have at most 256 expressions");
  Selector selector;
  for (const std::string_view word : words) {
    std::optional<Matcher> matcher = parse_matcher(word);
    if (!matcher) return fail("ERR TSDB: failed parsing labels");
    selector.matchers_.push_back(std::move(*matcher));
  }
  if (std::ranges::none_of(selector.matchers_, &Matcher::can_use_index))
    return fail("ERR TSDB: please provide at least one matcher");
  return selector;
}

// A series may have a label's name several times.
bool Selector::selects(const Series& series) const {
  return std::ranges::all_of(matchers_, [&series](const Matcher& matcher) {
    bool has_label = false;
    for (Texts texts = series.labels(); !texts.empty() && !has_label;) {
      const bool has_name = texts.next() == matcher.label;
      const std::string_view value = texts.next();
      has_label = has_name && (!matcher.values || std::ranges::binary_search(*matcher.values, value));
    }
    return has_label == matcher.is_wanted;
  });
}

Selector::Candidates Selector::find_candidates(std::span<store::Keyspace* const> keyspaces, uint64_t from,
                                               uint64_t end) const {
  Candidates best{.postings = {}, .end = from};
  for (const Matcher& matcher : matchers_ | std::views::filter(&Matcher::can_use_index)) {
    Candidates found{.postings = {}, .end = end};
    for (const std::string_view value : *matcher.values) {
      for (store::Keyspace* keyspace : keyspaces)
        add_postings(keyspace->postings(), hash_of_label(matcher.label, value), from, found);
    }
    if (found.end > best.end || (found.end == best.end && found.postings.size() < best.postings.size()))
      best = std::move(found);
  }
  std::erase_if(best.postings, [&best](const Posting* each) { return each->place >= best.end; });
  std::ranges::sort(best.postings, {}, [](const Posting* each) { return std::pair(each->place, each->series); });
  best.postings.erase(std::ranges::unique(best.postings, {}, &Posting::series).begin(), best.postings.end());
  return best;
}

}  // namespace guccho::series
