// The thread of the moves, and both sides' rules of who may begin one.
#include "node/migration/slot_moves.h"

#include <fmt/core.h>

#include <utility>

#include "node/base/log.h"
#include "node/cluster/view.h"
#include "node/migration/core_request.h"
#include "node/migration/host.h"
#include "node/migration/move_record.h"
#include "node/migration/slot_purge.h"
#include "node/migration/worker_visit.h"
#include "node/resp/writer.h"

namespace guccho::migration {
namespace {

namespace request = cluster::request;
using Step = commands::SlotImport::Step;
using State = SlotProgress::State;

constexpr const char* kSourceSuffix = "-source";

std::string error_reply(std::string_view text) {
  resp::Buffer out;
  resp::ReplyWriter(out, resp::Version::kResp2).error(text);
  return std::string(out.view());
}

}  // namespace

void SlotMoves::start() {
  read_record();
  thread_ = std::thread([this] { run(); });
}

void SlotMoves::stop() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  stop_.notify();
  news_.notify_one();
  thread_.join();
}

void SlotMoves::run() {
  for (;;) {
    std::function<void()> task;
    {
      std::unique_lock lock(mutex_);
      news_.wait(lock, [this] { return stopping_ || !tasks_.empty(); });
      if (stopping_) return;
      task = std::move(tasks_.front());
      tasks_.pop_front();
    }
    task();
  }
}

void SlotMoves::post(std::function<void()> task) {
  {
    const std::lock_guard lock(mutex_);
    tasks_.push_back(std::move(task));
  }
  news_.notify_one();
}

// ---- from here ----

void SlotMoves::begin(SlotOrder order, Done done) {
  std::string refusal;
  bool again = false;
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) {
      refusal = "ERR the node stops";
    } else if (progress_.state == State::kRunning) {
      again = progress_.id == order.id && progress_.target == order.target && begun_;
      refusal = fmt::format("ERR migration {} runs already", progress_.id);
    } else if (import_.client != 0) {
      refusal = fmt::format("ERR slots are arriving from {}", import_.from.view());
    } else {
      begun_ = false;
      const SlotProgress before = std::exchange(progress_, {.id = order.id,
                                                            .target = order.target,
                                                            .state = State::kRunning,
                                                            .slots_total = static_cast<uint32_t>(order.slots.size())});
      tasks_.push_back([this, order = std::move(order), done, before] {
        move(order, [&](Result<std::string> answer) {
          // What was refused is none.
          if (!answer) {
            const std::lock_guard relock(mutex_);
            progress_ = before;
          }
          done(std::move(answer));
        });
      });
    }
  }
  if (refusal.empty()) return news_.notify_one();
  again ? done(std::string("OK")) : done(fail(refusal));
}

void SlotMoves::move(const SlotOrder& order, const Done& done) {
  SlotMove move(node_, migrations_, order, stop_, [this](const SlotMove::Counts& more) {
    const std::lock_guard lock(mutex_);
    progress_.slots_moved += more.slots;
    progress_.keys_moved += more.keys;
    progress_.bytes_moved += more.bytes;
  });
  Status begun = move.begin();
  if (begun) begun = record(progress());
  if (!begun) return done(fail("ERR " + begun.error().text));
  log::notice("Migration {}: slots {} move to {}", order.id, order.slots.str(), order.target.view());
  {
    const std::lock_guard lock(mutex_);
    begun_ = true;
  }
  done(std::string("OK"));
  finish(move.run());
}

void SlotMoves::finish(const Status& outcome) {
  SlotProgress ended = progress();
  ended.state = outcome ? State::kDone : State::kEnded;
  if (!outcome) ended.reason = outcome.error().text;
  if (outcome) {
    log::notice("Migration {} is complete: {} keys", ended.id, ended.keys_moved);
  } else {
    log::warning("Migration {} ended after {} of {} slots: {}", ended.id, ended.slots_moved, ended.slots_total,
                 ended.reason);
  }
  if (const Status s = record(ended); !s) log::warning("Migration {}: {}", ended.id, s.error().text);
  const std::lock_guard lock(mutex_);
  progress_ = std::move(ended);
}

SlotProgress SlotMoves::progress() const {
  const std::lock_guard lock(mutex_);
  return progress_;
}

SlotProgress SlotMoves::progress_of(const std::string& id) const {
  const std::lock_guard lock(mutex_);
  if (progress_.state != State::kUnknown && progress_.id == id) return progress_;
  return recorded_.id == id ? recorded_ : SlotProgress{.id = id};
}

std::string SlotMoves::record_file() const {
  return node_.config()->cluster_config_file + ".migration";
}

Status SlotMoves::record(const SlotProgress& progress) const {
  return node_.data_dir().replace(record_file(), print_move_record(progress));
}

// A crash leaves the copies that have arrived in the AOF. The next start must know whose they are.
Status SlotMoves::record_source(const NodeId& source) const {
  const std::string name = record_file() + kSourceSuffix;
  if (!node_.config()->appendonly || node_.data_dir().read(name).value_or("") == source.view()) return {};
  return node_.data_dir().replace(name, source.view());
}

