// How the saver fills a file and gives it its place.
#include <cstdlib>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/dataset/load.h"
#include "node/dataset/save_at_once.h"
#include "node/persistence/saver.h"

namespace guccho::persistence {
namespace {

constexpr Millis kLook(100);

std::string temporary_dump(const config::Config& config) {
  return "temp-" + config.dbfilename;
}

}  // namespace

Status Saver::lock_dump() {
  const auto config = node_.config();
  const std::string path = config->dir + "/" + config->dbfilename;
  if (dump_lock_ && locked_dump_ == path) return {};
  Result<Descriptor> lock = files::lock_name(path);
  if (!lock) return fail(lock.error().text);
  dump_lock_ = std::move(*lock);
  locked_dump_ = path;
  return disk_.remove(config->dir + "/" + temporary_dump(*config));
}

Status Saver::write_dump(const std::function<Status(RdbFile&)>& fill) {
  const auto config = node_.config();
  if (Status s = lock_dump(); !s) return s;
  RdbFile file(disk_, config->dir, temporary_dump(*config), config->rdbchecksum);
  if (Status s = file.status() ? fill(file) : file.status(); !s) return s;
  if (Status s = file.finish(); !s) return s;
  if (Status s = known_dumps_.make_way(*config); !s) return s;
  Status committed = file.commit(config->dbfilename);
  // Also after an error, the name has a file that may be replaced.
  known_dumps_.add_present(*config);
  known_dumps_.write_note(*config);
  return committed;
}

// A start prefers the AOF to a file whose mark says `in_aof`. If the AOF fails before that is true, the file is
// written again without that word.
Status Saver::write_marked_dump(bool complete,
                                const std::function<Status(RdbFile&, const std::function<Mark()>&)>& fill) {
  bool in_aof = false;
  bool aof_failed = false;
  const auto at_cut = [&] {
    writes_at_cut_ = node_.write_count();
    Mark mark = aof_.mark();
    mark.complete = complete;
    mark.kernel = 0;
    mark.in_aof = in_aof = !aof_failed && aof_.synced() >= 0 && !aof_.is_stuck();
    return mark;
  };
  const auto fill_and_sync = [&](RdbFile& file) {
    if (Status s = fill(file, at_cut); !s || !in_aof) return s;
    Status synced = aof_.wait_until_synced();
    aof_failed = !synced;
    return synced;
  };
  Status saved = write_dump(fill_and_sync);
  if (aof_failed) saved = write_dump(fill_and_sync);
  return saved;
}

void Saver::note_start(const std::string& known_dump, bool from_aof) {
  const std::lock_guard job(job_mutex_);
  const auto config = node_.config();
  known_dumps_.add(*config, known_dump);
  if (from_aof) known_dumps_.write_note(*config);
}

// `fill` makes the cut.
Status Saver::write_base(const std::function<Status(RdbFile&)>& fill) {
  const auto config = node_.config();
  if (Status s = aof_.open(); !s) return s;
  const AofNames names(*config);
  RdbFile file(disk_, names.directory, names.temporary("base"), config->rdbchecksum);
  Status filled = file.status() ? fill(file) : file.status();
  if (!filled) {
    aof_.base_failed();
    return filled;
  }
  Status installed = aof_.install_base(file);
  if (installed) known_dumps_.write_note(*config);
  return installed;
}

Status Saver::write_copy(const SetAsideFolder::Order& order) {
  RdbFile file(disk_, set_aside_.path(), "temp-copy", true);
  set_aside_.limit(file);
  const Status filled =
      file.status() ? write_snapshot(file, [this] { return aof_.mark(); }, order.fields()) : file.status();
  return filled ? file.commit(order.name) : filled;
}

Status Saver::wait_for_cut(const std::shared_ptr<dataset::Snapshot>& snapshot) {
  node_.snapshots().add(snapshot);
  while (!snapshot->is_cut() && !interrupted_.load()) {
    wakeup_.wait(kLook);
    const std::lock_guard lock(mutex_);
    last_sign_ = monotonic_now();
  }
  if (snapshot->is_cut()) return {};
  snapshot->cancel();
  return fail("interrupted");
}

Status Saver::write_snapshot(RdbFile& file, const std::function<Mark()>& at_cut, rdb::AuxFields more) {
  Mark mark;
  const auto snapshot = std::make_shared<dataset::Snapshot>(
      rdb::WriteOptions{node_.config()->rdbcompression}, [&](const dataset::Summary&) { mark = at_cut(); }, wakeup_);
  if (Status s = wait_for_cut(snapshot); !s) return s;
  const auto show = [this](std::shared_ptr<dataset::Snapshot> current) {
    const std::lock_guard lock(mutex_);
    snapshot_ = std::move(current);
    last_sign_ = monotonic_now();
  };
  show(snapshot);
  rdb::StreamWriter& writer = file.begin(snapshot->summary(), mark, std::move(more));
  Result<bool> finished = snapshot->pump(writer);
  while (finished && !*finished && file.status()) {
    show(snapshot);
    wakeup_.wait(kLook);
    finished = interrupted_.load() ? Result<bool>(fail("interrupted")) : snapshot->pump(writer);
  }
  snapshot->cancel();
  show(nullptr);
  return finished ? file.status() : Status(fail(finished.error().text));
}

// All of it happens at the cut of a snapshot that is then not needed, so that no write falls between save and load.
Status Saver::reload() {
  const auto save_and_load = [this](const dataset::Summary& summary) -> Status {
    Status saved = write_marked_dump(false, [&](RdbFile& file, const std::function<Mark()>& at_cut) {
      dataset::write_keys_at_once(node_, file.begin(summary, at_cut()), {node_.config()->rdbcompression});
      return Status();
    });
    if (!saved) return saved;
    const auto file = files::open_for_reading(locked_dump_);
    if (!file) return fail(file.error().text);
    if (Status s = dataset::check_rdb(file->descriptor.get(), node_.database_count(), [] {}); !s) return s;
    const Status loaded = dataset::reload_data_at_once(node_, file->descriptor.get());
    if (loaded) return {};
    log::warning("DEBUG RELOAD: '{}': {}. The node must not serve half of its data.", file->path, loaded.error().text);
    std::abort();
  };
  Status outcome;
  const auto snapshot = std::make_shared<dataset::Snapshot>(
      rdb::WriteOptions{}, [&](const dataset::Summary& summary) { outcome = save_and_load(summary); }, wakeup_);
  if (Status s = wait_for_cut(snapshot); !s) return s;
  snapshot->cancel();
  return outcome;
}

Status Saver::copy_as_base(int fd, const std::function<void()>& between) {
  const std::lock_guard job(job_mutex_);
  return write_base([&](RdbFile& file) {
    aof_.cut_for_base();
    return file.copy(fd, between);
  });
}

Status Saver::copy_as_dump(int fd, const std::function<void()>& between) {
  const std::lock_guard job(job_mutex_);
  return write_dump([&](RdbFile& file) { return file.copy(fd, between); });
}

Status Saver::write_empty_base() {
  const std::lock_guard job(job_mutex_);
  return write_base([this](RdbFile& file) {
    file.begin({}, aof_.cut_for_base()).finish();
    return Status();
  });
}

}  // namespace guccho::persistence
