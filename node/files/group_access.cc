// The kubelet changes a volume's modes only when the pod's fsGroup changes, and not when its user does.
#include "node/files/group_access.h"

#include <sys/stat.h>

#include <filesystem>

namespace guccho::files {

void share_with_group(const std::string& directory) {
  namespace fs = std::filesystem;
  const auto has = [](const fs::file_status& status, fs::perms wanted) {
    return (status.permissions() & wanted) == wanted;
  };
  std::error_code error;
  if (!has(fs::status(directory, error), fs::perms::set_gid | fs::perms::group_all) || error) return;
  umask(umask(0) & ~static_cast<mode_t>(S_IRWXG));
  for (fs::recursive_directory_iterator at(directory, fs::directory_options::skip_permission_denied, error);
       !error && at != end(at); at.increment(error)) {
    std::error_code ignored;
    const fs::file_status status = at->symlink_status(ignored);
    if (!fs::is_symlink(status) && has(status, fs::perms::group_read | fs::perms::owner_write))
      fs::permissions(at->path(), fs::perms::group_write, fs::perm_options::add, ignored);
  }
}

}  // namespace guccho::files
