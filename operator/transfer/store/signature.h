// AWS Signature Version 4 for S3. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "node/base/time.h"
#include "operator/transfer/store/http.h"

namespace guccho::transfer {

struct AccessKey {
  std::string id;
  std::string secret;
  std::string session_token;  // empty: the key is permanent
};

// Names and values are not yet escaped.
using Query = std::map<std::string, std::string>;

std::string uri_escaped(std::string_view text, bool keeps_slashes = false);
// As the signature wants it, and so as it is sent.
std::string query_text(const Query& query);

struct SignedParts {
  std::string_view method;
  std::string_view path;  // escaped
  std::string_view query;
  std::string_view body;
  std::string_view region;
};

// `headers` must have "host". The result has the signature's own headers too.
Headers signed_headers(Headers headers, const SignedParts& request, const AccessKey& key, UnixMillis now);

}  // namespace guccho::transfer
