// Telling files apart by their names.
#include "operator/transfer/restore/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "node/persistence/manifest.h"
#include "operator/transfer/backups/manifest.h"

namespace guccho::transfer {
namespace {

enum class FileRole : uint8_t { kUnrelated, kRdb, kAof, kAofManifest, kAofPart, kOfBackup, kPacked, kLookalike };

bool ends_with_any(std::string_view name, std::initializer_list<std::string_view> endings) {
  return std::ranges::any_of(endings, [&](std::string_view ending) { return name.ends_with(ending); });
}

FileRole role_of_file(std::string_view path) {
  std::string_view name = path.substr(path.rfind('/') + 1);
  if (name.ends_with(".gz")) name.remove_suffix(3);
  // Unfinished saves of redis-server, attributes of macOS, checksums, and a node's own notes.
  if (name.starts_with("temp-") || name.starts_with("._") ||
      ends_with_any(name, {".md5", ".sha1", ".sha256", ".lock", ".last-dump"}))
    return FileRole::kUnrelated;
  if (is_shard_file(name) || name == kManifestName) return FileRole::kOfBackup;
  if (name.ends_with(".manifest")) return FileRole::kAofManifest;
  if (ends_with_any(name, {".base.rdb", ".base.aof", ".incr.aof"})) return FileRole::kAofPart;
  if (name.ends_with(".rdb")) return FileRole::kRdb;
  if (name.ends_with(".aof")) return FileRole::kAof;
  if (!name.contains(".rdb") && !name.contains(".aof")) return FileRole::kUnrelated;
  const bool is_packed = ends_with_any(name, {".zst", ".xz", ".bz2", ".lz4", ".zip", ".tar", ".tgz", ".gpg", ".age"});
  return is_packed ? FileRole::kPacked : FileRole::kLookalike;
}

Result<FileChoice> choose_named_file(const std::string& place, const StoredFile& file) {
  const FileRole role = role_of_file(place);
  if (role != FileRole::kOfBackup && role != FileRole::kAofPart && role != FileRole::kAofManifest)
    return FileChoice{.files = {file}};
  return fail(fmt::format("{} is only a part of {}. Name its folder", place,
                          role == FileRole::kOfBackup ? "a backup" : "an AOF"));
}

}  // namespace

Result<FileChoice> choose_files(const std::string& place, const std::vector<StoredFile>& listed) {
  using enum FileRole;
  if (listed.size() == 1 && listed[0].name.empty()) return choose_named_file(place, listed[0]);
  std::map<FileRole, std::vector<StoredFile>> of;
  for (const StoredFile& file : listed) {
    const FileRole role = role_of_file(file.name);
    // redis-server keeps only the AOF in a folder of its own.
    const bool is_elsewhere = file.name.contains('/') && (role == kRdb || role == kAof || role == kPacked);
    of[is_elsewhere ? kLookalike : role].push_back(file);
  }
  const auto refuse = [&](const StoredFile& file, const std::string& why) {
    return fail(fmt::format("{}: {} {}", place, file.name, why));
  };
  std::vector<StoredFile> aofs = of[kAofManifest];
  aofs.insert(aofs.end(), of[kAof].begin(), of[kAof].end());
  if (!of[kPacked].empty()) return refuse(of[kPacked][0], "cannot be read. Unpack it, or move it away");
  if (!of[kOfBackup].empty()) return refuse(of[kOfBackup][0], "belongs to a backup. Unpack all of its files");
  if (!of[kAofPart].empty() && of[kAofManifest].empty())
    return refuse(of[kAofPart][0], "is a part of an AOF whose manifest is missing");
  if (aofs.size() > 1) return refuse(aofs[0], fmt::format("and {} are two AOFs. A restore takes one", aofs[1].name));
  if (!aofs.empty() && !of[kRdb].empty()) {
    return refuse(of[kRdb][0], fmt::format("lies beside the AOF {}, which may have newer writes. Name one of them",
                                           aofs[0].name.substr(0, aofs[0].name.find('/'))));
  }
  FileChoice out{.kind = of[kAofManifest].empty() ? FileChoice::Kind::kDataFiles : FileChoice::Kind::kAofManifest,
                 .files = aofs.empty() ? of[kRdb] : aofs};
  if (out.files.empty()) return fail(place + ": there is no backup, no file *.rdb and no AOF");
  for (const StoredFile& file : of[kLookalike]) out.left_out.push_back(file.name);
  return out;
}

Result<std::vector<StoredFile>> files_of_aof(const std::string& manifest_name, std::string_view manifest,
                                             const std::vector<StoredFile>& listed) {
  Result<persistence::Manifest> parsed = persistence::parse_manifest(manifest);
  if (!parsed) return fail(fmt::format("{}: {}", manifest_name, parsed.error().text));
  if (parsed->base) parsed->parts.insert(parsed->parts.begin(), *parsed->base);
  std::vector<StoredFile> files;
  for (const persistence::Manifest::Entry& entry : parsed->parts) {
    const std::string name = manifest_name.substr(0, manifest_name.rfind('/') + 1) + entry.name;
    auto found = std::ranges::find(listed, name, &StoredFile::name);
    if (found == listed.end()) found = std::ranges::find(listed, name + ".gz", &StoredFile::name);
    if (found == listed.end()) return fail(fmt::format("{} lists {}, which is missing", manifest_name, entry.name));
    files.push_back(*found);
  }
  return files;
}

}  // namespace guccho::transfer
