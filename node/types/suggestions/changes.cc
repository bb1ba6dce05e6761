// An undo step puts the old suggestion back, or erases the new one.
#include "node/types/suggestions/changes.h"

#include "node/types/suggestions/dictionary.h"

namespace guccho::suggestions {
namespace {

using store::Journal;
using store::KeyRef;
using store::Keyspace;

void journal_suggestion(const Dictionary& dictionary, std::string_view text) {
  const Suggestion* old = dictionary.find(text);
  Journal* journal = Journal::of_elements(text.size() + (old != nullptr ? old->payload_size : 0));
  if (journal == nullptr) return;
  text = journal->copy(text);
  if (old == nullptr)
    return journal->add(
        [text](Keyspace& keyspace, const KeyRef& key) { erase(keyspace, key, *keyspace.find(key), text); });
  journal->add(
      [text, score = old->score, payload = journal->copy(old->payload())](Keyspace& keyspace, const KeyRef& key) {
        put(keyspace, key, keyspace.find(key), text, score, payload);
      });
}

}  // namespace

store::Entry* put(Keyspace& keyspace, const KeyRef& key, store::Entry* entry, std::string_view text, float score,
                  std::string_view payload) {
  if (entry == nullptr) keyspace.admit(store::Feature::kBloomOrSuggestions);
  keyspace.before_change(key);
  const Keyspace::Charge charge(keyspace, key.slot);
  if (entry == nullptr) {
    entry = keyspace.create(key, store::Type::kSuggestions, 0, sizeof(store::External));
    entry->set_external(store::External::of(Dictionary::make(keyspace.allocator())));
  }
  Dictionary& dictionary = dictionary_of(*entry);
  journal_suggestion(dictionary, text);
  dictionary.put(text, score, payload, static_cast<uint32_t>(keyspace.rng().next()), keyspace.allocator());
  return entry;
}

void erase(Keyspace& keyspace, const KeyRef& key, const store::Entry& entry, std::string_view text) {
  Dictionary& dictionary = dictionary_of(entry);
  if (dictionary.elements() == 1) {
    keyspace.erase(key);
    return;
  }
  keyspace.before_change(key);
  journal_suggestion(dictionary, text);
  const Keyspace::Charge charge(keyspace, key.slot);
  dictionary.erase(dictionary.find(text), keyspace.allocator());
}

}  // namespace guccho::suggestions
