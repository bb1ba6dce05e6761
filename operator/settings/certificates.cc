// Certificates, by OpenSSL.
#include "operator/settings/certificates.h"

#include <fmt/format.h>
#include <openssl/bio.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <deque>
#include <memory>
#include <string_view>
#include <utility>

namespace guccho::ops {
namespace {

template <auto Free>
struct Freed {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};
using Key = std::unique_ptr<EVP_PKEY, Freed<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Freed<X509_free>>;
using Bio = std::unique_ptr<BIO, Freed<BIO_free_all>>;

constexpr size_t kLongestCommonName = 64;
constexpr long kDaySeconds = 86'400;
// Machines' clocks differ: a certificate is good from a little before it was made.
constexpr long kEarlierSeconds = 3600;

std::unexpected<Error> openssl_failure(const char* what) {
  std::array<char, 256> text{};
  ERR_error_string_n(ERR_get_error(), text.data(), text.size());
  return fail(fmt::format("certificate: {}: {}", what, text.data()));
}

Bio reader(const std::string& pem) {
  return Bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
}

std::string contents(BIO* bio) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(bio, &data);
  return {data, static_cast<size_t>(size)};
}

Result<KeyPair> in_pem(X509* certificate, EVP_PKEY* key) {
  const Bio certificate_text(BIO_new(BIO_s_mem()));
  const Bio key_text(BIO_new(BIO_s_mem()));
  if (PEM_write_bio_X509(certificate_text.get(), certificate) != 1 ||
      PEM_write_bio_PrivateKey(key_text.get(), key, nullptr, nullptr, 0, nullptr, nullptr) != 1) {
    return openssl_failure("cannot write it");
  }
  return KeyPair{contents(certificate_text.get()), contents(key_text.get())};
}

bool add_extension(X509* certificate, X509* issuer, int kind, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str());
  if (!extension) return false;
  const bool added = X509_add_ext(certificate, extension, -1) == 1;
  X509_EXTENSION_free(extension);
  return added;
}

// Everything but the issuer, the extensions and the signature.
Certificate begin_certificate(EVP_PKEY* key, const std::string& name, int days, UnixMillis now) {
  Certificate out(X509_new());
  std::array<unsigned char, 16> serial{};
  if (!out || RAND_bytes(serial.data(), serial.size()) != 1) return nullptr;
  serial[0] &= 0x7f;  // a serial number is positive
  BIGNUM* number = BN_bin2bn(serial.data(), serial.size(), nullptr);
  BN_to_ASN1_INTEGER(number, X509_get_serialNumber(out.get()));
  BN_free(number);
  X509_set_version(out.get(), X509_VERSION_3);
  const long today =
      static_cast<long>(std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count());
  ASN1_TIME_set(X509_getm_notBefore(out.get()), today - kEarlierSeconds);
  ASN1_TIME_set(X509_getm_notAfter(out.get()), today + days * kDaySeconds);
  X509_set_pubkey(out.get(), key);
  const auto* text = reinterpret_cast<const unsigned char*>(name.c_str());
  X509_NAME_add_entry_by_txt(X509_get_subject_name(out.get()), "CN", MBSTRING_UTF8, text, -1, -1, 0);
  return out;
}

// Each reconcile asks about the same few certificates, and OpenSSL 3.0 takes longer to parse them than the plan takes.
// So a thread keeps the last ones, and callers must not change them.
Certificate read_certificate(const std::string& pem) {
  constexpr size_t kMostKept = 8;
  thread_local std::deque<std::pair<std::string, Certificate>> kept;
  auto found = std::ranges::find(kept, pem, &std::pair<std::string, Certificate>::first);
  if (found == kept.end()) {
    Certificate parsed(PEM_read_bio_X509(reader(pem).get(), nullptr, nullptr, nullptr));
    if (!parsed) return nullptr;
    if (kept.size() == kMostKept) kept.pop_front();
    found = kept.emplace(kept.end(), pem, std::move(parsed));
  }
  return Certificate(X509_up_ref(found->second.get()) == 1 ? found->second.get() : nullptr);
}

void free_certificates(STACK_OF(X509) * list) {
  sk_X509_pop_free(list, X509_free);
}
using Certificates = std::unique_ptr<STACK_OF(X509), Freed<free_certificates>>;

Certificates read_certificates(const std::string& pem) {
  Certificates out(sk_X509_new_null());
  const Bio input = reader(pem);
  while (X509* one = PEM_read_bio_X509(input.get(), nullptr, nullptr, nullptr)) {
    if (sk_X509_push(out.get(), one) <= 0) X509_free(one);
  }
  return out;
}

bool leads_to(const Certificates& chain, X509* authority) {
  const std::unique_ptr<X509_STORE, Freed<X509_STORE_free>> store(X509_STORE_new());
  const std::unique_ptr<X509_STORE_CTX, Freed<X509_STORE_CTX_free>> check(X509_STORE_CTX_new());
  if (!store || !check || sk_X509_num(chain.get()) <= 0 || X509_STORE_add_cert(store.get(), authority) != 1 ||
      X509_STORE_CTX_init(check.get(), store.get(), sk_X509_value(chain.get(), 0), chain.get()) != 1) {
    return false;
  }
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  return X509_verify_cert(check.get()) == 1;
}