void SlotMoves::read_record() {
  recorded_source_ =
      NodeId::parse(node_.data_dir().read(record_file() + kSourceSuffix).value_or("")).value_or(NodeId());
  const std::string name = record_file();
  if (!node_.data_dir().exists(name)) return;
  const Result<std::string> text = node_.data_dir().read(name);
  const Result<SlotProgress> read = text ? parse_move_record(*text) : Result<SlotProgress>(fail(text.error().text));
  // It only answers questions about the past: nothing depends on it.
  if (!read) return log::warning("{}: {}: the last migration is not known", name, read.error().text);
  recorded_ = *read;
}

// ---- to here ----

void SlotMoves::import(commands::SlotImport import, commands::Deferred reply_to) {
  {
    const std::lock_guard lock(mutex_);
    // The thread would have time for it when that has ended.
    if (progress_.state != State::kRunning) {
      tasks_.push_back(
          [this, import = std::move(import), reply_to] { node_.complete(reply_to, answer(import, reply_to)); });
      return news_.notify_one();
    }
  }
  node_.complete(reply_to, error_reply("ERR This node moves slots itself: one migration at a time"));
}

std::string SlotMoves::answer(const commands::SlotImport& import, commands::Deferred asking) {
  switch (import.step) {
    case Step::kBegin:
      return begin_import(import, asking);
    case Step::kClaim:
      return claim_import(import);
    case Step::kEnd:
      break;
  }
  return import_outcome(import);
}

bool SlotMoves::is_source_alive(const NodeId& source) const {
  const auto view = node_.view();
  const cluster::NodeView* n = view->find(source);
  return n != nullptr && n->is_primary() && !n->has(bus::kFlagFail) && n->link_up;
}

std::string SlotMoves::begin_import(const commands::SlotImport& import, commands::Deferred asking) {
  const uint64_t client = asking.client_id;
  if (import_.client != 0 && import_.client != client) {
    // A source that comes again, or was replaced, has not seen yet that its connection is gone.
    if (import_.from != import.from && is_source_alive(import_.from)) {
      return error_reply(fmt::format("ERR Slots are arriving from {}: one migration at a time", import_.from.view()));
    }
    cut_off(import_);
    drop_import();
  }
  if (Status s = record_source(import.from); !s) return error_reply("ERR " + s.error().text);
  const auto taken = ask_core(node_, request::ReceiveSlots{import.slots, import.from}, stop_);
  if (!taken) return error_reply(taken.error().text);
  {
    const std::lock_guard lock(mutex_);
    import_ = {.client = client,
               .worker = asking.worker,
               .from = import.from,
               .token = import.token,
               .slots = import.slots,
               .flushes = flushes_.load()};
  }
  importer_.store(client);
  // It may have closed before anybody looked for that.
  const auto connected = visit<bool>(node_.worker(asking.worker), stop_,
                                     [client](Worker& worker) { return std::optional(worker.has_client(client)); });
  if (!connected.value_or(false)) {
    drop_import();
    return {};
  }
  // What is here of them is left over, and may be older than what comes.
  purge_foreign_keys(node_, import.slots, stop_);
  return "+OK\r\n";
}

std::string SlotMoves::claim_import(const commands::SlotImport& import) {
  if (import_.client == 0 || import_.token != import.token || import_.slots != import.slots) {
    return error_reply("ERR These slots are not arriving");
  }
  if (import_.flushes != flushes_.load()) return error_reply("ERR The keys that arrived were removed by a FLUSHALL");
  // The claim is on disk at once, and the source then deletes its keys.
  if (Status s = node_.sync_aof(); !s) return error_reply("ERR " + s.error().text);
  const auto claimed = ask_core(node_, request::ClaimReceived{import.slots, import.from}, stop_);
  if (!claimed) return error_reply(claimed.error().text);
  import_.claimed = true;
  return "+OK\r\n";
}

// Ends the import, if it has not ended, and says whether its last slots were claimed.
std::string SlotMoves::import_outcome(const commands::SlotImport& import) {
  if (import_.token.empty() || import_.token != import.token) return error_reply("ERR No such import");
  if (import_.client != 0) drop_import();
  return import_.claimed ? ":1\r\n" : ":0\r\n";
}

// Nothing that this source sent reaches the keys any more: they may be those of another one, or ours, from now on.
void SlotMoves::cut_off(const Import& import) {
  visit<bool>(node_.worker(import.worker), stop_, [&import](Worker& worker) {
    worker.close_client(import.client);
    return std::optional(true);
  });
  // A worker does what others handed to it after what it is visited for.
  constexpr int kTurns = 2;
  for (int turn = 0; turn < kTurns; ++turn) {
    for (uint16_t i = 0; i < node_.worker_count(); ++i) {
      visit<bool>(node_.worker(i), stop_, [](Worker&) { return std::optional(true); });
    }
  }
}

void SlotMoves::end_import(uint64_t client) {
  post([this, client] {
    if (import_.client == client) drop_import();
  });
}

void SlotMoves::drop_import() {
  importer_.store(0);
  {
    const std::lock_guard lock(mutex_);
    import_.client = 0;
  }
  (void)ask_core(node_, request::ReceiveSlots{}, stop_);  // a replica, which refuses it, receives nothing
  purge_foreign_keys(node_, import_.slots, stop_);
}

}  // namespace guccho::migration
