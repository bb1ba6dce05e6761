// The order of the parts at the start, at a full sync and at the end.
#include "node/persistence/persistence.h"

#include <future>

#include "node/base/clock.h"
#include "node/base/log.h"

namespace guccho::persistence {

Persistence::Persistence(Host& node)
    : node_(node),
      aof_(files::system_disk(), AofNames(*node.config()), node.replication_log(), [&node] { node.aof_advanced(); }),
      set_aside_(files::system_disk(), node.config()->dir, [this] { return set_aside_limits(); }),
      saver_(node, files::system_disk(), aof_, set_aside_),
      last_copies_(node, files::system_disk(), set_aside_, aof_, saver_),
      kept_boot_(files::system_disk(), AofNames(*node.config())) {}

// The data in memory and the AOF are each about as large as a snapshot, or larger.
SetAsideLimits Persistence::set_aside_limits() const {
  const auto config = node_.config();
  uint64_t snapshot = 0;
  for (const store::Keyspace* keyspace : node_.keyspaces()) snapshot += keyspace->used_bytes();
  if (aof_.synced() >= 0) snapshot = std::min(snapshot, aof_.facts().size);
  const unsigned data_files = (config->appendonly ? 1U : 0U) + (config->save.empty() ? 0U : 1U);
  return {.max_copies = config->set_aside_copies,
          .max_age = config->set_aside_max_age,
          .max_bytes = config->set_aside_max_bytes,
          .bytes_of_sync = snapshot * (1 + data_files)};
}

Result<uint64_t> Persistence::open() {
  const auto config = node_.config();
  aof_.configure(config->appendonly, config->appendfsync, config->kernel);
  aof_.set_timestamps(config->aof_timestamp_enabled);
  aof_.start();
  if (Status s = config->appendonly ? aof_.open() : Status(); !s) return fail("appendonly: " + s.error().text);
  Status locked;
  if (!config->save.empty() || files::may_exist(config->dir + "/" + config->dbfilename)) locked = saver_.lock_dump();
  if (!locked && !config->save.empty()) return fail("dbfilename: " + locked.error().text);
  // Nodes that save nothing may share a directory.
  if (!locked) log::warning("The snapshot file is not loaded: {}", locked.error().text);

  Result<Sources> sources = choose_sources(*config, locked.has_value());
  if (!sources && config->appendonly) (void)kept_boot_.erase();
  if (!sources) return fail(sources.error().text);
  sources_ = std::move(*sources);
  if (Status s = sources_.is_aof() ? aof_.open() : Status(); !s) return fail(s.error().text);
  aof_.change_mark([this](Mark& mark) { mark.era = sources_.last_era + 1; });
  set_aside_.remove_leftovers();
  saver_.start();
  load_began_.store(wall_now().time_since_epoch().count());
  bytes_to_load_.store(sources_.bytes());
  return sources_.bytes();
}

Result<Restored> Persistence::load() {
  constexpr Millis kNewsPeriod(5000);
  const Instant began = monotonic_now();
  Instant next_news = began + kNewsPeriod;
  const auto progress = [&](size_t bytes) -> Status {
    if (node_.stop_requested()) return fail("the node stops");
    const uint64_t loaded = bytes_loaded_ += bytes;
    if (monotonic_now() < next_news) return {};
    next_news += kNewsPeriod;
    log::notice("Loading: {} of {} MB, {} keys", loaded >> 20, sources_.bytes() >> 20, node_.key_count());
    return {};
  };
  const Tolerance tolerance{node_.config()->aof_load_truncated, node_.config()->aof_load_wrong_checksum};
  dataset::Loader loader(node_, loader_wakeup_, [] {});
  Result<Restored> restored = restore(sources_, tolerance, loader, progress);
  if (restored && restored->from_aof && !restored->replication_id.empty() && node_.config()->appendonly) {
    restored->boot = kept_boot_.read(sources_.last_era, restored->offset);
  }
  // After a failed load a person may repair the AOF, which can cut acknowledged writes off.
  if (restored ? restored->boot == 0 : !node_.stop_requested()) {
    if (sources_.is_aof() || node_.config()->appendonly) (void)kept_boot_.erase();
  }
  if (!restored || !restored->found) return restored;
  keys_loaded_.store(node_.key_count());
  log::notice("DB loaded from {}: {:.3f} seconds, {} keys", restored->from_aof ? "append only file" : "disk",
              std::chrono::duration<double>(monotonic_now() - began).count(), node_.key_count());
  return restored;
}

Status Persistence::begin(const Restored& restored) {
  const auto config = node_.config();
  const Sources sources = std::exchange(sources_, {});
  bytes_to_load_.store(0);
  if (restored.found || config->appendonly) {
    node_.run_exclusively([&] { node_.replication_log().restart(restored.offset); });
  }
  saver_.note_start(sources.known_dump, restored.from_aof);
  if (!config->appendonly) {
    if (!restored.from_aof) return {};
    if (!config->save.empty()) saver_.save(Saver::Reason::kOwn);
    return aof_.note_loaded();
  }
  if (restored.from_aof) {
    Status resumed = aof_.resume(restored.last_part_size, restored.offset);
    if (resumed && restored.boot != 0) keep_boot(restored.boot);
    if (resumed && restored.had_wrong_checksum) saver_.rewrite();  // so that the next start needs no directive
    return resumed;
  }
  if (!sources.dump) return saver_.write_empty_base();
  log::notice("appendonly is yes: a copy of '{}' becomes the base of the AOF", sources.dump->path);
  return saver_.copy_as_base(sources.dump->descriptor.get(), [] {});
}

void Persistence::keep_boot(uint64_t boot) {
  if (!kept_boot_.has(boot)) kept_boot_.keep(boot, aof_.mark().era, aof_.synced());
}

void Persistence::before_full_sync() {
  saver_.suspend();
  aof_.abandon();
}

// A failure is the disk's, not the sync's: the saver tries again, from memory.
void Persistence::after_full_sync(int fd, const std::function<void()>& between) {
  const auto config = node_.config();
  keys_loaded_.store(node_.key_count());
  if (fd >= 0 && config->appendonly) {
    if (Status s = saver_.copy_as_base(fd, between); !s) log::warning("AofNotRewritten: {}", s.error().text);
  }
  if (fd >= 0 && !config->save.empty() && !saver_.copy_as_dump(fd, between)) saver_.save(Saver::Reason::kOwn);
  saver_.resume();
}

void Persistence::reconfigure(const config::Config& old, const config::Config& fresh) {
  aof_.configure(fresh.appendonly, fresh.appendfsync, fresh.kernel);
  aof_.set_timestamps(fresh.aof_timestamp_enabled);
  if (fresh.appendonly && !old.appendonly) saver_.rewrite();
}

void Persistence::watch() {
  aof_.watch();
  saver_.watch();
}

std::string Persistence::refusal() const {
  if (aof_.refuses_writes()) return "MISCONF Errors writing to the AOF file: " + aof_.facts().error;
  return "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Writes are "
         "refused until a save succeeds (stop-writes-on-bgsave-error). INFO persistence has the reason.";
}

Status Persistence::sync_aof() {
  return aof_.wait_until_synced();
}

Status Persistence::prepare_exit(bool save, const std::function<bool()>& go_on) {
  constexpr Millis kPause(5);
  const auto may_wait = [&] { return go_on() && !node_.loading(); };
  // The AOF on disk, if there is one, is older than the data.
  for (const uint64_t failures = measure().rewrite.failures; aof_.needs_base() && may_wait();) {
    const metrics::PersistencePart now = measure();
    if (now.rewrite.failures > failures) return fail(now.rewrite.error);
    std::this_thread::sleep_for(kPause);
  }
  if (Status s = sync_aof(); !s) log::warning("{}", s.error().text);
  if (!save || !may_wait()) return {};
  log::notice("Writing a last snapshot before the node stops.");
  const auto outcome = std::make_shared<std::promise<Status>>();
  std::future<Status> saved = outcome->get_future();
  saver_.save(Saver::Reason::kExit, [outcome](const Status& s) { outcome->set_value(s); });
  while (saved.wait_for(kPause) != std::future_status::ready) {
    if (!may_wait()) return {};
  }
  return saved.get();
}

metrics::PersistencePart Persistence::measure() const {
  const auto config = node_.config();
  const AofWriter::Facts aof = aof_.facts();
  metrics::PersistencePart part;
  saver_.measure(part);
  part.loading = node_.loading();
  part.load_began_millis = static_cast<uint64_t>(load_began_.load());
  part.bytes_to_load = bytes_to_load_.load();
  part.bytes_loaded = bytes_loaded_.load();
  part.last_load_keys_loaded = keys_loaded_.load();
  part.aof_enabled = config->appendonly;
  part.aof_write_failed = !aof.error.empty();
  part.aof_size = aof.size;
  part.aof_base_size = aof.base_size;
  part.aof_unwritten = static_cast<uint64_t>(node_.replication_log().pinned_bytes());
  part.aof_delayed_syncs = aof.delayed_syncs;
  part.set_aside = set_aside_.files();
  part.error = aof.error;
  if (part.error.empty() && config->appendonly) part.error = part.rewrite.error;
  if (part.error.empty() && !config->save.empty()) part.error = part.save.error;
  return part;
}

}  // namespace guccho::persistence
