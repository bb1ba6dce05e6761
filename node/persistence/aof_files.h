// The files of the AOF, and the order of writes and syncs by which they load after a power cut at any moment. A "part"
// is an incremental file. One thread at a time.
//
// Two rules give the order. A file and its name are on disk before a manifest lists it. A part is synced before a
// manifest lists a later one, since only the last part may be torn.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/config/config.h"
#include "node/files/new_file.h"
#include "node/persistence/aof_checksum.h"
#include "node/persistence/manifest.h"
#include "node/persistence/mark.h"

namespace guccho::persistence {

struct AofNames {
  explicit AofNames(const config::Config& config)
      : parent(config.dir), directory(parent + "/" + config.appenddirname), stem(config.appendfilename) {}

  std::string path(const std::string& name) const { return directory + "/" + name; }
  std::string manifest() const { return stem + ".manifest"; }
  std::string temporary(const std::string& what) const { return "temp-" + stem + "." + what; }

  std::string parent;
  std::string directory;
  std::string stem;
};

// Nothing: there is no AOF. Fails when its files are there without a manifest.
Result<std::optional<Manifest>> read_manifest(const AofNames& names);

class AofFiles {
 public:
  AofFiles(files::Disk& disk, AofNames names) : disk_(disk), names_(std::move(names)) {}

  // Makes and locks the directory, reads the manifest, and removes our temporary files. Does nothing a second time.
  Status open();
  // The listed files were loaded, so a new base may replace them. Otherwise they stay, with a copy of their manifest.
  void note_loaded() { loaded_ = true; }
  // The listed files were loaded, so new parts continue them. The last part is cut to this size and synced.
  Status resume(uint64_t last_part_size);
  // New parts do not continue the listed files, which stay as they are until install_base().
  void detach();
  // Whether a restart would load what is appended.
  bool is_attached() const { return attached_; }

  // After an error of these, only detach() helps.
  // Returns the sequence number of the new part.
  Result<int64_t> begin_part(const Mark& mark);
  Status sync() { return part_->sync(); }
  // `base` holds the data at the beginning of `first_part`. The files before it become history.
  Status install_base(files::NewFile& base, int64_t first_part);
  Status mark_end(int64_t offset);

  // `is_last`: the bytes end a write, and the line with the checksum is added to them. After an error, cut_back() to
  // the end of the last write allows another attempt.
  Status append(std::string& commands, bool is_last);
  // Before append(): a line with the Unix time, unless the last such line of this part has the same.
  Status note_time(int64_t seconds);
  Status cut_back();
  Status check_room() { return part_->check_room(); }

  // To remove a large file takes long, so another thread does it between these two.
  std::vector<std::string> history() const;
  Status forget_history();

  uint64_t size() const { return size_; }
  uint64_t base_size() const { return base_size_; }
  size_t part_count() const { return listed_.parts.size(); }

 private:
  Status remove_leftovers(bool has_manifest);
  Manifest::Entry unused_name(int64_t& sequence, std::string_view kind);
  std::string unlisted_path(const Manifest::Entry& part) const { return names_.path("temp-" + part.name); }
  Status append_bytes(std::string_view bytes);
  Status keep_listed_files();
  Status name_files(files::NewFile& base, const std::string& base_name);
  Status write_first_manifest(Manifest next, files::NewFile& base);
  Status write_manifest(Manifest next);
  void measure();

  files::Disk& disk_;
  const AofNames names_;
  Descriptor lock_;
  Manifest listed_;
  std::vector<Manifest::Entry> unlisted_;  // parts since detach(), under temporary names
  std::vector<Manifest::Entry> named_;     // by this process; an error may have left some outside of the manifest
  bool attached_ = false;
  bool loaded_ = false;  // this process has loaded or written the listed files
  bool kept_ = false;    // or has saved a copy of their manifest
  int64_t base_sequence_ = 0;
  int64_t part_sequence_ = 0;

  std::unique_ptr<files::File> part_;
  struct PartEnd {
    uint64_t size = 0;
    int64_t offset = 0;
  };
  PartEnd end_;
  PartEnd whole_end_;  // of the last write
  AofChecksum checksum_;
  AofChecksum whole_checksum_;
  int64_t noted_time_ = 0;
  bool part_is_empty_ = false;
  uint64_t size_ = 0;
  uint64_t base_size_ = 0;
};

}  // namespace guccho::persistence
