// The HTTP server, by Boost.Beast.
#include "node/metrics/http_pages.h"

#include <fmt/core.h>

// Boost 1.74's Asio uses std::exchange without its header.
// clang-format off
#include <utility>
// clang-format on

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <deque>
#include <list>
#include <thread>

namespace guccho::metrics {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr size_t kMostConnections = 16;
constexpr std::chrono::seconds kConnectionTime{10};
constexpr std::chrono::milliseconds kRest{50};  // after accept failed, for want of descriptors

// One connection. It lives as long as a read or a write is pending.
class Exchange : public std::enable_shared_from_this<Exchange> {
 public:
  Exchange(tcp::socket socket, const HttpPages::Makers& pages)
      : socket_(std::move(socket)), deadline_(socket_.get_executor(), kConnectionTime), pages_(pages) {}

  void begin() {
    deadline_.async_wait([weak = weak_from_this()](error_code) {
      if (const auto self = weak.lock()) self->close();
    });
    http::async_read(socket_, buffer_, request_, [self = shared_from_this()](error_code error, size_t) {
      if (!error) self->answer();
    });
  }

  void close() {
    error_code ignored;
    (void)socket_.close(ignored);
  }

 private:
  void answer() {
    const std::string_view target(request_.target().data(), request_.target().size());
    const auto found = pages_.find(target.substr(0, target.find('?')));
    const bool head = request_.method() == http::verb::head;
    if (found == pages_.end()) {
      response_.result(http::status::not_found);
    } else if (request_.method() != http::verb::get && !head) {
      response_.result(http::status::method_not_allowed);
    } else {
      Page page = found->second();
      response_.result(page.ok ? http::status::ok : http::status::service_unavailable);
      response_.set(http::field::content_type, page.type);
      response_.body() = std::move(page.text);
    }
    response_.keep_alive(false);
    response_.prepare_payload();
    if (head) response_.body().clear();
    http::async_write(socket_, response_, [self = shared_from_this()](error_code, size_t) {});
  }

  tcp::socket socket_;
  asio::steady_timer deadline_;
  const HttpPages::Makers& pages_;
  boost::beast::flat_buffer buffer_;
  http::request<http::empty_body> request_;
  http::response<http::string_body> response_;
};

class Server final : public HttpPages {
 public:
  explicit Server(Makers pages) : pages_(std::move(pages)) {}
  ~Server() override { io_.stop(); }

  Status listen(const std::string& host, uint16_t port) try {
    const auto flags = tcp::resolver::passive | tcp::resolver::numeric_service;
    const tcp::endpoint at = *tcp::resolver(io_).resolve(host, std::to_string(port), flags).begin();
    tcp::acceptor acceptor(io_, at.protocol());
    acceptor.set_option(tcp::acceptor::reuse_address(true));
    if (at.address().is_v6()) acceptor.set_option(asio::ip::v6_only(true));
    acceptor.bind(at);
    acceptor.listen();
    ports_.push_back({std::move(acceptor), asio::steady_timer(io_)});
    accept(ports_.back());
    return {};
  } catch (const boost::system::system_error& e) {
    return fail(e.code().message());
  }

  bool listens() const { return !ports_.empty(); }
  void start() {
    thread_ = std::jthread([this] { io_.run(); });
  }

 private:
  struct Port {
    tcp::acceptor acceptor;
    asio::steady_timer rest;
  };

  void accept(Port& port) {
    port.acceptor.async_accept([this, &port](error_code error, tcp::socket socket) {
      if (error) {
        port.rest.expires_after(kRest);
        return port.rest.async_wait([this, &port](error_code) { accept(port); });
      }
      make_room();
      const auto exchange = std::make_shared<Exchange>(std::move(socket), pages_);
      open_.push_back(exchange);
      exchange->begin();
      accept(port);
    });
  }

  void make_room() {
    std::erase_if(open_, [](const auto& exchange) { return exchange.expired(); });
    if (open_.size() < kMostConnections) return;
    open_.front().lock()->close();
    open_.pop_front();
  }

  const Makers pages_;
  asio::io_context io_{1};
  std::list<Port> ports_;
  std::deque<std::weak_ptr<Exchange>> open_;  // oldest first
  std::jthread thread_;
};

}  // namespace

Result<std::unique_ptr<HttpPages>> HttpPages::serve(std::span<const std::string> bind, uint16_t port,
                                                    std::string_view name, Makers pages) {
  auto server = std::make_unique<Server>(std::move(pages));
  std::string error = "bind names no address to listen on";
  for (std::string host : bind) {
    const bool optional = host.starts_with('-') || host.contains(':');
    if (host.starts_with('-')) host.erase(0, 1);
    if (host == "*") host = "0.0.0.0";
    if (host == "::*") host = "::";
    const Status listening = server->listen(host, port);
    if (listening) continue;
    error = fmt::format("cannot listen on {}:{}: {}", host, port, listening.error().text);
    if (!optional) return fail(fmt::format("{} {}: {}", name, port, error));
  }
  if (!server->listens()) return fail(fmt::format("{} {}: {}", name, port, error));
  server->start();
  return server;
}

}  // namespace guccho::metrics
