// Which keys of some slots changed: names only, so that whoever copies the slots sends these again.
#pragma once

#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "node/slots/slots.h"
#include "node/store/name_hash.h"

namespace guccho::store {

class ChangeLog {
 public:
  explicit ChangeLog(const SlotSet& slots) : slots_(slots) {}

  void note(Slot slot, std::string_view key) {
    if (slots_.contains(slot) && !keys_.contains(key)) keys_.emplace(key);
  }
  void note_flush(Slot slot) { flushed_ |= slots_.contains(slot); }

  size_t size() const { return keys_.size(); }
  std::vector<std::string> take_keys(size_t most) {
    std::vector<std::string> out;
    while (!keys_.empty() && out.size() < most) out.push_back(std::move(keys_.extract(keys_.begin()).value()));
    return out;
  }
  bool flushed() const { return flushed_; }

 private:
  const SlotSet slots_;
  std::unordered_set<std::string, NameHash, std::equal_to<>> keys_;
  bool flushed_ = false;
};

}  // namespace guccho::store
