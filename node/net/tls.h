// TLS contexts from the tls-* directives and the live settings, replaced as a whole on reload.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "node/base/result.h"
#include "node/config/config.h"
#include "node/net/tls_files.h"

using SSL_CTX = struct ssl_ctx_st;

namespace guccho::net {

struct SslContextDeleter {
  void operator()(SSL_CTX* context) const;
};
using SslContext = std::unique_ptr<SSL_CTX, SslContextDeleter>;

// Connections keep the context that they were made with, so a reload does not disturb them.
struct TlsContexts {
  // Of the tls-* directives; null without them.
  SslContext server;
  SslContext client;
  // Of the live settings; null where these have no certificate.
  SslContext node_server;
  SslContext node_client;
  SslContext for_clients;  // hands a peer that asks for config::kNodeServerName to node_server
  // When the first of the certificates ends, seconds since 1970; nothing: there is none.
  std::optional<int64_t> server_ends;
  std::optional<int64_t> client_ends;
  std::optional<int64_t> authorities_end;
  std::optional<int64_t> node_ends;
};

// The same of the certificates in a PEM file; nothing when it has none or cannot be read.
std::optional<int64_t> certificates_end(const std::string& file);

// For a client of any server. The error names the file.
Result<SslContext> load_client_context(const TlsFiles& files);

// Whether any directive asks for TLS.
bool wants_tls(const config::Config& config);

// Loads the certificates and keys of the directives and of the live settings. The error names the directive and the file.
Result<std::shared_ptr<const TlsContexts>> load_tls(const config::Config& config);

}  // namespace guccho::net
