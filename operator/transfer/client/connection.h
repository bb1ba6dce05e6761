// A transfer's connection to a RESP server. Each error begins with the server's address.
#pragma once

#include <stop_token>
#include <string_view>
#include <vector>

#include "node/net/client.h"
#include "node/resp/reply_reader.h"
#include "operator/transfer/client/server.h"

namespace guccho::transfer {

using Connection = net::Client;
using Words = Connection::Words;
using Arguments = Connection::Arguments;
using net::info_field;
using net::is_reply;
using net::kStopped;

inline constexpr Millis kUsualPatience{30'000};

// Connects and logs in. A step fails when the server is silent for `patience`, or when a stop is requested.
Result<Connection> open_connection(const Server& server, std::stop_token stop, Millis patience = kUsualPatience);
// Another attempt with the same login would fail too.
bool is_login_refusal(const Error& error);

// 0 for a text that begins with no number.
int64_t number_in(std::string_view text);
std::vector<std::string> words_in(std::string_view text, char separator = ' ');

// False: a stop was requested.
bool pause_for(const std::stop_token& stop, Micros time);

}  // namespace guccho::transfer
