// HTTP over cpprestsdk.
#include "operator/backend/kubernetes/api/exchange.h"

#include <cpprest/http_client.h>
#include <cpprest/producerconsumerstream.h>
#include <fmt/format.h>
#include <openssl/ssl.h>
#include <pplx/threadpool.h>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ssl.hpp>
#include <condition_variable>

namespace guccho::ops::kube {
namespace {

namespace http = web::http;
namespace ssl = boost::asio::ssl;

// All work of cpprestsdk is short: it moves bytes. By default it would start 40 threads.
constexpr size_t kThreads = 4;
// cpprestsdk's own timeout is for silence. Ours is for the whole and comes first.
constexpr Millis kAfterDeadline{5'000};

void limit_threads() {
  static std::once_flag once;
  std::call_once(once, [] {
    try {
      crossplat::threadpool::initialize_with_threads(kThreads);
    } catch (const std::exception&) {
      return;  // the program that we are part of has chosen a number already
    }
  });
}

void set_certificates(ssl::context& context, const Config& config) {
  SSL_CTX_set_min_proto_version(context.native_handle(), TLS1_2_VERSION);
  if (!config.authorities.empty()) {
    // Instead of the system's authorities, not beside them.
    SSL_CTX_set_cert_store(context.native_handle(), X509_STORE_new());
    context.add_certificate_authority(boost::asio::buffer(config.authorities));
  }
  if (!config.certificate.empty()) {
    context.use_certificate_chain(boost::asio::buffer(config.certificate));
    context.use_private_key(boost::asio::buffer(config.key), ssl::context::pem);
  }
}

bool is_address(const std::string& host) {
  boost::system::error_code error;
  boost::asio::ip::make_address(host, error);
  return !error;
}

std::optional<Millis> retry_after(const http::http_headers& headers) {
  int seconds = 0;
  // The other form, a date, is not sent by Kubernetes.
  if (!headers.match("Retry-After", seconds) || seconds < 0) return std::nullopt;
  return std::chrono::seconds(seconds);
}

std::string warnings_of(const http::http_headers& headers) {
  const auto found = headers.find("Warning");
  return found == headers.end() ? std::string() : found->second;
}

std::string text_of(const std::exception_ptr& error) {
  try {
    std::rethrow_exception(error);
  } catch (const std::exception& e) {
    return e.what();
  } catch (...) {
    return "unknown error";
  }
}

}  // namespace

Instant now() {
  return Instant(std::chrono::duration_cast<Micros>(std::chrono::steady_clock::now().time_since_epoch()));
}

struct Endpoint::Parts {
  http::uri address;
  http::client::http_client_config config;
};

Result<Endpoint> Endpoint::make(const Config& config) {
  limit_threads();
  auto parts = std::make_shared<Parts>();
  try {
    parts->address = http::uri(config.server);
  } catch (const std::exception& e) {
    return fail(fmt::format("{}: not the address of an API server: {}", config.server, e.what()));
  }
  const std::string& scheme = parts->address.scheme();
  if ((scheme != "https" && scheme != "http") || parts->address.host().empty()) {
    return fail(fmt::format("{}: not the address of an API server, such as https://10.96.0.1:443", config.server));
  }
  try {
    ssl::context probe(ssl::context::tls_client);
    set_certificates(probe, config);
  } catch (const std::exception& e) {
    return fail(fmt::format("the certificates for {}: {}", config.server, e.what()));
  }
  parts->config.set_ssl_context_callback([config](ssl::context& context) { set_certificates(context, config); });
  parts->config.set_tlsext_sni_enabled(!is_address(parts->address.host()));
  parts->config.set_max_redirects(0);  // our token is for this server alone
  return Endpoint(std::move(parts));
}

// What the threads of cpprestsdk tell, and what they wait for.
struct ExchangeState {
  std::mutex mutex;  // guards all but `cancel`
  std::condition_variable_any changed;
  bool sent = false;
  std::optional<Head> head;
  std::string waiting;                                        // bytes of the body
  std::optional<pplx::task_completion_event<size_t>> paused;  // the connection is read on when this is set, to `put`
  size_t put = 0;
  bool complete = false;
  std::optional<std::string> error;
  pplx::cancellation_token_source cancel;

  void fail(const std::exception_ptr& reason) {
    {
      const std::lock_guard lock(mutex);
      error = text_of(reason);
    }
    changed.notify_all();
  }
  std::string take(std::unique_lock<std::mutex> lock) {
    std::string out;
    out.swap(waiting);
    const auto resumed = std::exchange(paused, std::nullopt);
    const size_t count = put;
    lock.unlock();
    if (resumed) resumed->set(count);
    return out;
  }
};

namespace {

// Hands the bytes of an answer over. The connection is not read on while too many are waiting.
class Sink final : public Concurrency::streams::details::basic_producer_consumer_buffer<uint8_t> {
 public:
  explicit Sink(std::shared_ptr<ExchangeState> state)
      : Concurrency::streams::details::basic_producer_consumer_buffer<uint8_t>(512), state_(std::move(state)) {}

