// A cut closes the open brackets, and the next fragment opens them again.
#include "node/types/json/splitter.h"

#include <ranges>

#include "node/types/json/limits.h"
#include "node/types/json/text.h"

namespace guccho::json {

Status Splitter::feed(std::string_view text) {
  if (text_bytes_ > kMostTextBytes) return fail(std::string(kTooLong));
  size_t begin = 0;
  for (size_t i = 0; i < text.size() && text_bytes_ > fragment_bytes_; ++i) {
    brackets_.pass(text[i]);
    if (brackets_.open().size() > kMostDepth) return fail(std::string(kTooDeep));
    if (text[i] != ',' || brackets_.in_string() || brackets_.open().empty()) continue;
    if (text_.size() + i - begin < 2 * opening_bytes_ + fragment_bytes_) continue;
    text_.append(text.substr(begin, i - begin));
    begin = i + 1;
    if (Status status = cut(brackets_.open()); !status) return status;
  }
  text_.append(text.substr(begin));
  return {};
}

std::vector<Fragment> Splitter::take() {
  bytes_ = 0;
  return std::exchange(fragments_, {});
}

Status Splitter::cut(std::string_view open_brackets) {
  for (const char bracket : std::views::reverse(open_brackets)) text_.push_back(bracket == '[' ? ']' : '}');
  Fragment fragment{.packed = Buffer(text_.size() + kLongHeaderBytes), .text_bytes = text_.size(), .continued = open_};
  if (Status parsed = parser_.parse(text_.view(), fragment.packed); !parsed) return parsed;
  const Value root = fragment.root();
  // Our text may be longer than the source's, as 1000000.0 is for 1e6. A document that loads must also load once saved.
  if (kMostTextPerByte * text_bytes_ > kMostTextBytes) {
    printed_bytes_ += text_size(root) - opening_bytes_ - open_brackets.size() + (fragment.is_first() ? 0 : 1);
    if (printed_bytes_ > kMostTextBytes) return fail(std::string(kTooLong));
  }
  if (!continues_open_containers(root) || !begin_next_fragment(root, fragment.continued, open_brackets))
    return fail("invalid JSON: a stray comma or a repeated name");
  bytes_ += fragment.packed.capacity();
  fragments_.push_back(std::move(fragment));
  return {};
}

bool Splitter::continues_open_containers(Value root) const {
  for (const OpenContainers::Level& level : open_.levels) {
    if (root.kind() != level.kind || root.count() == 0) return false;
    root = root.child(0).value;
  }
  return true;
}

bool Splitter::begin_next_fragment(Value root, const OpenContainers& continued, std::string_view open_brackets) {
  if (open_brackets.empty()) return true;
  text_.clear();
  text_.shrink(4 * kFragmentBytes);
  open_.levels.clear();
  Buffer path;
  path.push_back('$');
  Value container = root;
  bool is_continued = !continued.levels.empty();
  for (size_t level = 0; level < open_brackets.size(); ++level) {
    const Kind kind = open_brackets[level] == '[' ? Kind::kArray : Kind::kObject;
    if (container.kind() != kind || container.count() == 0) return false;
    const bool repeats_first = is_continued && level + 1 < continued.levels.size();
    Element last = container.child(container.count() - 1);
    if (is_continued) last.position += continued.levels[level].count - (repeats_first ? 1 : 0);
    open_.levels.push_back({kind, last.position + 1, path.size()});
    text_.push_back(open_brackets[level]);
    if (level + 1 == open_brackets.size()) break;

    print_selector(path, kind, last);
    if (kind == Kind::kObject) {
      print_string(text_, last.name());
      text_.push_back(':');
    }
    is_continued = repeats_first && container.count() == 1;
    container = last.value;
  }
  open_.path = path.view();
  opening_bytes_ = text_.size();
  return true;
}

}  // namespace guccho::json
