// Decides who may use the node's files: its user, and a group only if the data directory names one. Others never may.
#pragma once

#include <sys/types.h>

#include <span>
#include <string>

namespace guccho::files {

// The modes for open() and mkdir().
mode_t new_file_mode();
mode_t new_directory_mode();

// Call one of these two before any thread starts. Both also close the files that exist, unless another user owns them.

// The group gets its rights on `directory` if that has the set-group-ID bit, and otherwise none. The directory may have
// files of other programs, so only the entries whose names begin with one of `own_names` are closed.
void restrict_to_owner(const std::string& directory, std::span<const std::string> own_names);
// For a pod's volume. The group may also write the files, so that another user of that group can take them over.
void restrict_to_group(const std::string& volume);

}  // namespace guccho::files
