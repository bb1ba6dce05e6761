// Lets the volume's group write the node's files, so that another user of that group can take them over.
#pragma once

#include <string>

namespace guccho::files {

// Acts only on a directory that hands its group to new files, as a pod's fsGroup makes it. It changes the umask, so
// call it before any thread starts. Files of other owners stay as they are.
void share_with_group(const std::string& directory);

}  // namespace guccho::files
