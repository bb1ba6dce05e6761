// Loading a data set that was received or saved.
#include "node/dataset/load.h"

#include <sys/stat.h>
#include <unistd.h>

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "node/commands/log_notes.h"
#include "node/dataset/room.h"
#include "node/files/disk.h"
#include "node/locks/commit_record.h"
#include "node/rdb/reader.h"

namespace guccho::dataset {
namespace {

// A worker builds the keys of one chunk in about a millisecond.
constexpr size_t kChunk = 128 * 1024;

// A chunk of compressed values may expand to 11 MB, so the reader also paces itself after so many bytes of records.
constexpr size_t kPacedBytes = 512 * 1024;

uint64_t size_of_file(int fd) {
  struct stat facts {};
  return fstat(fd, &facts) == 0 ? static_cast<uint64_t>(facts.st_size) : UINT64_MAX;
}

// Reads a file and keeps nothing of it.
class FileReader : public rdb::RecordSink {
 public:
  enum class Use : bool { kCheck, kLoad };
  FileReader(int fd, Use use)
      : fd_(fd),
        reader_(*this, rdb::Parts{.stream_bytes = size_of_file(fd), .drops_long_elements = use == Use::kCheck}) {}

  Status record(rdb::Record&&) override { return {}; }
  Status aux(std::string_view, std::string_view) override { return {}; }
  Status function(std::string_view) override { return {}; }

  // From the start of the file to the end of the RDB.
  Status read(const OnProgress& progress) {
    std::vector<char> chunk(kChunk);
    for (uint64_t at = 0; !reader_.finished();) {
      const Result<size_t> read = files::read_at(fd_, at, chunk.data(), chunk.size());
      if (!read) return fail("cannot read the file: " + read.error().text);
      if (*read == 0) return reader_.end_of_input();
      const Result<size_t> taken = reader_.feed({chunk.data(), *read});
      if (!taken) return fail(taken.error().text);
      if (Status s = progress(*taken); !s) return s;
      at += *read;
    }
    return {};
  }
  uint64_t offset() const { return reader_.offset(); }

 private:
  const int fd_;
  rdb::Reader reader_;
};

class CheckingReader final : public FileReader {
 public:
  CheckingReader(int fd, uint32_t databases) : FileReader(fd, Use::kCheck), databases_(databases) {}
  Status record(rdb::Record&& record) override {
    least_bytes_ += (record.first ? record.key.size() : 0) + record.sizes().least_stored;
    return {};
  }
  Status select(uint64_t database) override { return select_database(db_, database, databases_); }
  Status make_room(uint64_t bytes) override { return check_room(bytes); }
  uint64_t least_bytes() const { return least_bytes_; }

 private:
  const uint32_t databases_;
  Database db_;
  uint64_t least_bytes_ = 0;
};

struct AuxReader final : FileReader {
  explicit AuxReader(int fd) : FileReader(fd, Use::kCheck) {}
  Status aux(std::string_view name, std::string_view value) override {
    fields.emplace_back(name, value);
    return {};
  }
  Status make_room(uint64_t) override { return fail("the keys have begun"); }
  rdb::AuxFields fields;
};

class TargetReader final : public FileReader {
 public:
  TargetReader(int fd, LoadTarget& target) : FileReader(fd, Use::kLoad), target_(target) {}
  Status record(rdb::Record&& record) override {
    const size_t size = rdb::memory_of(record);
    target_.record(offset(), std::move(record), size);
    unpaced_ += size;
    return unpaced_ >= kPacedBytes ? pace() : Status();
  }
  Status string_record(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) override {
    target_.string_record(offset(), key, value, expiry);
    return {};
  }
  Status select(uint64_t database) override { return target_.select(database); }
  Status function(std::string_view code) override { return target_.library(code); }
  Status aux(std::string_view name, std::string_view value) override {
    if (name == kIntakeField) target_.intake_mark(IntakeMark::read(value));
    if (name == kCheckpointsField) target_.checkpoints(value);
    if (name == commands::kCatalogField) return target_.index_catalog(value);
    return name == locks::kCommitField ? target_.commit_record(value) : Status();
  }
  Status make_room(uint64_t bytes) override { return target_.make_room(bytes); }
  Status pace() {
    unpaced_ = 0;
    return target_.pace();
  }

