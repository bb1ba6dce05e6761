// By libcurl.
#include "operator/transfer/store/http.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <array>
#include <condition_variable>

#include "node/base/clock.h"
#include "node/base/random.h"
#include "node/base/version.h"
#include "operator/transfer/store/s3_replies.h"

namespace guccho::transfer {
namespace {

constexpr Millis kLeastPatience{5000};
constexpr Millis kLongestPause{4000};
constexpr long kSlowRequestSeconds = 900;
constexpr Millis kFirstPause{200};
constexpr long kConnectSeconds = 10;

CURL* new_handle() {
  static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  return initialized == CURLE_OK ? curl_easy_init() : nullptr;
}

size_t keep_body(char* bytes, size_t /*one*/, size_t count, void* into) {
  auto& body = *static_cast<std::string*>(into);
  if (body.size() + count > Http::kMostReplyBytes) return 0;
  body.append(bytes, count);
  return count;
}

int is_stopped(void* stop, curl_off_t /*down*/, curl_off_t /*got*/, curl_off_t /*up*/, curl_off_t /*sent*/) {
  return static_cast<const std::stop_token*>(stop)->stop_requested() ? 1 : 0;
}

bool failure_may_pass(CURLcode code) {
  return code != CURLE_PEER_FAILED_VERIFICATION && code != CURLE_SSL_CACERT_BADFILE && code != CURLE_URL_MALFORMAT &&
         code != CURLE_UNSUPPORTED_PROTOCOL && code != CURLE_WRITE_ERROR && code != CURLE_ABORTED_BY_CALLBACK;
}

std::string header_of(CURL* curl, const char* name) {
  curl_header* header = nullptr;
  return curl_easy_header(curl, name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK ? header->value : "";
}

// Between half and all of `longest`, so that throttled programs do not return together.
void back_off(const std::stop_token& stop, Millis longest) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  const Millis pause = longest / 2 + Millis(random_seed() % static_cast<uint64_t>(longest.count() / 2));
  std::condition_variable_any().wait_for(lock, stop, pause, [] { return false; });
}

}  // namespace

Http::Http(std::string authorities, std::stop_token stop, Millis patience)
    : authorities_(std::move(authorities)),
      stop_(std::move(stop)),
      patience_(std::max(patience, kLeastPatience)),
      handle_(new_handle(), curl_easy_cleanup) {}

Result<HttpReply> Http::call(const std::function<Result<HttpRequest>()>& make_request,
                             const std::function<void(const Result<HttpReply>&)>& failed) {
  std::optional<Instant> since = failing_since_;  // make_request() may call this function for credentials
  for (Millis pause = kFirstPause;; pause = std::min(pause * 2, kLongestPause)) {
    const Result<HttpRequest> request = make_request();
    if (!request) return std::unexpected(request.error());
    bool may_pass = false;
    Result<HttpReply> reply = call_once(*request, may_pass);
    if (!may_pass) {
      failing_since_.reset();
      return reply;
    }
    if (!since) since = monotonic_now();
    failing_since_ = since;
    if (monotonic_now() - *since >= patience_ || stop_.stop_requested()) return reply;
    if (failed) failed(reply);
    back_off(stop_, pause);
  }
}

Result<HttpReply> Http::call_once(const HttpRequest& request, bool& may_pass) {
  CURL* curl = handle_.get();
  if (curl == nullptr) return fail("libcurl cannot start");
  // Without a value, curl leaves its own header of that name out.
  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers(curl_slist_append(nullptr, "Expect:"),
                                                                      curl_slist_free_all);
  for (const auto& [name, value] : request.headers) {
    curl_slist_append(headers.get(), fmt::format("{}: {}", name, value).c_str());
  }
  HttpReply reply;
  std::array<char, CURL_ERROR_SIZE> reason{};
  const std::string agent = fmt::format("guccho/{}", release_version());
  curl_easy_reset(curl);
  curl_easy_setopt(curl, CURLOPT_URL, request.url.c_str());
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);
  curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(curl, CURLOPT_USERAGENT, agent.c_str());
  if (request.method == "PUT" || request.method == "POST") {
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request.body.empty() ? "" : request.body.data());
  }
  if (!authorities_.empty()) curl_easy_setopt(curl, CURLOPT_CAINFO, authorities_.c_str());
  curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
  curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, kLeastBytesPerSecond);
  curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, request.is_slow ? kSlowRequestSeconds : kSlowSeconds);
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, reason.data());
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, keep_body);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &reply.body);
  curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, is_stopped);
  curl_easy_setopt(curl, CURLOPT_XFERINFODATA, &stop_);
  const CURLcode code = curl_easy_perform(curl);
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, nullptr);
  if (code != CURLE_OK) {
    may_pass = failure_may_pass(code);
    return fail(reason[0] != '\0' ? reason.data() : curl_easy_strerror(code));
  }
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &reply.status);
  reply.etag = header_of(curl, "ETag");
  reply.region = header_of(curl, "x-amz-bucket-region");
  may_pass = is_refusal(request.method, reply) && refusal_may_pass(reply);
  return reply;
}

}  // namespace guccho::transfer
