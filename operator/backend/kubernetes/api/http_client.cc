// The client over the network: what is tried again and what is not.
#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>

#include "node/base/version.h"
#include "operator/backend/kubernetes/api/client.h"
#include "operator/backend/kubernetes/api/exchange.h"
#include "operator/backend/kubernetes/api/token.h"
#include "operator/backend/kubernetes/api/warning_log.h"

namespace guccho::ops::kube {
namespace {

using nlohmann::json;

constexpr size_t kMostReply = size_t{64} << 20;
constexpr size_t kMostLine = size_t{32} << 20;  // of a stream; an object has at most 1.5 MiB in the server's storage
// A request that did not arrive, or a read whose connection was cut, is sent this often, with a wait before that
// doubles.
constexpr int kMostTries = 3;
constexpr Millis kFirstWait{100};

std::string_view word_of(Method method) {
  switch (method) {
    case Method::kGet:
      return "GET";
    case Method::kPost:
      return "POST";
    case Method::kPut:
      return "PUT";
    case Method::kPatch:
      return "PATCH";
    case Method::kDelete:
      return "DELETE";
  }
  return "?";
}

// All but the characters that no part of a URL gives a meaning to.
void put_encoded(std::string& out, std::string_view text) {
  for (const char c : text) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
                       c == '.' || c == '_' || c == '~';
    if (plain) {
      out += c;
    } else {
      out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
}

std::string target_of(const Request& request) {
  std::string out = request.path;
  char separator = '?';
  for (const auto& [name, value] : request.query) {
    out += std::exchange(separator, '&');
    put_encoded(out, name);
    out += '=';
    put_encoded(out, value);
  }
  return out;
}

// False if a stop was requested first.
bool wait_for(Micros time, const std::stop_token& stop) {
  std::mutex mutex;
  std::condition_variable_any never;
  std::unique_lock lock(mutex);
  never.wait_for(lock, stop, time, [] { return false; });
  return !stop.stop_requested();
}

class HttpClient final : public Client {
 public:
  HttpClient(Endpoint endpoint, const Config& config) : endpoint_(std::move(endpoint)), token_(config) {}

  ApiResult<Reply> call(const Request& request, const CallContext& context) override;
  ApiResult<void> stream(const Request& request, const std::function<bool(std::string_view)>& line,
                         const CallContext& context) override;

 private:
  struct Try {
    ApiResult<Reply> result;
    std::optional<Millis> again{};  // may be tried again after this time
    bool refused = false;           // our token was
  };
  Outgoing outgoing(const Request& request, const std::string& token) const;
  Try try_once(const Request& request, const std::string& token, Instant deadline, const std::stop_token& stop);

  const Endpoint endpoint_;
  Token token_;
  WarningLog warnings_;
};

ApiError error_without_answer(const Request& request, const Broken& broken) {
  const bool may_have_happened = request.method != Method::kGet && broken.sent;
  return {{fmt::format("{} {}: {}", word_of(request.method), request.path, broken.text)},
          may_have_happened ? Failure::kUnanswered : Failure::kUnavailable};
}

// The body of an answer that has an end.
ApiResult<std::string> read_all(Exchange& exchange, const Request& request) {
  std::string body;
  for (;;) {
    auto piece = exchange.read();
    if (!piece) return std::unexpected(error_without_answer(request, piece.error()));
    if (piece->empty()) return body;
    body += *piece;
    if (body.size() > kMostReply) {
      return fail(request.method == Method::kGet ? Failure::kTooLarge : Failure::kUnanswered,
                  fmt::format("{} {}: the answer has more than {} MiB", word_of(request.method), request.path,
                              kMostReply >> 20));
    }
  }
}

ApiError refusal(const Request& request, int status, const std::string& body) {
  ApiError error = error_of(request.method != Method::kGet, status, json::parse(body, nullptr, false));
  error.text = fmt::format("{} {}: {}", word_of(request.method), request.path, error.text);
  return error;
}

Outgoing HttpClient::outgoing(const Request& request, const std::string& token) const {
  Outgoing out{.method = word_of(request.method), .target = target_of(request)};
  out.headers = {{"Accept", "application/json"}, {"User-Agent", "guccho-operator/" + std::string(release_version())}};
  if (!token.empty()) out.headers.emplace_back("Authorization", "Bearer " + token);
  if (!request.body.is_null()) {
    out.headers.emplace_back("Content-Type", request.content_type);
    out.body = request.body.dump(-1, ' ', false, json::error_handler_t::replace);
  }
  return out;
}

HttpClient::Try HttpClient::try_once(const Request& request, const std::string& token, Instant deadline,
                                     const std::stop_token& stop) {
  const bool write = request.method != Method::kGet;
  Exchange exchange(endpoint_, outgoing(request, token), deadline, stop);
  const auto head = exchange.head();
  if (!head) {
    const bool cut = head.error().kind == Broken::Kind::kCut;
    const bool repeatable = cut && (!write || !head.error().sent);
    return {.result = std::unexpected(error_without_answer(request, head.error())),
            .again = repeatable ? std::optional(Millis(0)) : std::nullopt};
  }
  warnings_.add(word_of(request.method), request.path, head->warnings);
  auto body = read_all(exchange, request);
  if (!body) {
    const bool repeatable = !write && body.error().kind == Failure::kUnavailable;
    return {.result = std::unexpected(std::move(body.error())),
            .again = repeatable ? std::optional(Millis(0)) : std::nullopt};
  }
  if (head->status < 200 || head->status >= 300) {
    const bool busy = head->status == 429 || head->status == 503;
    return {.result = std::unexpected(refusal(request, head->status, *body)),
            .again = busy ? head->retry_after : std::nullopt,
            .refused = head->status == 401};
  }
  json value = json::parse(*body, nullptr, false);
  if (value.is_discarded()) {
    return {.result = fail(write ? Failure::kUnanswered : Failure::kUnavailable,
                           fmt::format("{} {}: the answer is not JSON", word_of(request.method), request.path))};
  }
  return {.result = Reply{.status = head->status, .body = std::move(value)}};
}

ApiResult<Reply> HttpClient::call(const Request& request, const CallContext& context) {
  const Instant deadline = now() + context.timeout;
  bool renewed = false;
  Millis wait = kFirstWait;
  for (int tries = 1;; ++tries) {
    const std::string token = token_.get(now());
    Try attempt = try_once(request, token, deadline, context.stop);
    if (attempt.refused && !renewed && token_.renew(token, now())) {
      renewed = true;
      continue;
    }
    // The server's own wait counts for as long as the time lasts; after a cut we give up sooner.
    const bool asked = attempt.again && *attempt.again > Millis(0);
    if (attempt.result || !attempt.again || (!asked && tries >= kMostTries)) return std::move(attempt.result);
    const Millis pause = std::max(*attempt.again, wait);
    wait *= 2;
    if (now() + pause >= deadline || !wait_for(pause, context.stop)) return std::move(attempt.result);
  }
}

ApiResult<void> HttpClient::stream(const Request& request, const std::function<bool(std::string_view)>& line,
                                   const CallContext& context) {
  const Instant deadline = now() + context.timeout;
  for (bool renewed = false;; renewed = true) {
    const std::string token = token_.get(now());
    Exchange exchange(endpoint_, outgoing(request, token), deadline, context.stop);
    const auto head = exchange.head();
    if (!head) return std::unexpected(error_without_answer(request, head.error()));
    warnings_.add(word_of(request.method), request.path, head->warnings);
    if (head->status != 200) {
      const auto body = read_all(exchange, request);
      if (!body) return std::unexpected(body.error());
      if (head->status == 401 && !renewed && token_.renew(token, now())) continue;
      return std::unexpected(refusal(request, head->status, *body));
    }
    std::string rest;  // of a line whose end has not come
    for (;;) {
      const auto piece = exchange.read();
      if (!piece && piece.error().kind == Broken::Kind::kStopped) return {};
      if (!piece) return std::unexpected(error_without_answer(request, piece.error()));
      if (piece->empty()) break;
      size_t searched = rest.size();
      rest += *piece;
      size_t begin = 0;
      for (size_t end = 0; (end = rest.find('\n', searched)) != std::string::npos; begin = searched = end + 1) {
        if (!line(std::string_view(rest).substr(begin, end - begin))) return {};
      }
      rest.erase(0, begin);
      if (rest.size() > kMostLine) {
        return fail(Failure::kTooLarge,
                    fmt::format("GET {}: a line has more than {} MiB", request.path, kMostLine >> 20));
      }
    }
    if (!rest.empty()) return fail(Failure::kUnavailable, fmt::format("GET {}: the last line is cut", request.path));
    return {};
  }
}

}  // namespace

Result<std::unique_ptr<Client>> make_client(const Config& config) {
  auto endpoint = Endpoint::make(config);
  if (!endpoint) return std::unexpected(std::move(endpoint.error()));
  return std::make_unique<HttpClient>(std::move(*endpoint), config);
}

}  // namespace guccho::ops::kube
