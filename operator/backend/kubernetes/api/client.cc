// The calls that are built from call().
#include "operator/backend/kubernetes/api/client.h"

#include <fmt/format.h>

#include "node/base/random.h"
#include "operator/model/parse.h"
#include "operator/model/print.h"

namespace guccho::ops::kube {
namespace {

using nlohmann::json;

// How often a list begins again whose pages became too old. Each page of a running one is asked for at once.
constexpr int kMostLists = 3;
constexpr size_t kLongestMessage = 1024;

std::string path_of(const ResourceKind& kind, const ObjectKey& key, std::string_view subresource = {}) {
  std::string path = fmt::format("{}/{}", kind.path(key.namespace_name), key.name);
  return subresource.empty() ? path : fmt::format("{}/{}", path, subresource);
}

void name_kind(const ResourceKind& kind, json& object) {
  object["apiVersion"] = kind.api_version();
  object["kind"] = kind.kind;
}

ApiResult<json> body_of(ApiResult<Reply> reply) {
  if (!reply) return std::unexpected(std::move(reply.error()));
  return std::move(reply->body);
}

const json& part(const json& object, const char* field) {
  static const json kEmpty = json::object();
  const auto it = object.is_object() ? object.find(field) : object.end();
  return it != object.end() && it->is_object() ? *it : kEmpty;
}

// The rest of a list whose first pages are in `list`.
ApiResult<void> read_pages(Client& client, const ResourceKind& kind, Request request, ObjectList& list,
                           const CallContext& call, const Paging& paging) {
  int page = paging.size;
  std::string next;
  for (;;) {
    Request one = request;
    one.query.emplace_back("limit", std::to_string(page));
    if (!next.empty()) one.query.emplace_back("continue", next);
    auto reply = client.call(one, call);
    if (!reply && reply.error().kind == Failure::kTooLarge && page > 1) {
      page = std::max(1, page / 10);
      continue;
    }
    if (!reply) return std::unexpected(std::move(reply.error()));
    const auto items = reply->body.find("items");
    const json& metadata = part(reply->body, "metadata");
    list.version = text_at(metadata, "resourceVersion");
    if (items == reply->body.end() || !(items->is_array() || items->is_null()) || list.version.empty()) {
      return fail(Failure::kUnavailable, fmt::format("{}: the answer is not a list", request.path));
    }
    for (json& item : *items) {
      if (!item.is_object()) return fail(Failure::kUnavailable, fmt::format("{}: not an object", request.path));
      name_kind(kind, item);
      list.items.push_back(paging.trim ? paging.trim(std::move(item)) : std::move(item));
    }
    next = text_at(metadata, "continue");
    if (next.empty()) return {};
  }
}

}  // namespace

ObjectKey key_of(const json& object) {
  const json& metadata = part(object, "metadata");
  return {.namespace_name = text_at(metadata, "namespace"), .name = text_at(metadata, "name")};
}

std::string version_of(const json& object) {
  return text_at(part(object, "metadata"), "resourceVersion");
}

ApiResult<json> Client::get(const ResourceKind& kind, const ObjectKey& key, const CallContext& context) {
  return body_of(call({.method = Method::kGet, .path = path_of(kind, key)}, context));
}

ApiResult<ObjectList> Client::list(const ResourceKind& kind, const std::string& namespace_name,
                                   const std::string& labels, const CallContext& context, const Paging& paging) {
  Request request{.method = Method::kGet, .path = kind.path(namespace_name)};
  if (!labels.empty()) request.query.emplace_back("labelSelector", labels);
  for (int attempt = 1;; ++attempt) {
    ObjectList list;
    const auto read = read_pages(*this, kind, request, list, context, paging);
    if (read) return list;
    if (read.error().kind != Failure::kGone || attempt == kMostLists) return std::unexpected(read.error());
  }
}

ApiResult<json> Client::create(const ResourceKind& kind, json object, const CallContext& context) {
  name_kind(kind, object);
  const std::string path = kind.path(key_of(object).namespace_name);
  return body_of(call({.method = Method::kPost, .path = path, .body = std::move(object)}, context));
}

ApiResult<Created> Client::create_or_get(const ResourceKind& kind, const json& object, const CallContext& context) {
  auto made = create(kind, object, context);
  if (made) return Created{.object = std::move(*made), .created = true};
  if (made.error().kind != Failure::kExists && made.error().kind != Failure::kUnanswered) {
    return std::unexpected(std::move(made.error()));
  }
  auto present = get(kind, key_of(object), context);
  if (present) return Created{.object = std::move(*present), .created = false};
  // Not there now: a create without an answer may still arrive.
  return std::unexpected(std::move(made.error()));
}

ApiResult<json> Client::replace(const ResourceKind& kind, json object, const CallContext& context,
                                std::string_view subresource) {
  name_kind(kind, object);
  const std::string path = path_of(kind, key_of(object), subresource);
  return body_of(call({.method = Method::kPut, .path = path, .body = std::move(object)}, context));
}

ApiResult<json> Client::patch(const ResourceKind& kind, const ObjectKey& key, const json& patch,
                              const CallContext& context, std::string_view subresource) {
  return body_of(call({.method = Method::kPatch,
                       .path = path_of(kind, key, subresource),
                       .query = {{"fieldManager", std::string(kFieldManager)}},
                       .body = patch,
                       .content_type = "application/merge-patch+json"},
                      context));
}

ApiResult<json> Client::apply(const ResourceKind& kind, json object, const CallContext& context) {
  name_kind(kind, object);
  const std::string path = path_of(kind, key_of(object));
  if (!version_of(object).empty() && text_at(part(object, "metadata"), "uid").empty()) {
    return fail(Failure::kInvalid, fmt::format("{}: applied with a resourceVersion, but without a uid", path));
  }
  return body_of(call({.method = Method::kPatch,
                       .path = path,
                       .query = {{"fieldManager", std::string(kFieldManager)}, {"force", "true"}},
                       .body = std::move(object),
                       .content_type = "application/apply-patch+yaml"},  // of which JSON is a part
                      context));
}

ApiResult<void> Client::remove(const ResourceKind& kind, const ObjectKey& key, const Removal& removal,
                               const CallContext& context) {
  json options = {{"apiVersion", "v1"}, {"kind", "DeleteOptions"}};
  if (!removal.uid.empty()) options["preconditions"]["uid"] = removal.uid;
  if (!removal.version.empty()) options["preconditions"]["resourceVersion"] = removal.version;
  if (!removal.propagation.empty()) options["propagationPolicy"] = removal.propagation;
  if (removal.grace_seconds) options["gracePeriodSeconds"] = *removal.grace_seconds;
  const auto reply = call({.method = Method::kDelete, .path = path_of(kind, key), .body = std::move(options)}, context);
  if (!reply) return std::unexpected(reply.error());
  return {};
}

ApiResult<void> Client::create_event(const json& about, const Event& event, const CallContext& context) {
  const json& metadata = part(about, "metadata");
  const ObjectKey key = key_of(about);
  // An event lives in the namespace of what it is about; those about objects without one are in "default".
  const std::string space = key.namespace_name.empty() ? "default" : key.namespace_name;
  const std::string time = time_text(event.at).substr(0, 19) + "Z";
  json regarding = {{"apiVersion", text_at(about, "apiVersion")},
                    {"kind", text_at(about, "kind")},
                    {"name", key.name},
                    {"uid", text_at(metadata, "uid")},
                    {"resourceVersion", text_at(metadata, "resourceVersion")}};
  if (!key.namespace_name.empty()) regarding["namespace"] = key.namespace_name;
  const json object = {
      {"metadata", {{"name", fmt::format("{}.{:016x}", key.name, random_seed())}, {"namespace", space}}},
      {"involvedObject", std::move(regarding)},
      {"reason", event.reason},
      {"message", event.message.substr(0, kLongestMessage)},
      {"type", event.severity == Event::Severity::kWarning ? "Warning" : "Normal"},
      {"firstTimestamp", time},
      {"lastTimestamp", time},
      {"count", 1},
      {"source", {{"component", kFieldManager}}},
      {"reportingComponent", kFieldManager}};
  const auto made = create(kEvents, object, context);
  if (!made) return std::unexpected(made.error());
  return {};
}

}  // namespace guccho::ops::kube
