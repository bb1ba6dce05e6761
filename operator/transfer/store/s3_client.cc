// Addresses of objects, and a connection for each thread.
#include "operator/transfer/store/s3_client.h"

#include <fmt/format.h>

#include "node/base/clock.h"
#include "operator/transfer/store/digest.h"
#include "operator/transfer/store/s3_replies.h"

namespace guccho::transfer {

S3Client::S3Client(std::string bucket, const S3Options& options, std::stop_token stop)
    : bucket_(std::move(bucket)), options_(options), stop_(std::move(stop)), credentials_(options.region) {
  std::string url = options.endpoint;
  // AWS' certificate covers no bucket with a dot in its name.
  const bool in_host_name =
      options.addressing.empty() ? url.empty() && !bucket_.contains('.') : options.addressing != "path";
  if (url.empty()) {
    url = fmt::format("https://s3.{}.amazonaws.com{}", options.region, options.region.starts_with("cn-") ? ".cn" : "");
  }
  if (in_host_name) url.insert(url.find("://") + 3, bucket_ + ".");
  while (url.ends_with('/')) url.pop_back();
  origin_ = url.substr(0, url.find('/', url.find("://") + 3));
  root_ = url.substr(origin_.size()) + (in_host_name ? "" : "/" + uri_escaped(bucket_));
  // Some stores check the signature against a Host without the default port, as AWS' libraries send it.
  const std::string_view default_port = origin_.starts_with("https:") ? ":443" : ":80";
  if (origin_.ends_with(default_port)) origin_.resize(origin_.size() - default_port.size());
}

std::string S3Client::uri_of(std::string_view key) const {
  return fmt::format("s3://{}/{}", bucket_, key);
}

Result<HttpReply> S3Client::call(const S3Request& request) {
  std::unique_lock lock(mutex_);
  std::unique_ptr<Http> http;
  const bool is_after_stop = request.cleans_up && stop_.stop_requested();
  if (is_after_stop) {
    http = std::make_unique<Http>(options_.authorities, std::stop_token(), Millis(0));
  } else if (idle_.empty()) {
    http = std::make_unique<Http>(options_.authorities, stop_, options_.patience);
  } else {
    http = std::move(idle_.back());
    idle_.pop_back();
  }
  lock.unlock();
  Result<HttpReply> reply = call_with(*http, request);
  lock.lock();
  if (!is_after_stop) idle_.push_back(std::move(http));
  if (!reply || is_refusal(request.method, *reply)) return fail(error_text(request, reply));
  trouble_.clear();
  return reply;
}

std::string S3Client::error_text(const S3Request& request, const Result<HttpReply>& reply) const {
  return fmt::format("{}: {}", uri_of(request.key), reply ? describe_refusal(*reply) : reply.error().text);
}

std::string S3Client::trouble() const {
  const std::lock_guard lock(mutex_);
  return trouble_;
}

Result<HttpReply> S3Client::call_with(Http& http, const S3Request& request) {
  const std::string path = request.key.empty() && !root_.empty() ? root_ : root_ + "/" + uri_escaped(request.key, true);
  const std::string query = query_text(request.query);
  Headers headers = request.headers;
  headers["host"] = origin_.substr(origin_.find("://") + 3);
  if (request.method == "PUT" || request.method == "POST") headers["content-type"] = "application/octet-stream";
  // A bucket with Object Lock takes no upload without a checksum.
  if (const std::string md5 = request.method == "PUT" ? md5_in_base64(request.body) : ""; !md5.empty()) {
    headers["content-md5"] = md5;
  }
  const bool creates = request.query.contains("uploads") || (request.method == "PUT" && request.query.empty());
  if (creates && !options_.encryption.empty()) headers["x-amz-server-side-encryption"] = options_.encryption;
  if (creates && !options_.kms_key.empty()) headers["x-amz-server-side-encryption-aws-kms-key-id"] = options_.kms_key;
  const auto note_trouble = [&](const Result<HttpReply>& reply) {
    const std::lock_guard lock(mutex_);
    trouble_ = error_text(request, reply);
  };
  const auto make_request = [&]() -> Result<HttpRequest> {
    const Result<AccessKey> key = credentials_.key(http);
    if (!key) return std::unexpected(key.error());
    return HttpRequest{.method = request.method,
                       .url = origin_ + path + (query.empty() ? "" : "?" + query),
                       .headers = signed_headers(headers, {request.method, path, query, request.body, options_.region},
                                                 *key, wall_now()),
                       .body = request.body,
                       .is_slow = request.method == "POST" && request.query.contains("uploadId")};
  };
  return http.call(make_request, note_trouble);
}

}  // namespace guccho::transfer
