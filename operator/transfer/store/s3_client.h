// Signed requests to one bucket.
#pragma once

#include <memory>
#include <mutex>
#include <vector>

#include "operator/transfer/store/credentials.h"
#include "operator/transfer/store/store.h"

namespace guccho::transfer {

struct S3Request {
  std::string method = "GET";
  std::string key = {};  // empty: the bucket
  Query query = {};
  std::string_view body = {};
  Headers headers = {};
  bool cleans_up = false;  // it is sent after a stop too
};

// Any thread.
class S3Client {
 public:
  // `options` has a region. Without an endpoint, AWS is meant.
  S3Client(std::string bucket, const S3Options& options, std::stop_token stop);

  // A refusal is an error, with the server's code.
  Result<HttpReply> call(const S3Request& request);
  std::string uri_of(std::string_view key) const;
  // As Store::trouble().
  std::string trouble() const;

 private:
  std::string error_text(const S3Request& request, const Result<HttpReply>& reply) const;
  Result<HttpReply> call_with(Http& http, const S3Request& request);

  const std::string bucket_;
  const S3Options options_;
  const std::stop_token stop_;
  std::string origin_;  // "https://host:port"
  std::string root_;    // the path before a key
  Credentials credentials_;
  mutable std::mutex mutex_;  // guards the rest
  std::vector<std::unique_ptr<Http>> idle_;
  std::string trouble_;
};

}  // namespace guccho::transfer
