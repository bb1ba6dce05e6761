// Addresses of objects, and a connection for each thread.
#include "operator/transfer/store/s3_client.h"

#include <fmt/format.h>

#include "node/base/clock.h"
#include "operator/transfer/store/xml.h"

namespace guccho::transfer {

S3Client::S3Client(std::string bucket, const S3Options& options, std::stop_token stop)
    : bucket_(std::move(bucket)), options_(options), stop_(std::move(stop)), credentials_(options.region) {
  std::string url = options.endpoint;
  // AWS' certificate covers no bucket with a dot in its name.
  const bool in_host_name = url.empty() && !bucket_.contains('.');
  if (url.empty()) {
    url = fmt::format("https://{}s3.{}.amazonaws.com{}", in_host_name ? bucket_ + "." : "", options.region,
                      options.region.starts_with("cn-") ? ".cn" : "");
  }
  while (url.ends_with('/')) url.pop_back();
  origin_ = url.substr(0, url.find('/', url.find("://") + 3));
  root_ = url.substr(origin_.size()) + (in_host_name ? "" : "/" + uri_escaped(bucket_));
}

std::string S3Client::uri_of(std::string_view key) const {
  return fmt::format("s3://{}/{}", bucket_, key);
}

Result<HttpReply> S3Client::call(const S3Request& request) {
  std::unique_lock lock(mutex_);
  std::unique_ptr<Http> http;
  if (idle_.empty() || request.cleans_up) {
    http = std::make_unique<Http>(options_.authorities, request.cleans_up ? std::stop_token() : stop_);
  } else {
    http = std::move(idle_.back());
    idle_.pop_back();
  }
  lock.unlock();
  Result<HttpReply> reply = call_with(*http, request);
  lock.lock();
  if (!request.cleans_up) idle_.push_back(std::move(http));
  if (reply && reply->status / 100 == 2) return reply;
  return fail(fmt::format("{}: {}", uri_of(request.key),
                          reply ? describe_refusal(reply->status, reply->body) : reply.error().text));
}

Result<HttpReply> S3Client::call_with(Http& http, const S3Request& request) {
  const std::string path = request.key.empty() && !root_.empty() ? root_ : root_ + "/" + uri_escaped(request.key, true);
  const std::string query = query_text(request.query);
  Headers headers = request.headers;
  headers["host"] = origin_.substr(origin_.find("://") + 3);
  if (request.method == "PUT" || request.method == "POST") headers["content-type"] = "application/octet-stream";
  return http.call([&]() -> Result<HttpRequest> {
    const Result<AccessKey> key = credentials_.key(http);
    if (!key) return std::unexpected(key.error());
    return HttpRequest{.method = request.method,
                       .url = origin_ + path + (query.empty() ? "" : "?" + query),
                       .headers = signed_headers(headers, {request.method, path, query, request.body, options_.region},
                                                 *key, wall_now()),
                       .body = request.body};
  });
}

}  // namespace guccho::transfer
