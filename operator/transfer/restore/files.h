// Which files of a place without backups make up the data. Pure.
#pragma once

#include "operator/transfer/store/store.h"

namespace guccho::transfer {

struct FileChoice {
  enum class Kind : uint8_t {
    kDataFiles,    // each has keys of its own
    kAofManifest,  // one file, which lists the others
  };
  Kind kind = Kind::kDataFiles;
  std::vector<StoredFile> files = {};
  std::vector<std::string> left_out = {};  // others that look like data
};

// `listed` is the listing of `place`. Refuses a place of which a restore would bring only a part, or an older state.
Result<FileChoice> choose_files(const std::string& place, const std::vector<StoredFile>& listed);
// The files that this manifest lists, in the order of loading.
Result<std::vector<StoredFile>> files_of_aof(const std::string& manifest_name, std::string_view manifest,
                                             const std::vector<StoredFile>& listed);

}  // namespace guccho::transfer
