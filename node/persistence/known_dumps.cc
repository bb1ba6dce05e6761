// Fingerprints, the note, and keeping a file that the node does not know.
#include "node/persistence/known_dumps.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "node/base/crc.h"
#include "node/base/log.h"
#include "node/files/data_dir.h"
#include "node/files/new_file.h"
#include "node/persistence/aof_files.h"

namespace guccho::persistence {
namespace {

constexpr const char* kNoteSuffix = "last-dump";
constexpr const char* kNoDump = "none";

std::string dump_path(const config::Config& config) {
  return config.dir + "/" + config.dbfilename;
}

std::string note_name(const AofNames& names) {
  return names.stem + "." + kNoteSuffix;
}

}  // namespace

std::string fingerprint_of(const files::Readable& dump) {
  const uint64_t size = std::min<uint64_t>(dump.size, 4096);
  uint64_t crc = 0;
  for (const uint64_t offset : {uint64_t{0}, dump.size - size}) {
    std::string bytes(size, '\0');
    bytes.resize(files::read_at(dump.descriptor.get(), offset, bytes.data(), bytes.size()).value_or(0));
    crc = crc64(crc, bytes);
  }
  // The CRC of bytes that end with their own CRC is always 0, so the file's checksum is also named as it is.
  uint64_t checksum = 0;
  const uint64_t last = dump.size - std::min<uint64_t>(dump.size, sizeof checksum);
  (void)files::read_at(dump.descriptor.get(), last, reinterpret_cast<char*>(&checksum), sizeof checksum);
  return fmt::format("{}-{:016x}-{:016x}", dump.size, crc, checksum);
}

std::optional<std::string> read_dump_note(const config::Config& config) {
  const AofNames names(config);
  const Result<std::string> text = files::read_whole_file(names.path(note_name(names)));
  if (!text) return std::nullopt;
  return text->substr(0, text->find_first_of("\r\n"));
}

void KnownDumps::add(const config::Config& config, std::string fingerprint) {
  by_path_[dump_path(config)] = std::move(fingerprint);
}

void KnownDumps::add_present(const config::Config& config) {
  if (const auto file = files::open_for_reading(dump_path(config))) add(config, fingerprint_of(*file));
}

Status KnownDumps::make_way(const config::Config& config) {
  const std::string path = dump_path(config);
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return {};
  const auto file = files::open_for_reading(path);
  if (file && (file->size == 0 || fingerprint_of(*file) == by_path_[path])) return {};
  const std::string kept = files::path_to_keep(path);
  if (Status s = disk_.rename(path, kept); !s) return s;
  log::warning("This node has not loaded '{}', and keeps it as '{}'. Remove that file if you do not need it.", path,
               kept);
  return disk_.sync_directory(config.dir);
}

void KnownDumps::write_note(const config::Config& config) {
  const AofNames names(config);
  const std::string& known = by_path_[dump_path(config)];
  const std::string text = known.empty() ? kNoDump : known;
  if (!files::may_exist(names.path(names.manifest())) || read_dump_note(config) == text) return;
  files::NewFile note(disk_, names.directory, names.temporary(kNoteSuffix));
  note.append(text + "\n");
  const Status written = note.commit(note_name(names));
  if (written) return;
  log::warning("The snapshot file is not noted beside the AOF: {}", written.error().text);
  (void)disk_.remove(names.path(note_name(names)));
}

}  // namespace guccho::persistence
