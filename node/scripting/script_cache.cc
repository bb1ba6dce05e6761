// Keeping scripts.
#include "node/scripting/script_cache.h"

#include <algorithm>
#include <utility>

namespace guccho::scripting {
namespace {

constexpr size_t kFreedAtOnce = 1000;

}  // namespace

ScriptCache::Entry ScriptCache::find(std::string_view sha) const {
  std::string name(sha);
  for (char& c : name) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c + 32);
  }
  const std::lock_guard lock(mutex_);
  const auto it = scripts_.find(name);
  return it == scripts_.end() ? nullptr : it->second;
}

ScriptCache::Entry ScriptCache::add(std::string_view body, const ScriptHead& head, Origin origin) {
  const Sha1 sha = sha1_hex(body);
  std::string name(view(sha));
  const std::lock_guard lock(mutex_);
  if (const auto it = scripts_.find(name); it != scripts_.end()) {
    const Script& known = *it->second;
    if (origin != Origin::kEval && known.state.exchange(Script::State::kKept) == Script::State::kEvictable) {
      remove_evictable(known);
    }
    note_use(known);
    return it->second;
  }
  if (origin != Origin::kPrimary && !has_room_for_script(body.size())) return nullptr;
  erase_flushed(2);
  const auto script = std::make_shared<Script>();
  script->sha = sha;
  script->body = body;
  script->head = head;
  // A use after this one gets a later time.
  script->last_use = clock_.fetch_add(2, std::memory_order_relaxed) + 1;
  if (origin != Origin::kEval) {
    script->state = Script::State::kKept;
  } else {
    evict_for(body.size());
    evictable_.push_back(script.get());
    evictable_bytes_ += body.size();
  }
  bytes_ += body.size();
  scripts_.emplace(std::move(name), script);
  return script;
}

// The cache asks each time that it grows past a multiple of the step.
bool ScriptCache::has_room_for_script(size_t bytes) const {
  constexpr size_t kStep = size_t{256} << 10;
  constexpr size_t kOverhead = 512;  // of a script, here and in an evaluator's tables
  const size_t held = bytes_ + scripts_.size() * kOverhead;
  return (held + bytes + kOverhead) / kStep == held / kStep || has_room_(bytes + kStep);
}

void ScriptCache::evict_for(size_t bytes) {
  while (!evictable_.empty() && (evictable_.size() >= kMostEvalScripts || evictable_bytes_ + bytes > kMostEvalBytes)) {
    const Script& oldest = **std::ranges::min_element(
        evictable_, {}, [](const Script* script) { return script->last_use.load(std::memory_order_relaxed); });
    remove_evictable(oldest);
    bytes_ -= oldest.body.size();
    oldest.state = Script::State::kEvicted;
    scripts_.erase(std::string(view(oldest.sha)));
    evictions_.fetch_add(1, std::memory_order_release);
  }
}

void ScriptCache::remove_evictable(const Script& script) {
  std::erase(evictable_, &script);
  evictable_bytes_ -= script.body.size();
}

std::vector<std::string> ScriptCache::names() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> out;
  for (const auto& [name, script] : scripts_) out.push_back(name);
  return out;
}

void ScriptCache::flush() {
  const std::lock_guard lock(mutex_);
  flushed_.push_back(std::exchange(scripts_, {}));
  erase_flushed(kFreedAtOnce);
  evictable_.clear();
  bytes_ = evictable_bytes_ = 0;
  generation_.fetch_add(1, std::memory_order_acq_rel);
}

void ScriptCache::free_flushed() {
  const std::lock_guard lock(mutex_);
  erase_flushed(kFreedAtOnce);
}

void ScriptCache::erase_flushed(size_t most) {
  for (; most > 0 && !flushed_.empty(); --most) {
    auto& scripts = flushed_.back();
    if (!scripts.empty()) scripts.erase(scripts.begin());
    if (scripts.empty()) flushed_.pop_back();
  }
}

size_t ScriptCache::size() const {
  const std::lock_guard lock(mutex_);
  return scripts_.size();
}

size_t ScriptCache::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_;
}

}  // namespace guccho::scripting
