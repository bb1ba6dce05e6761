// Which kind of store a place is.
#include "operator/transfer/store/store.h"

#include <fmt/format.h>

#include "operator/transfer/store/folder_store.h"
#include "operator/transfer/store/s3_store.h"

namespace guccho::transfer {

Status write_whole_file(Store& store, const std::string& name, std::string_view bytes) {
  const Result<std::unique_ptr<NewFile>> file = store.create(name);
  const Status written = file ? (*file)->write(bytes) : std::unexpected(file.error());
  return written ? (*file)->finish([](uint64_t) {}) : written;
}

Result<std::unique_ptr<Store>> open_store(const std::string& place, const S3Options& options, std::stop_token stop) {
  constexpr std::string_view kScheme = "s3://";
  if (place.starts_with(kScheme)) return open_s3_store(place.substr(kScheme.size()), options, std::move(stop));
  if (place.empty() || place.contains("://") || place.starts_with("s3:")) {
    return fail(fmt::format("'{}' is no place for backups: give a folder or s3://BUCKET/PREFIX", place));
  }
  if (!(options.endpoint + options.region + options.authorities + options.addressing + options.encryption +
        options.kms_key)
           .empty()) {
    return fail(fmt::format("'{}' is a local path, but a flag for S3 is given. Write s3://BUCKET/PREFIX", place));
  }
  return open_folder_store(place);
}

}  // namespace guccho::transfer
