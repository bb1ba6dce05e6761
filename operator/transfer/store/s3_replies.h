// The meaning of the replies of S3 and of its token service. Pure.
#pragma once

#include "operator/transfer/store/http.h"
#include "operator/transfer/store/store.h"

namespace guccho::transfer {

// The reply to a write may have the status 200 and an error in its body.
bool is_refusal(std::string_view method, const HttpReply& reply);
bool refusal_may_pass(const HttpReply& reply);
// "AccessDenied: Access Denied (HTTP 403)".
std::string describe_refusal(const HttpReply& reply);

struct ListingPage {
  std::vector<StoredFile> files;  // with their whole keys as names
  std::string next;               // the token of the next page; empty: this is the last
};
// `now` stands for a time that the server leaves out.
Result<ListingPage> parse_listing(std::string_view body, std::string_view prefix, UnixMillis now);

}  // namespace guccho::transfer
