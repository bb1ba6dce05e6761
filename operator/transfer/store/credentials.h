// The access key for S3, from AWS' environment variables, web identity, EKS Pod Identity or the user's profile.
#pragma once

#include <mutex>
#include <optional>
#include <string>

#include "operator/transfer/store/http.h"
#include "operator/transfer/store/signature.h"

namespace guccho::transfer {

// Any thread.
class Credentials {
 public:
  explicit Credentials(std::string region) : region_(std::move(region)) {}

  Result<AccessKey> key(Http& http);

 private:
  Result<AccessKey> fetch(Http& http) const;

  const std::string region_;
  std::mutex mutex_;
  std::optional<AccessKey> key_;  // these two are guarded by mutex_
  Instant fetched_{};
};

}  // namespace guccho::transfer
