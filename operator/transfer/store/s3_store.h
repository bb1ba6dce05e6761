// Backups in a bucket of S3, or of a compatible storage.
#pragma once

#include "operator/transfer/store/store.h"

namespace guccho::transfer {

// `place` is "BUCKET/PREFIX".
Result<std::unique_ptr<Store>> open_s3_store(const std::string& place, S3Options options, std::stop_token stop);

}  // namespace guccho::transfer
