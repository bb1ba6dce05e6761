// Asking STS, or the agent of the pod's machine.
#include "operator/transfer/store/credentials.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "node/base/clock.h"
#include "node/base/encoding.h"
#include "operator/transfer/store/aws_profile.h"
#include "operator/transfer/store/s3_replies.h"
#include "operator/transfer/store/spool.h"
#include "operator/transfer/store/xml.h"

namespace guccho::transfer {
namespace {

// A temporary key lasts for at least 15 minutes when it is issued, but an agent may hand out an older one.
constexpr Millis kKeyKept = std::chrono::minutes(2);

// A Secret that was made by `echo` ends with a line feed.
std::string trimmed(const std::string& text) {
  const size_t first = text.find_first_not_of(" \t\r\n");
  return first == std::string::npos ? "" : text.substr(first, text.find_last_not_of(" \t\r\n") + 1 - first);
}

std::string setting(const char* name) {
  return trimmed(environment_variable(name));
}

// The kubelet replaces the file, so it is read each time.
Result<std::string> read_token(const std::string& path) {
  const Result<std::string> bytes = read_small_file(path);
  if (!bytes) return std::unexpected(bytes.error());
  const Result<std::string> token = text_of_file(*bytes);
  if (!token) return fail(fmt::format("{}: {}", path, token.error().text));
  return trimmed(*token);
}

Result<std::string> body_of(Http& http, const HttpRequest& request) {
  Result<HttpReply> reply = http.call([&] { return request; });
  if (reply && reply->status == 200) return std::move(reply->body);
  return fail(
      fmt::format("credentials from {}: {}", request.url, reply ? describe_refusal(*reply) : reply.error().text));
}

Result<AccessKey> by_web_identity(Http& http, const std::string& token_file, const std::string& region) {
  const Result<std::string> token = read_token(token_file);
  if (!token) return std::unexpected(token.error());
  std::string url = setting("AWS_ENDPOINT_URL_STS");
  if (url.empty()) url = fmt::format("https://sts.{}.amazonaws.com{}/", region, region.starts_with("cn-") ? ".cn" : "");
  const std::string session = setting("AWS_ROLE_SESSION_NAME");
  const std::string form = query_text({{"Action", "AssumeRoleWithWebIdentity"},
                                       {"Version", "2011-06-15"},
                                       {"RoleArn", setting("AWS_ROLE_ARN")},
                                       {"RoleSessionName", session.empty() ? "guccho" : session},
                                       {"WebIdentityToken", *token}});
  const Result<std::string> body = body_of(http, {.method = "POST", .url = url, .body = form});
  if (!body) return std::unexpected(body.error());
  const pugi::xml_document answer = parse_xml(*body);
  return AccessKey{find_text(answer, "AccessKeyId"), find_text(answer, "SecretAccessKey"),
                   find_text(answer, "SessionToken")};
}

Result<AccessKey> by_pod_identity(Http& http, const std::string& url) {
  const std::string file = setting("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
  const Result<std::string> token = file.empty() ? setting("AWS_CONTAINER_AUTHORIZATION_TOKEN") : read_token(file);
  if (!token) return std::unexpected(token.error());
  const Result<std::string> body = body_of(http, {.url = url, .headers = {{"authorization", *token}}});
  if (!body) return std::unexpected(body.error());
  const auto answer = nlohmann::json::parse(*body, nullptr, /*allow_exceptions=*/false);
  const auto field = [&](const char* name) {
    const auto found = answer.find(name);
    return found != answer.end() && found->is_string() ? found->get<std::string>() : "";
  };
  return AccessKey{field("AccessKeyId"), field("SecretAccessKey"), field("Token")};
}

}  // namespace

Result<AccessKey> Credentials::key(Http& http) {
  const std::lock_guard lock(mutex_);
  if (key_ && monotonic_now() - fetched_ < kKeyKept) return *key_;
  Result<AccessKey> fetched = fetch(http);
  if (!fetched) return fetched;
  if (fetched->id.empty() || fetched->secret.empty()) return fail("the credentials lack the key's ID or its secret");
  fetched_ = monotonic_now();
  return *(key_ = *fetched);
}

Result<AccessKey> Credentials::fetch(Http& http) const {
  if (std::string id = setting("AWS_ACCESS_KEY_ID"); !id.empty()) {
    return AccessKey{std::move(id), setting("AWS_SECRET_ACCESS_KEY"), setting("AWS_SESSION_TOKEN")};
  }
  if (const std::string file = setting("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty()) {
    return by_web_identity(http, file, region_);
  }
  if (const std::string url = setting("AWS_CONTAINER_CREDENTIALS_FULL_URI"); !url.empty()) {
    return by_pod_identity(http, url);
  }
  Result<AwsProfile> profile = read_aws_profile();
  if (!profile) return std::unexpected(profile.error());
  if (AwsProfile& values = *profile; values.contains("aws_access_key_id")) {
    return AccessKey{values["aws_access_key_id"], values["aws_secret_access_key"], values["aws_session_token"]};
  }
  return fail(
      "no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, put them into your profile in "
      "~/.aws/credentials, or give the pod an identity");
}

}  // namespace guccho::transfer
