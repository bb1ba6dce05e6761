// The record, and what a power cut leaves of it.
#include "tests/unit/persistence/recorded_disk.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <span>

namespace guccho::persistence {

class RecordedDisk::RecordedFile final : public files::File {
 public:
  RecordedFile(RecordedDisk& disk, std::unique_ptr<files::File> real, const std::string& path)
      : disk_(disk), real_(std::move(real)), path_(path), file_(disk.files_.at(path)) {}

  Status append(std::string_view bytes) override {
    return disk_.record({Kind::kAppend, path_, file_, std::string(bytes)},
                        [this](const Change& c) { return real_->append(c.text); });
  }
  Status truncate(uint64_t size) override {
    return disk_.record({Kind::kTruncate, path_, file_, "", size},
                        [&](const Change&) { return real_->truncate(size); });
  }
  Status sync() override {
    const std::lock_guard lock(disk_.mutex_);
    Status synced = disk_.record({Kind::kSync, path_, file_}, {});
    Rng unused(0);
    if (!synced && real_->truncate(0)) (void)real_->append(disk_.content(file_, disk_.changes(), unused));
    return synced;
  }
  Status begin_writeback() override { return {}; }
  Status check_room() override { return {}; }

 private:
  RecordedDisk& disk_;
  const std::unique_ptr<files::File> real_;
  const std::string path_;
  const size_t file_;
};

Status RecordedDisk::record(Change change, const std::function<Status(const Change&)>& real) {
  const std::lock_guard lock(mutex_);
  const Fate fate = faults_(change.kind, change.path);
  if (fate == Fate::kSkipped) return {};
  change.failed = fate == Fate::kFails;
  if (change.failed && change.kind != Kind::kAppend && change.kind != Kind::kSync) return fail("planted failure");
  if (change.failed) change.text.resize(change.text.size() / 2);
  if (Status s = real ? real(change) : Status(); !s) return s;
  changes_.push_back(change);
  return change.failed ? Status(fail("planted failure")) : Status();
}

Result<std::unique_ptr<files::File>> RecordedDisk::create(const std::string& path) {
  const std::lock_guard lock(mutex_);
  const Status made = record({Kind::kCreate, path, changes_.size() + 1}, [&](const Change& c) -> Status {
    if (const auto file = files::system_disk().create(path); !file) return fail(file.error().text);
    files_[path] = c.file;
    return {};
  });
  if (!made) return fail(made.error().text);
  return open(path);
}

Result<std::unique_ptr<files::File>> RecordedDisk::open(const std::string& path) {
  const std::lock_guard lock(mutex_);
  auto real = files::system_disk().open(path);
  if (!real) return real;
  return std::make_unique<RecordedFile>(*this, std::move(*real), path);
}

Status RecordedDisk::rename(const std::string& from, const std::string& to) {
  const std::lock_guard lock(mutex_);
  return record({Kind::kRename, to, files_.at(from), from}, [&](const Change& c) {
    files_[to] = c.file;
    return files::system_disk().rename(from, to);
  });
}

Status RecordedDisk::remove(const std::string& path) {
  if (!files::may_exist(path)) return {};
  return record({Kind::kRemove, path}, [&](const Change&) { return files::system_disk().remove(path); });
}

Status RecordedDisk::make_directory(const std::string& path) {
  if (files::may_exist(path)) return {};
  return record({Kind::kMakeDirectory, path}, [&](const Change&) { return files::system_disk().make_directory(path); });
}

Status RecordedDisk::sync_directory(const std::string& path) {
  return record({Kind::kSyncDirectory, path}, {});
}

size_t RecordedDisk::changes() const {
  const std::lock_guard lock(mutex_);
  return changes_.size();
}

std::string RecordedDisk::content(size_t file, size_t point, Rng& rng) const {
  std::string bytes;
  size_t synced = 0;
  for (const Change& change : std::span(changes_).first(point)) {
    if (change.file != file) continue;
    if (change.kind == Kind::kAppend) bytes += change.text;
    if (change.kind == Kind::kTruncate) bytes.resize(change.size);
    synced = std::min(synced, bytes.size());
    if (change.kind != Kind::kSync) continue;
    if (change.failed) bytes.replace(synced, bytes.size(), bytes.size() - synced, '\0');
    synced = bytes.size();
  }
  const size_t size = bytes.size();
  const size_t kept[] = {synced, size, synced + rng.next() % (size - synced + 1)};
  bytes.resize(kept[rng.next() % std::size(kept)]);
  if (rng.next() % 2 == 0) bytes.resize(size);
  return bytes;
}

void RecordedDisk::cut_power(size_t point, Rng& rng, const std::string& directory) const {
  const std::lock_guard lock(mutex_);
  const auto moved = [&](const std::string& path) { return directory + path.substr(root_.size()); };
  std::map<std::string, size_t> last_sync;
  for (size_t i = 0; i < point; ++i) {
    if (changes_[i].kind == Kind::kSyncDirectory) last_sync[changes_[i].path] = i;
  }
  std::map<std::string, size_t> names;
  for (size_t i = 0; i < point; ++i) {
    const Change& change = changes_[i];
    const bool synced = i < last_sync[change.path.substr(0, change.path.rfind('/'))];
    if (!synced && rng.next() % 2 == 0) continue;
    if (change.kind == Kind::kCreate || change.kind == Kind::kRename) names[change.path] = change.file;
    if (change.kind == Kind::kRename) names.erase(change.text);
    if (change.kind == Kind::kRemove) names.erase(change.path);
    if (change.kind == Kind::kMakeDirectory) std::filesystem::create_directory(moved(change.path));
  }
  // The files of a directory that was lost cannot be made, and so are lost with it.
  for (const auto& [path, file] : names) std::ofstream(moved(path), std::ios::binary) << content(file, point, rng);
}

}  // namespace guccho::persistence
