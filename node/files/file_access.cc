// The kubelet changes a volume's modes only when the pod's fsGroup changes, and never those of a hostPath or NFS
// volume.
#include "node/files/file_access.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

namespace guccho::files {
namespace {

namespace fs = std::filesystem;

mode_t group_rights = 0;

// A file that the group cannot read is private on purpose, such as the folder of the admin socket.
void restrict_entry(const fs::path& path, bool lets_group_write) {
  struct stat facts{};
  if (lstat(path.c_str(), &facts) != 0 || S_ISLNK(facts.st_mode)) return;
  mode_t mode = facts.st_mode & (S_ISGID | S_IRWXU | group_rights);
  if (lets_group_write && (mode & S_IRGRP) != 0 && (mode & S_IWUSR) != 0) mode |= S_IWGRP;
  if (mode != (facts.st_mode & ALLPERMS)) chmod(path.c_str(), mode);
  if (!S_ISDIR(facts.st_mode)) return;
  std::error_code error;
  for (fs::directory_iterator at(path, error); !error && at != end(at); at.increment(error))
    restrict_entry(at->path(), lets_group_write);
}

}  // namespace

mode_t new_file_mode() {
  return new_directory_mode() & DEFFILEMODE;
}

mode_t new_directory_mode() {
  return S_IRWXU | group_rights;
}

void restrict_to_owner(const std::string& directory, std::span<const std::string> own_names) {
  struct stat facts{};
  const bool names_group = stat(directory.c_str(), &facts) == 0 && (facts.st_mode & S_ISGID) != 0;
  group_rights = names_group ? facts.st_mode & S_IRWXG : 0;
  std::error_code error;
  for (fs::directory_iterator at(directory, error); !error && at != end(at); at.increment(error)) {
    const std::string name = at->path().filename();
    const auto begins_name = [&name](const std::string& own) { return !own.empty() && name.starts_with(own); };
    if (std::ranges::any_of(own_names, begins_name)) restrict_entry(at->path(), false);
  }
}

void restrict_to_group(const std::string& volume) {
  group_rights = S_IRWXG;
  umask(umask(0) & ~group_rights);
  std::error_code error;
  for (fs::directory_iterator at(volume, error); !error && at != end(at); at.increment(error))
    restrict_entry(at->path(), true);
}

}  // namespace guccho::files
