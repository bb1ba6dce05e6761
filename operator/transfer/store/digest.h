// SHA-256, for the files of a backup and for signatures.
#pragma once

#include <memory>
#include <string>
#include <string_view>

using EVP_MD_CTX = struct evp_md_ctx_st;

namespace guccho::transfer {

class Sha256 {
 public:
  Sha256();
  void add(std::string_view bytes);
  // In hexadecimal. Call it once.
  std::string finish();

 private:
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context_;
};

std::string sha256_of(std::string_view bytes);
// For the header Content-MD5. Empty where OpenSSL forbids MD5.
std::string md5_in_base64(std::string_view bytes);
// 32 bytes.
std::string hmac_sha256(std::string_view key, std::string_view bytes);

}  // namespace guccho::transfer
