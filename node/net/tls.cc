// OpenSSL contexts.
#include "node/net/tls.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "node/base/encoding.h"
#include "node/config/live_settings.h"

namespace guccho::net {
namespace {

std::string openssl_error() {
  char text[256] = "unknown error";
  if (const unsigned long code = ERR_get_error(); code != 0) ERR_error_string_n(code, text, sizeof text);
  ERR_clear_error();
  return text;
}

// OpenSSL reads PEM with UTF-8's byte order mark and CRLF, but its error for UTF-16 does not name the cause.
std::string why_not_loaded(const std::string& path, const std::string& openssl_reason) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return openssl_reason;  // opening a pipe again could block
  char start[256];
  std::ifstream file(path, std::ios::binary);
  file.read(start, sizeof start);
  const Result<std::string> text = text_of_file({start, static_cast<size_t>(file.gcount())});
  return text ? openssl_reason : text.error().text + ", in the PEM format";
}

// The password of a key file, as OpenSSL asks for it.
int key_password(char* buffer, int size, int, void* user_data) {
  const auto& password = *static_cast<const std::string*>(user_data);
  if (password.size() > static_cast<size_t>(size)) return -1;
  password.copy(buffer, password.size());
  return static_cast<int>(password.size());
}

Status set_protocols(SSL_CTX* context, const std::string& protocols) {
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  if (protocols.empty()) return {};
  std::istringstream words(protocols);
  bool v12 = false;
  bool v13 = false;
  for (std::string word; words >> word;) {
    for (char& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (word == "tlsv1.2") {
      v12 = true;
    } else if (word == "tlsv1.3") {
      v13 = true;
    } else {
      return fail("tls-protocols: '" + word + "' is not supported, use TLSv1.2 and TLSv1.3");
    }
  }
  SSL_CTX_set_min_proto_version(context, v12 ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(context, v13 ? TLS1_3_VERSION : TLS1_2_VERSION);
  return {};
}

struct CertificateFiles {
  const std::string& cert;
  const std::string& key;
  const std::string& password;
  const char* directive_prefix;
};

Status load_certificate(SSL_CTX* context, const CertificateFiles& files) {
  SSL_CTX_set_default_passwd_cb(context, key_password);
  SSL_CTX_set_default_passwd_cb_userdata(context, const_cast<std::string*>(&files.password));
  const std::string prefix = files.directive_prefix;
  if (SSL_CTX_use_certificate_chain_file(context, files.cert.c_str()) != 1) {
    return fail(prefix + "cert-file: cannot load '" + files.cert + "': " + why_not_loaded(files.cert, openssl_error()));
  }
  if (SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) != 1) {
    return fail(prefix + "key-file: cannot load '" + files.key + "': " + why_not_loaded(files.key, openssl_error()));
  }
  if (SSL_CTX_check_private_key(context) != 1) {
    return fail(prefix + "key-file: '" + files.key + "' does not belong to the certificate '" + files.cert + "'");
  }
  SSL_CTX_set_default_passwd_cb_userdata(context, nullptr);  // the password string does not outlive this call
  return {};
}

Status load_authorities(SSL_CTX* context, const config::Config& c) {
  if (c.tls_ca_cert_file.empty() && c.tls_ca_cert_dir.empty()) {
    if (c.tls_auth_clients == config::TlsAuthClients::kNo) return {};
    return fail("tls-ca-cert-file or tls-ca-cert-dir must be given unless tls-auth-clients is 'no'");
  }
  const char* file = c.tls_ca_cert_file.empty() ? nullptr : c.tls_ca_cert_file.c_str();
  const char* dir = c.tls_ca_cert_dir.empty() ? nullptr : c.tls_ca_cert_dir.c_str();
  if (SSL_CTX_load_verify_locations(context, file, dir) != 1) {
    return fail("tls-ca-cert-file: cannot load '" + c.tls_ca_cert_file + c.tls_ca_cert_dir +
                "': " + why_not_loaded(c.tls_ca_cert_file, openssl_error()));
  }
  return {};
}

// With the protocols, ciphers and sessions of the directives, and without certificates.
Result<SslContext> make_context(const config::Config& c, bool server) {
  SslContext context(SSL_CTX_new(server ? TLS_server_method() : TLS_client_method()));
  if (!context) return fail("TLS: " + openssl_error());
  SSL_CTX_set_mode(context.get(), SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  if (Status s = set_protocols(context.get(), c.tls_protocols); !s) return fail(s.error().text);
  if (!c.tls_ciphers.empty() && SSL_CTX_set_cipher_list(context.get(), c.tls_ciphers.c_str()) != 1) {
    return fail("tls-ciphers: no usable cipher in '" + c.tls_ciphers + "'");
  }
  if (!c.tls_ciphersuites.empty() && SSL_CTX_set_ciphersuites(context.get(), c.tls_ciphersuites.c_str()) != 1) {
    return fail("tls-ciphersuites: no usable suite in '" + c.tls_ciphersuites + "'");
  }
  if (c.tls_prefer_server_ciphers) SSL_CTX_set_options(context.get(), SSL_OP_CIPHER_SERVER_PREFERENCE);
  // Peers of the cluster authenticate each other; plain clients as tls-auth-clients says (set per connection).
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  if (c.tls_session_caching && server) {
    SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_SERVER);
    SSL_CTX_sess_set_cache_size(context.get(), static_cast<long>(c.tls_session_cache_size));
    SSL_CTX_set_timeout(context.get(), static_cast<long>(c.tls_session_cache_timeout.count()));
  } else {
    SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
    SSL_CTX_set_options(context.get(), SSL_OP_NO_TICKET);
  }
  return context;
}

Result<SslContext> context_of_files(const config::Config& c, bool server) {
  Result<SslContext> context = make_context(c, server);
  if (!context) return context;
  const bool own_client_cert = !server && !c.tls_client_cert_file.empty();
  const CertificateFiles files =
      own_client_cert
          ? CertificateFiles{c.tls_client_cert_file, c.tls_client_key_file, c.tls_client_key_file_pass, "tls-client-"}
          : CertificateFiles{c.tls_cert_file, c.tls_key_file, c.tls_key_file_pass, "tls-"};
  if (Status s = load_certificate(context->get(), files); !s) return fail(s.error().text);
  if (Status s = load_authorities(context->get(), c); !s) return fail(s.error().text);
  return context;
}

using Bio = std::unique_ptr<BIO, decltype(&BIO_free)>;
using Certificate = std::unique_ptr<X509, decltype(&X509_free)>;

Bio reader_of(const std::string& pem) {
  return {BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free};
}

std::vector<Certificate> certificates_in(const Bio& input) {
  std::vector<Certificate> out;
  while (X509* one = input ? PEM_read_bio_X509(input.get(), nullptr, nullptr, nullptr) : nullptr) {
    out.emplace_back(one, X509_free);
  }
  ERR_clear_error();
  return out;
}

Result<SslContext> context_of_identity(const config::Config& c, bool server, const config::TlsIdentity& identity) {
  Result<SslContext> made = make_context(c, server);
  if (!made) return made;
  SSL_CTX* context = made->get();
  const std::vector<Certificate> chain = certificates_in(reader_of(identity.certificate));
  std::string no_password;
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PrivateKey(reader_of(identity.key).get(), nullptr, key_password, &no_password), EVP_PKEY_free);
  bool loaded = !chain.empty() && key && SSL_CTX_use_certificate(context, chain[0].get()) == 1 &&
                SSL_CTX_use_PrivateKey(context, key.get()) == 1 && SSL_CTX_check_private_key(context) == 1;
  for (size_t i = 1; loaded && i < chain.size(); ++i) loaded = SSL_CTX_add1_chain_cert(context, chain[i].get()) == 1;
  if (!loaded) return fail("the certificate or its key cannot be used: " + openssl_error());
  for (const std::string& bundle : identity.authorities) {
    for (const Certificate& authority : certificates_in(reader_of(bundle))) {
      X509_STORE_add_cert(SSL_CTX_get_cert_store(context), authority.get());
    }
  }
  return made;
}

// An issuer that holds only an intermediate CA hands out that one. By default OpenSSL trusts a chain only up to a root.
void trust_intermediates(SSL_CTX* context) {
  X509_STORE_set_flags(SSL_CTX_get_cert_store(context), X509_V_FLAG_PARTIAL_CHAIN);
}

// A peer shows the nodes' certificate whatever is asked of clients.
int choose_certificate(SSL* ssl, int*, void* node_server) {
  const char* name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
  if (name != nullptr && std::string_view(name) == config::kNodeServerName) {
    SSL_set_SSL_CTX(ssl, static_cast<SSL_CTX*>(node_server));
    SSL_set_verify(ssl, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_set_num_tickets(ssl, 0);
  }
  return SSL_TLSEXT_ERR_OK;
}

std::optional<int64_t> earlier(std::optional<int64_t> known, const X509* certificate) {
  std::tm end{};
  if (certificate == nullptr || ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) != 1) return known;
  const int64_t seconds = timegm(&end);
  return known ? std::min(*known, seconds) : seconds;
}

// Of the certificate that is shown, and of those that come with it.
std::optional<int64_t> chain_ends(const SslContext& context) {
  std::optional<int64_t> end = earlier({}, SSL_CTX_get0_certificate(context.get()));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context.get(), &chain);
  for (int i = 0; i < sk_X509_num(chain); ++i) end = earlier(end, sk_X509_value(chain, i));
  return end;
}

