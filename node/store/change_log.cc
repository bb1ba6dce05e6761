// The keyspace's side of the change log.
#include "node/store/change_log.h"

#include "node/store/keyspace.h"

namespace guccho::store {

void Keyspace::note_changes(const SlotSet& slots) {
  changes_ = slots.empty() ? nullptr : std::make_unique<ChangeLog>(slots);
  observe(observer_);
}

void Keyspace::observe(KeyObserver* observer) {
  observer_ = observer;
  is_observed_ = changes_ || observer_ != nullptr;
}

void Keyspace::tell_observers(const KeyRef& key) {
  if (changes_) changes_->note(key.slot, key.bytes);
  if (observer_ != nullptr) observer_->before_change(key);
}

Keyspace::Changes Keyspace::take_changes(size_t most) {
  if (!changes_) return {};
  return {.keys = changes_->take_keys(most), .flushed = changes_->flushed()};
}

}  // namespace guccho::store
