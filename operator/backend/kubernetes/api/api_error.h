// Why the API server did not do what it was asked for. The text is shown to people; the kind is for decisions.
#pragma once

#include <expected>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "node/base/result.h"
#include "operator/backend/answer.h"

namespace guccho::ops::kube {

enum class Failure {
  kNotFound,     // 404
  kExists,       // 409 to a create: an object of this name is there
  kConflict,     // 409: changed since the resourceVersion that was given, or another object by its uid
  kGone,         // 410: the resourceVersion or the list's next page is too old: list again
  kForbidden,    // 401, 403: the text names the right that is missing, in the API server's words
  kInvalid,      // 400, 422 and other refusals that will be repeated
  kTooLarge,     // a read whose answer is greater than we take: ask for less at once
  kUnavailable,  // certainly not carried out, and may be later: no connection, 429, 503, or any fault of a read
  kUnanswered,   // a write that may have been carried out or not: read before anything else
};
std::string_view to_string(Failure kind);

// Is an Error too, so that a function that returns Result<T> can hand it on: return std::unexpected(reply.error()).
struct ApiError : Error {
  Failure kind = Failure::kUnavailable;
};

template <class T>
class [[nodiscard]] ApiResult : public std::expected<T, ApiError> {
 public:
  using std::expected<T, ApiError>::expected;
};

using guccho::fail;
[[nodiscard]] inline std::unexpected<ApiError> fail(Failure kind, std::string text) {
  return std::unexpected(ApiError{{std::move(text)}, kind});
}

// Returns an empty string unless the object has this field, and the field is a string.
std::string text_at(const nlohmann::json& object, const char* field);

// What an answer other than 2xx means. `body` is the Status object that Kubernetes answers with; a proxy sends others.
ApiError error_of(bool write, int status, const nlohmann::json& body);

// What a failed act is for the engine. An object that is gone or exists already is a Conflict: it differs from what was
// observed.
Answer answer_of(const ApiError& error);

}  // namespace guccho::ops::kube