Status load_files(const config::Config& c, TlsContexts& out) {
  if (c.tls_cert_file.empty()) return fail("tls-cert-file must be given when TLS is on");
  if (c.tls_key_file.empty()) return fail("tls-key-file must be given when TLS is on");
  Result<SslContext> server = context_of_files(c, true);
  if (!server) return fail(server.error().text);
  Result<SslContext> client = context_of_files(c, false);
  if (!client) return fail(client.error().text);
  out.server = std::move(*server);
  out.client = std::move(*client);
  out.server_ends = chain_ends(out.server);
  out.client_ends = chain_ends(out.client);
  if (!c.tls_ca_cert_file.empty()) out.authorities_end = certificates_end(c.tls_ca_cert_file);
  return {};
}

// The directives do not count here, so that none of them can cut the nodes off from each other.
Status load_nodes(const config::TlsIdentity& identity, TlsContexts& out) {
  config::Config fixed;
  fixed.tls_session_caching = false;
  Result<SslContext> server = context_of_identity(fixed, true, identity);
  if (!server) return fail("nodes-tls: " + server.error().text);
  Result<SslContext> client = context_of_identity(fixed, false, identity);
  if (!client) return fail("nodes-tls: " + client.error().text);
  out.node_server = std::move(*server);
  out.node_client = std::move(*client);
  SSL_CTX_set_num_tickets(out.node_server.get(), 0);
  out.node_ends = chain_ends(out.node_server);
  return {};
}

