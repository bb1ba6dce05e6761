// Loading a data set that was received or saved.
#include "node/dataset/load.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "node/rdb/reader.h"

namespace guccho::dataset {
namespace {

// A worker builds the keys of one chunk in about a millisecond.
constexpr size_t kChunk = 128 * 1024;

// Reads a file and keeps nothing of it.
class FileReader : public rdb::RecordSink {
 public:
  Status record(rdb::Record&&) override { return {}; }
  Status aux(std::string_view, std::string_view) override { return {}; }
  Status function(std::string_view) override { return {}; }

  // From the start of the file to the end of the RDB.
  Status read(int fd, const OnProgress& progress) {
    std::vector<char> chunk(kChunk);
    for (off_t at = 0; !reader_.finished();) {
      const ssize_t n = pread(fd, chunk.data(), chunk.size(), at);
      if (n < 0 && errno == EINTR) continue;
      if (n < 0) return fail(std::string("cannot read the file: ") + std::strerror(errno));
      if (n == 0) return reader_.end_of_input();
      const Result<size_t> taken = reader_.feed({chunk.data(), static_cast<size_t>(n)});
      if (!taken) return fail(taken.error().text);
      if (Status s = progress(*taken); !s) return s;
      at += n;
    }
    return {};
  }
  uint64_t offset() const { return reader_.offset(); }

 private:
  rdb::Reader reader_{*this};
};

struct CheckingReader final : FileReader {
  Status select(uint64_t database) override { return select_database(db, database, databases); }
  uint32_t databases = 0;
  Database db;
};

struct AuxReader final : FileReader {
  Status aux(std::string_view name, std::string_view value) override {
    fields.emplace_back(name, value);
    return {};
  }
  rdb::AuxFields fields;
};

class TargetReader final : public FileReader {
 public:
  explicit TargetReader(LoadTarget& target) : target_(target) {}
  Status record(rdb::Record&& record) override {
    target_.record(offset(), std::move(record), offset() - std::exchange(last_offset_, offset()));
    return {};
  }
  Status string_record(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) override {
    last_offset_ = offset();
    target_.string_record(offset(), key, value, expiry);
    return {};
  }
  Status select(uint64_t database) override { return target_.select(database); }
  Status function(std::string_view code) override { return target_.library(code); }

 private:
  LoadTarget& target_;
  uint64_t last_offset_ = 0;
};

class SectionReader final : public FileReader {
 public:
  explicit SectionReader(Host& node) : node_(node) {}
  Status record(rdb::Record&& record) override {
    store::Keyspace& keyspace = node_.worker(node_.owner_of(key_slot(record.key))).databases()[db_];
    return load_new_key(keyspace, std::move(record));
  }
  Status select(uint64_t database) override { return select_database(db_, database, node_.database_count()); }
  Status function(std::string_view code) override { return node_.load_library(code); }

 private:
  Host& node_;
  Database db_;
};

OnProgress calling(const std::function<void()>& between) {
  return [&between](size_t) {
    between();
    return Status();
  };
}

}  // namespace

Status check_rdb(int fd, uint32_t databases, const std::function<void()>& between) {
  CheckingReader reader;
  reader.databases = databases;
  if (Status s = reader.read(fd, calling(between)); !s) return s;
  char more = 0;
  if (pread(fd, &more, 1, static_cast<off_t>(reader.offset())) == 0) return {};
  return fail("bytes after its end at offset " + std::to_string(reader.offset()));
}

rdb::AuxFields read_aux_fields(int fd) {
  AuxReader reader;
  (void)reader.read(fd, [](size_t) -> Status { return fail("the first chunk has them all"); });
  return std::move(reader.fields);
}

Result<uint64_t> read_rdb(int fd, LoadTarget& target, const OnProgress& progress) {
  TargetReader reader(target);
  const Status read = reader.read(fd, [&](size_t bytes) {
    const Status paced = target.pace();
    return paced ? progress(bytes) : paced;
  });
  if (Status applied = target.finish_file(); !applied) return fail(applied.error().text);
  if (!read) return fail(read.error().text);
  return reader.offset();
}

Status replace_data(Host& node, Wakeup& wakeup, int fd, const std::function<void()>& between) {
  node.run_exclusively([&] { node.clear_data(); });
  Loader loader(node, wakeup, between);
  if (const auto read = read_rdb(fd, loader, calling(between)); !read) return fail(read.error().text);
  return {};
}

Status replace_data_at_once(Host& node, int fd) {
  node.clear_data();
  return SectionReader(node).read(fd, [](size_t) { return Status(); });
}

}  // namespace guccho::dataset
