// A keyspace of the router's own, in which a command's real handler runs on copies of values from several primaries.
// Nothing in it is replicated, announced or counted.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "node/commands/context.h"
#include "node/runtime/router/forwarding/job.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

struct KeyEvent {
  uint32_t event_class = 0;
  std::string name;
};

class Scratch final : private commands::EffectSink {
 public:
  Scratch(const Job& job, const commands::Caller& client);

  ~Scratch() override;

  commands::Caller caller;
  // Commands run at this time. Until it is set, nothing expires.
  std::optional<UnixMillis> now;

  // Makes a key from its DUMP payload. Returns the reply to RESTORE.
  std::string load(std::string_view key, std::string_view payload, int64_t expiry);
  void erase(std::string_view key) { data_->erase({Slot(), key}); }
  size_t bytes() const { return data_->used_bytes(); }
  // Returns the reply. It is empty when the command would wait.
  std::string run(std::span<const std::string_view> words);
  std::string run(std::initializer_list<std::string_view> words) { return run(std::span(words.begin(), words.size())); }
  // Of the last command.
  const std::map<std::string, KeyEvent>& changed_keys() const { return changed_; }
  const std::set<std::string>& missed_keys() const { return missed_; }
  std::optional<Millis> timeout() const { return timeout_; }

 private:
  void key_changed(Slot /*slot*/, std::string_view key, uint32_t event_class, std::string_view event) override {
    changed_[std::string(key)] = {event_class, std::string(event)};
  }
  void block(const commands::Context& /*context*/, const commands::Block& block) override { timeout_ = block.timeout; }
  scripting::Evaluator& evaluator() override;
  void use_database(Database /*db*/) override {}
  void replicate(std::span<const std::string_view> /*args*/) override {}
  void key_missed(Slot /*slot*/, std::string_view key) override { missed_.emplace(key); }
  uint64_t publish(const commands::Caller& /*caller*/, bool /*sharded*/, std::string_view /*channel*/,
                   std::string_view /*message*/) override {
    return 0;
  }
  void removing_all_keys() override {}
  void replacing_databases(Database /*a*/, Database /*b*/) override {}
  void run_script(commands::Context& /*context*/, const commands::ScriptCall& /*call*/) override {}
  void count_hit() override {}
  void count_miss() override {}
  void count_expired() override {}
  void count_expired_fields(size_t /*fields*/) override {}

  WorkerState& worker_;
  ScriptInspector& scripts_;
  std::unique_ptr<store::Keyspace> data_;  // all keys count as slot 0
  resp::Buffer out_;
  std::map<std::string, KeyEvent> changed_;
  std::set<std::string> missed_;
  std::optional<Millis> timeout_;
};

}  // namespace guccho::runtime