// Without a callback, OpenSSL would ask the terminal for the passphrase of an encrypted key.
Key read_key(const std::string& pem) {
  const auto no_passphrase = [](char*, int, int, void*) { return -1; };
  return Key(PEM_read_bio_PrivateKey(reader(pem).get(), nullptr, no_passphrase, nullptr));
}

// Null unless the key belongs to it.
Certificate certificate_with_key(const KeyPair& pair) {
  Certificate certificate = read_certificate(pair.certificate);
  const Key key = read_key(pair.key);
  const bool whole = certificate && key && X509_check_private_key(certificate.get(), key.get()) == 1;
  ERR_clear_error();
  return whole ? std::move(certificate) : nullptr;
}

Result<KeyPair> sign_authority(X509* own, EVP_PKEY* key) {
  X509_set_issuer_name(own, X509_get_subject_name(own));
  if (!add_extension(own, own, NID_basic_constraints, "critical,CA:TRUE") ||
      !add_extension(own, own, NID_key_usage, "critical,keyCertSign,cRLSign") ||
      !add_extension(own, own, NID_subject_key_identifier, "hash") || X509_sign(own, key, EVP_sha256()) == 0) {
    return openssl_failure("cannot sign it");
  }
  return in_pem(own, key);
}

bool is_ip_address(const std::string& name) {
  ASN1_OCTET_STRING* address = a2i_IPADDRESS(name.c_str());
  const bool parsed = address != nullptr;
  ASN1_OCTET_STRING_free(address);
  return parsed;
}

std::string alternative_names(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) {
    text += fmt::format("{}{}:{}", text.empty() ? "" : ",", is_ip_address(name) ? "IP" : "DNS", name);
  }
  return text;
}

bool has_name(X509* certificate, std::string name) {
  if (is_ip_address(name)) return X509_check_ip_asc(certificate, name.c_str(), 0) == 1;
  if (name.starts_with('*')) name.replace(0, 1, "any-pod");
  return X509_check_host(certificate, name.data(), name.size(), X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, nullptr) == 1;
}

Result<UnixMillis> time_in(const std::string& certificate, const ASN1_TIME* (*field)(const X509*)) {
  const Certificate read = read_certificate(certificate);
  tm time{};
  if (!read || ASN1_TIME_to_tm(field(read.get()), &time) != 1) return openssl_failure("it cannot be read");
  return UnixMillis(std::chrono::seconds(timegm(&time)));
}

}  // namespace

Result<KeyPair> make_authority(const std::string& cluster_name, UnixMillis now) {
  const Key key(EVP_EC_gen("P-256"));
  if (!key) return openssl_failure("cannot make a key");
  // Two authorities overlap in a rotation, and some libraries find an issuer by its name alone.
  const Result<std::string> unique = make_password();
  if (!unique) return std::unexpected(unique.error());
  const std::string name =
      fmt::format("guccho {} {}", unique->substr(0, 8), cluster_name).substr(0, kLongestCommonName);
  const Certificate own = begin_certificate(key.get(), name, kAuthorityDays, now);
  if (!own) return openssl_failure("cannot make it");
  return sign_authority(own.get(), key.get());
}

Result<KeyPair> renew_authority(const KeyPair& authority, UnixMillis now) {
  const Certificate old = read_certificate(authority.certificate);
  const Key key = read_key(authority.key);
  if (!old || !key) return openssl_failure("the authority cannot be read");
  const Certificate own = begin_certificate(key.get(), "guccho", kAuthorityDays, now);
  if (!own || X509_set_subject_name(own.get(), X509_get_subject_name(old.get())) != 1)
    return openssl_failure("cannot make it");
  return sign_authority(own.get(), key.get());
}

bool is_authority(const KeyPair& pair) {
  const Certificate own = certificate_with_key(pair);
  return own && X509_check_ca(own.get()) == 1;
}

bool is_certified(const KeyPair& pair, const KeyPair& authority, const std::string& name) {
  return key_fits(pair) && is_signed_by(pair.certificate, authority.certificate) &&
         missing_names(pair.certificate, {name}).empty();
}

bool key_fits(const KeyPair& pair) {
  return certificate_with_key(pair) != nullptr;
}

bool is_signed_by(const std::string& certificate, const std::string& authority) {
  const Certificate own = read_certificate(certificate);
  const Certificate issuer = read_certificate(authority);
  const bool is_signed = own && issuer && X509_verify(own.get(), X509_get0_pubkey(issuer.get())) == 1;
  ERR_clear_error();
  return is_signed;
}

bool is_trusted_by(const std::string& chain, const std::string& authorities) {
  const Certificates shown = read_certificates(chain);
  const Certificates trusted = read_certificates(authorities);
  bool accepted = false;
  // One at a time, since OpenSSL tries only the first of two authorities with the same name.
  for (int i = 0; !accepted && i < sk_X509_num(trusted.get()); ++i) {
    accepted = leads_to(shown, sk_X509_value(trusted.get(), i));
  }
  ERR_clear_error();
  return accepted;
}

