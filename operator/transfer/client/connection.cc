// The names that a server's certificate may have, and the login.
#include "operator/transfer/client/connection.h"

#include <fmt/format.h>

#include <charconv>
#include <condition_variable>
#include <mutex>

namespace guccho::transfer {
namespace {

constexpr Millis kLongestConnect{5000};

Status begin_tls(Connection& connection, const Server& server) {
  const Result<net::SslContext> context = net::load_client_context(*server.tls);
  if (!context) return fail(fmt::format("{}: {}", connection.name(), context.error().text));
  const std::string& given = server.tls->server_name;
  const std::string& announced = server.announced_name.empty() ? server.address.host : server.announced_name;
  const std::string& name = given.empty() ? announced : given;
  if (Status begun = connection.begin_tls(context->get(), name); !begun) return begun;
  const net::Stream& stream = connection.stream();
  const bool by_other_name =
      given.empty() && (stream.is_certified_for(server.address.host) || stream.is_certified_for(server.cluster_name));
  if (stream.is_certified_for(name) || by_other_name) return {};
  return fail(fmt::format("{}: its certificate is not for the name {}", connection.name(), name));
}

Status log_in(Connection& connection, const Server& server) {
  if (server.password.empty()) return {};
  const net::Credentials login{server.user.empty() ? std::nullopt : std::optional(server.user), server.password};
  const Result<std::string_view> reply = connection.call(login.auth_request());
  return reply ? Status() : std::unexpected(reply.error());
}

}  // namespace

Result<Connection> open_connection(const Server& server, std::stop_token stop, Millis patience) {
  Connection connection({.name = server.address.str(),
                         .patience = std::min(patience, kLongestConnect),
                         .most_input = SIZE_MAX,
                         .stop = std::move(stop)});
  Status opened = connection.connect(server.address.host, server.address.port);
  connection.set_patience(patience);
  if (opened && server.tls) opened = begin_tls(connection, server);
  if (opened) opened = log_in(connection, server);
  if (!opened) return std::unexpected(opened.error());
  return connection;
}

bool is_login_refusal(const Error& error) {
  return is_reply(error, "WRONGPASS") || is_reply(error, "NOAUTH") || is_reply(error, "ERR AUTH") ||
         is_reply(error, "NOPERM");
}

int64_t number_in(std::string_view text) {
  int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::vector<std::string> words_in(std::string_view text, char separator) {
  std::vector<std::string> out;
  while (!text.empty()) {
    out.emplace_back(text.substr(0, text.find(separator)));
    text.remove_prefix(std::min(text.size(), out.back().size() + 1));
  }
  return out;
}

bool pause_for(const std::stop_token& stop, Micros time) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, time, [] { return false; });
  return !stop.stop_requested();
}

}  // namespace guccho::transfer