Status load_clients(const config::Config& c, TlsContexts& out) {
  const config::TlsIdentity& identity = c.live->clients;
  // A wrong cipher is refused now, and not on the day when TLS is switched on.
  Result<SslContext> server = identity.certificate.empty() ? make_context(c, true) : context_of_identity(c, true, identity);
  if (!server) return fail(server.error().text);
  if (identity.certificate.empty()) return {};
  out.for_clients = std::move(*server);
  trust_intermediates(out.for_clients.get());
  out.server_ends = chain_ends(out.for_clients);
  if (out.node_server) {
    SSL_CTX_set_tlsext_servername_callback(out.for_clients.get(), choose_certificate);
    SSL_CTX_set_tlsext_servername_arg(out.for_clients.get(), out.node_server.get());
  }
  return {};
}

}  // namespace

std::optional<int64_t> certificates_end(const std::string& file) {
  std::optional<int64_t> end;
  for (const Certificate& one : certificates_in({BIO_new_file(file.c_str(), "r"), BIO_free})) end = earlier(end, one.get());
  return end;
}

void SslContextDeleter::operator()(SSL_CTX* context) const {
  SSL_CTX_free(context);
}

Result<SslContext> load_client_context(const TlsFiles& files) {
  const auto failure = [](const std::string& file) {
    const unsigned long code = ERR_get_error();
    ERR_clear_error();
    const char* text = ERR_SYSTEM_ERROR(code) ? std::strerror(ERR_GET_REASON(code)) : ERR_reason_error_string(code);
    return fail(file + ": " + why_not_loaded(file, text != nullptr ? text : "an error of TLS"));
  };
  Result<SslContext> made = make_context(config::Config(), false);
  if (!made) return made;
  SSL_CTX* context = made->get();
  const int trusted = files.authorities.empty() ? SSL_CTX_set_default_verify_paths(context)
                                                : SSL_CTX_load_verify_file(context, files.authorities.c_str());
  if (trusted != 1) return failure(files.authorities);
  trust_intermediates(context);
  if (files.certificate.empty()) return made;
  if (SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()) != 1) return failure(files.certificate);
  if (SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) != 1) return failure(files.key);
  return made;
}

bool wants_tls(const config::Config& c) {
  return c.tls_port != 0 || c.tls_cluster || c.tls_replication || c.router_tls;
}

Result<std::shared_ptr<const TlsContexts>> load_tls(const config::Config& c) {
  auto contexts = std::make_shared<TlsContexts>();
  const config::LiveSettings& live = config::live_of(c);
  Status loaded = wants_tls(c) || !c.live ? load_files(c, *contexts) : Status();
  if (loaded && !live.nodes.certificate.empty()) loaded = load_nodes(live.nodes, *contexts);
  if (loaded && c.live) loaded = load_clients(c, *contexts);
  if (!loaded) return fail(loaded.error().text);
  return contexts;
}

}  // namespace guccho::net