bool is_for_clients(const std::string& certificate) {
  const Certificate own = read_certificate(certificate);
  return own && (X509_get_extended_key_usage(own.get()) & XKU_SSL_CLIENT) != 0;
}

std::vector<std::string> missing_names(const std::string& certificate, std::vector<std::string> names) {
  const Certificate own = read_certificate(certificate);
  std::erase_if(names, [&](const std::string& name) { return own && has_name(own.get(), name); });
  ERR_clear_error();
  return names;
}

std::string host_name_in(const std::string& certificate) {
  const Certificate own = read_certificate(certificate);
  const std::unique_ptr<GENERAL_NAMES, Freed<GENERAL_NAMES_free>> names(
      own ? static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(own.get(), NID_subject_alt_name, nullptr, nullptr)) : nullptr);
  ERR_clear_error();
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int type = 0;
    const void* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &type);
    if (type != GEN_DNS) continue;
    const auto* text = static_cast<const ASN1_STRING*>(value);
    std::string name(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
                     static_cast<size_t>(ASN1_STRING_length(text)));
    if (name.starts_with('*')) name.replace(0, 1, "any");
    return name;
  }
  return {};
}

std::string only_certificates(std::string_view pem) {
  constexpr std::string_view kBegin = "-----BEGIN ";
  std::string out;
  for (size_t at = pem.find(kBegin); at != pem.npos; at = pem.find(kBegin, at + 1)) {
    for (const char* label : {"CERTIFICATE", "X509 CERTIFICATE"}) {
      const std::string first = fmt::format("{}{}-----", kBegin, label);
      const std::string last = fmt::format("-----END {}-----", label);
      if (!pem.substr(at).starts_with(first)) continue;
      // A block that was cut off must not take the next one along.
      const size_t end = pem.find("-----", at + first.size());
      if (end == pem.npos || !pem.substr(end).starts_with(last)) continue;
      out += fmt::format("{}{}\n", pem.substr(at, end - at), last);
    }
  }
  return out;
}

std::string serial_of(const std::string& certificate) {
  const Certificate own = read_certificate(certificate);
  if (!own) return {};
  const Bio text(BIO_new(BIO_s_mem()));
  i2a_ASN1_INTEGER(text.get(), X509_get0_serialNumber(own.get()));
  return contents(text.get());
}

Result<KeyPair> make_certificate(const KeyPair& authority, const CertificateRequest& request, UnixMillis now) {
  const Certificate issuer = read_certificate(authority.certificate);
  const Key issuer_key = read_key(authority.key);
  if (!issuer || !issuer_key) return openssl_failure("the authority cannot be read");
  const Key key(EVP_EC_gen("P-256"));
  if (!key) return openssl_failure("cannot make a key");
  const Certificate own =
      begin_certificate(key.get(), request.names.at(0).substr(0, kLongestCommonName), request.days, now);
  if (!own) return openssl_failure("cannot make it");
  X509_set_issuer_name(own.get(), X509_get_subject_name(issuer.get()));
  const char* one_use = request.for_server ? "serverAuth" : "clientAuth";
  const char* uses = request.for_server && request.for_client ? "serverAuth,clientAuth" : one_use;
  if (!add_extension(own.get(), issuer.get(), NID_basic_constraints, "critical,CA:FALSE") ||
      !add_extension(own.get(), issuer.get(), NID_key_usage, "critical,digitalSignature") ||
      !add_extension(own.get(), issuer.get(), NID_ext_key_usage, uses) ||
      !add_extension(own.get(), issuer.get(), NID_subject_alt_name, alternative_names(request.names)) ||
      !add_extension(own.get(), issuer.get(), NID_authority_key_identifier, "keyid") ||
      X509_sign(own.get(), issuer_key.get(), EVP_sha256()) == 0) {
    return openssl_failure("cannot sign it");
  }
  return in_pem(own.get(), key.get());
}

Result<UnixMillis> end_of_certificate(const std::string& certificate) {
  return time_in(certificate, X509_get0_notAfter);
}

Result<UnixMillis> start_of_certificate(const std::string& certificate) {
  return time_in(certificate, X509_get0_notBefore);
}

bool ends_within(const std::string& certificate, int days, UnixMillis now) {
  const auto end = end_of_certificate(certificate);
  return !end || *end - now < std::chrono::days(days);
}

Result<std::string> make_password() {
  constexpr std::string_view kLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  constexpr size_t kLength = 32;
  constexpr unsigned char kEven = 256 / kLetters.size() * kLetters.size();  // above it some letters were likelier
  std::string out(kLength, ' ');
  for (char& letter : out) {
    unsigned char byte = kEven;
    while (byte >= kEven) {
      if (RAND_bytes(&byte, 1) != 1) return openssl_failure("no random numbers");
    }
    letter = kLetters[byte % kLetters.size()];
  }
  return out;
}

}  // namespace guccho::ops