 private:
  LoadTarget& target_;
  size_t unpaced_ = 0;
};

// Runs inside the exclusive section, after the data was erased.
class SectionReader final : public FileReader {
 public:
  enum class Limit : bool { kIgnored, kAsked };
  SectionReader(int fd, Host& node, Limit limit) : FileReader(fd, Use::kLoad), node_(node), limit_(limit) {}
  Status record(rdb::Record&& record) override {
    unpaced_ += rdb::memory_of(record);
    if (Status s = unpaced_ >= kPacedBytes ? make_room(std::exchange(unpaced_, 0)) : Status(); !s) return s;
    store::Keyspace& keyspace = node_.worker(node_.owner_of(key_slot(record.key))).databases()[db_];
    return load_new_key(keyspace, std::move(record));
  }
  Status select(uint64_t database) override { return select_database(db_, database, node_.database_count()); }
  Status function(std::string_view code) override { return node_.load_library(code); }
  Status aux(std::string_view name, std::string_view value) override {
    if (name == kIntakeField) node_.set_intake_mark(IntakeMark::read(value));
    if (name == kCheckpointsField) node_.update_checkpoints(value);
    if (name == commands::kCatalogField) return node_.load_index_catalog(value);
    return name == locks::kCommitField ? node_.take_commit_record(value) : Status();
  }

  // Clients wait while the old data is freed here. So a load of little data leaves that to the workers' later turns.
  Status make_room(uint64_t bytes) override {
    if (!std::exchange(freed_, true)) {
      for (store::Keyspace* keyspace : node_.keyspaces()) {
        while (keyspace->free_step(SIZE_MAX)) {
        }
      }
      give_back_free_memory();
    }
    return limit_ == Limit::kAsked ? check_room(bytes) : Status();
  }

 private:
  Host& node_;
  const Limit limit_;
  Database db_;
  size_t unpaced_ = 0;
  bool freed_ = false;
};

Status load_in_section(Host& node, const discard::Permit& permit, int fd, SectionReader::Limit limit) {
  node.clear_data(permit);
  return SectionReader(fd, node, limit).read([](size_t) { return Status(); });
}

OnProgress calling(const std::function<void()>& between) {
  return [&between](size_t) {
    between();
    return Status();
  };
}

}  // namespace

Status check_rdb(int fd, uint32_t databases, const std::function<void()>& between) {
  CheckingReader reader(fd, databases);
  if (Status s = reader.read(calling(between)); !s) return s;
  char more = 0;
  if (pread(fd, &more, 1, static_cast<off_t>(reader.offset())) == 0) return check_data_fits(reader.least_bytes());
  return fail("bytes after its end at offset " + std::to_string(reader.offset()));
}

rdb::AuxFields read_aux_fields(int fd) {
  AuxReader reader(fd);
  (void)reader.read([](size_t) -> Status { return fail("the first chunk has them all"); });
  return std::move(reader.fields);
}

Result<uint64_t> read_rdb(int fd, LoadTarget& target, const OnProgress& progress) {
  TargetReader reader(fd, target);
  const Status read = reader.read([&](size_t bytes) {
    const Status paced = reader.pace();
    return paced ? progress(bytes) : paced;
  });
  if (Status applied = target.finish_file(); !applied) return fail(applied.error().text);
  if (!read) return fail(read.error().text);
  return reader.offset();
}

Status replace_data(Host& node, const discard::Permit& permit, Wakeup& wakeup, int fd,
                    const std::function<void()>& between) {
  node.run_exclusively([&] { node.clear_data(permit); });
  Loader loader(node, wakeup, between);
  loader.wait_until_freed();
  give_back_free_memory();
  if (const auto read = read_rdb(fd, loader, calling(between)); !read) return fail(read.error().text);
  return {};
}

Status replace_data_at_once(Host& node, const discard::Permit& permit, int fd) {
  return load_in_section(node, permit, fd, SectionReader::Limit::kAsked);
}

Status reload_data_at_once(Host& node, int fd) {
  return load_in_section(node, discard::pass_by_order(), fd, SectionReader::Limit::kIgnored);
}

}  // namespace guccho::dataset
