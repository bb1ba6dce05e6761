// Which kind of store a place is.
#include "operator/transfer/store/store.h"

#include <fmt/format.h>

#include "operator/transfer/store/folder_store.h"
#include "operator/transfer/store/s3_store.h"

namespace guccho::transfer {

Result<std::unique_ptr<Store>> open_store(const std::string& place, const S3Options& options, std::stop_token stop) {
  constexpr std::string_view kScheme = "s3://";
  if (place.starts_with(kScheme)) return open_s3_store(place.substr(kScheme.size()), options, std::move(stop));
  if (place.empty() || place.contains("://")) {
    return fail(fmt::format("'{}' is no place for backups: give a folder or s3://BUCKET/PREFIX", place));
  }
  return open_folder_store(place);
}

}  // namespace guccho::transfer