 protected:
  pplx::task<int_type> _putc(uint8_t byte) override {
    return _putn(&byte, 1).then([byte](size_t) { return static_cast<int_type>(byte); });
  }
  pplx::task<size_t> _putn(const uint8_t* bytes, size_t count) override {
    pplx::task<size_t> taken;
    {
      const std::lock_guard lock(state_->mutex);
      state_->waiting.append(reinterpret_cast<const char*>(bytes), count);
      if (state_->waiting.size() < Exchange::kMostWaiting) {
        taken = pplx::task_from_result(count);
      } else {
        state_->put = count;
        taken = pplx::create_task(state_->paused.emplace());
      }
    }
    state_->changed.notify_all();
    return taken;
  }

 private:
  const std::shared_ptr<ExchangeState> state_;
};

}  // namespace

Exchange::Exchange(const Endpoint& endpoint, Outgoing request, Instant deadline, std::stop_token stop)
    : deadline_(deadline), stop_(std::move(stop)), state_(std::make_shared<ExchangeState>()) {
  const std::shared_ptr<ExchangeState> state = state_;
  try {
    http::http_request out{http::method(request.method)};
    out.set_request_uri(request.target);
    if (!request.body.empty()) out.set_body(std::move(request.body), "application/json");
    for (const auto& [name, value] : request.headers) {
      out.headers().remove(name);
      out.headers().add(name, value);
    }
    out.set_response_stream(
        concurrency::streams::ostream(concurrency::streams::streambuf<uint8_t>(std::make_shared<Sink>(state))));
    // The first report about the upload comes after the headers were written.
    out.set_progress_handler([state](http::message_direction::direction direction, utility::size64_t) {
      if (direction != http::message_direction::upload) return;
      const std::lock_guard lock(state->mutex);
      state->sent = true;
    });
    auto config = endpoint.parts_->config;
    config.set_timeout(std::max(Micros(0), deadline_ - now()) + Micros(kAfterDeadline));
    http::client::http_client client(endpoint.parts_->address, config);
    // Every task's exception is looked at: cpprestsdk ends the process for one that is not.
    client.request(out, state->cancel.get_token()).then([state](const pplx::task<http::http_response>& done) {
      http::http_response response;
      try {
        response = done.get();
      } catch (...) {
        state->fail(std::current_exception());
        return;
      }
      {
        const std::lock_guard lock(state->mutex);
        state->head = Head{response.status_code(), retry_after(response.headers()), warnings_of(response.headers())};
      }
      state->changed.notify_all();
      response.content_ready().then([state](const pplx::task<http::http_response>& all) {
        try {
          all.get();
        } catch (...) {
          state->fail(std::current_exception());
          return;
        }
        {
          const std::lock_guard lock(state->mutex);
          state->complete = true;
        }
        state->changed.notify_all();
      });
    });
  } catch (...) {
    state->fail(std::current_exception());
  }
}

Exchange::~Exchange() {
  {
    const std::lock_guard lock(state_->mutex);
    if (state_->complete || state_->error) return;
  }
  state_->cancel.cancel();
  state_->take(std::unique_lock(state_->mutex));
}

template <class Ready>
std::optional<Broken> Exchange::wait(std::unique_lock<std::mutex>& lock, Ready ready) {
  const auto until = std::chrono::steady_clock::now() + (deadline_ - now());
  const auto over = [&] { return ready() || state_->error; };
  state_->changed.wait_until(lock, stop_, until, over);
  if (ready()) return std::nullopt;
  if (state_->error) return Broken{Broken::Kind::kCut, state_->sent, *state_->error};
  if (stop_.stop_requested()) return Broken{Broken::Kind::kStopped, state_->sent, "we are stopping"};
  return Broken{Broken::Kind::kLate, state_->sent, "no answer in time"};
}

std::expected<Head, Broken> Exchange::head() {
  std::unique_lock lock(state_->mutex);
  if (auto broken = wait(lock, [&] { return state_->head.has_value(); })) return std::unexpected(std::move(*broken));
  return *state_->head;
}

std::expected<std::string, Broken> Exchange::read() {
  std::unique_lock lock(state_->mutex);
  const auto ready = [&] { return !state_->waiting.empty() || state_->complete; };
  if (auto broken = wait(lock, ready)) return std::unexpected(std::move(*broken));
  return state_->take(std::move(lock));
}

}  // namespace guccho::ops::kube
