// The canonical request, and the chain of keys that signs it.
//
// CURLOPT_AWS_SIGV4 of curl 7.88 cannot do this job. It sorts x-amz-server-side-encryption behind the header with the
// KMS key, and it signs a header that the request removes, such as Expect.
#include "operator/transfer/store/signature.h"

#include <absl/strings/escaping.h>
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <cctype>

#include "operator/transfer/store/digest.h"

namespace guccho::transfer {

std::string uri_escaped(std::string_view text, bool keeps_slashes) {
  const std::string_view marks = keeps_slashes ? "-._~/" : "-._~";
  std::string out;
  for (const char letter : text) {
    const auto byte = static_cast<unsigned char>(letter);
    out += std::isalnum(byte) != 0 || marks.contains(letter) ? std::string(1, letter) : fmt::format("%{:02X}", byte);
  }
  return out;
}

std::string query_text(const Query& query) {
  std::string out;
  for (const auto& [name, value] : query) {
    out += fmt::format("{}{}={}", out.empty() ? "" : "&", uri_escaped(name), uri_escaped(value));
  }
  return out;
}

Headers signed_headers(Headers headers, const SignedParts& request, const AccessKey& key, UnixMillis now) {
  const std::string time = fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(now.time_since_epoch().count() / 1000));
  const std::string day = time.substr(0, time.find('T'));
  const std::string body_digest = sha256_of(request.body);
  headers["x-amz-date"] = time;
  headers["x-amz-content-sha256"] = body_digest;
  if (!key.session_token.empty()) headers["x-amz-security-token"] = key.session_token;

  std::string lines;
  std::string names;
  for (const auto& [name, value] : headers) {
    lines += fmt::format("{}:{}\n", name, value);
    names += (names.empty() ? "" : ";") + name;
  }
  const std::string canonical =
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, request.path, request.query, lines, names, body_digest);
  const std::string scope = fmt::format("{}/{}/s3/aws4_request", day, request.region);
  const std::string to_sign = fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, scope, sha256_of(canonical));
  std::string signature = "AWS4" + key.secret;
  for (const std::string_view part :
       std::initializer_list<std::string_view>{day, request.region, "s3", "aws4_request", to_sign}) {
    signature = hmac_sha256(signature, part);
  }
  headers["authorization"] = fmt::format("AWS4-HMAC-SHA256 Credential={}/{},SignedHeaders={},Signature={}", key.id,
                                         scope, names, absl::BytesToHexString(signature));
  return headers;
}

}  // namespace guccho::transfer
