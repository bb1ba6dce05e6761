// Backups in a folder. Only their owner may read the files, and also their group if the folder above passes that on.
#pragma once

#include "operator/transfer/store/store.h"

namespace guccho::transfer {

std::unique_ptr<Store> open_folder_store(const std::string& path);

}  // namespace guccho::transfer
