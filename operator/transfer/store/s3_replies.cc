// Error codes and listings.
#include "operator/transfer/store/s3_replies.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>

#include "operator/transfer/store/xml.h"

namespace guccho::transfer {

bool is_refusal(std::string_view method, const HttpReply& reply) {
  return reply.status / 100 != 2 || (method != "GET" && has_root(parse_xml(reply.body), "Error"));
}

bool refusal_may_pass(const HttpReply& reply) {
  constexpr std::array<long, 6> kStatuses = {408, 429, 500, 502, 503, 504};
  constexpr auto kCodes = std::to_array<std::string_view>(
      {"BadDigest", "IDPCommunicationError", "IncompleteBody", "InternalError", "KMS.ThrottlingException",
       "OperationAborted", "RequestLimitExceeded", "RequestTimeout", "ServiceUnavailable", "SlowDown", "Throttling",
       "ThrottlingException"});
  return std::ranges::count(kStatuses, reply.status) != 0 ||
         std::ranges::count(kCodes, find_text(parse_xml(reply.body), "Code")) != 0;
}

std::string describe_refusal(const HttpReply& reply) {
  constexpr size_t kShown = 300;
  const pugi::xml_document error = parse_xml(reply.body);
  const std::string code = find_text(error, "Code");
  const std::string words = code.empty() ? reply.body : fmt::format("{}: {}", code, find_text(error, "Message"));
  std::string text = fmt::format("{}{}(HTTP {})", words.substr(0, kShown), words.empty() ? "" : " ", reply.status);
  const std::string region = reply.region.empty() ? find_text(error, "Region") : reply.region;
  if (!region.empty() && (reply.status / 100 == 3 || code == "AuthorizationHeaderMalformed")) {
    text += ". The bucket's region is " + region.substr(0, kShown);
  }
  return text;
}

Result<ListingPage> parse_listing(std::string_view body, std::string_view prefix, UnixMillis now) {
  const pugi::xml_document page = parse_xml(body);
  if (!has_root(page, "ListBucketResult")) return fail("the answer is no listing of S3");
  ListingPage out;
  for (const pugi::xml_node& child : page.document_element().children("Contents")) {
    StoredFile& file = out.files.emplace_back(StoredFile{.name = find_text(child, "Key"), .modified = now});
    if (!file.name.starts_with(prefix)) return fail("the listing has a key outside of the prefix");
    const std::string size = find_text(child, "Size");
    const auto [end, error] = std::from_chars(size.data(), size.data() + size.size(), file.size);
    if (error != std::errc() || *end != 0) return fail("the listing has no size for " + file.name);
    std::tm time{};
    if (::strptime(find_text(child, "LastModified").c_str(), "%Y-%m-%dT%H:%M:%S", &time) != nullptr) {
      file.modified = UnixMillis(std::chrono::seconds(::timegm(&time)));
    }
  }
  if (find_text(page, "IsTruncated") != "true") return out;
  out.next = find_text(page, "NextContinuationToken");
  if (out.next.empty()) return fail("the listing breaks off");
  return out;
}

}  // namespace guccho::transfer
