// From the API server's answers to kinds of errors, and from these to the engine's answers.
#include "operator/backend/kubernetes/api/api_error.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace guccho::ops::kube {
namespace {

Failure kind_of(bool write, int status, const std::string& reason) {
  switch (status) {
    case 401:
    case 403:
      return Failure::kForbidden;
    case 404:
      return Failure::kNotFound;
    case 409:
      return reason == "AlreadyExists" ? Failure::kExists : Failure::kConflict;
    case 410:
      return Failure::kGone;
    case 429:
      return Failure::kUnavailable;
    case 503:
      // The API server itself says so before it begins. A proxy may also lose an answer.
      return write && reason.empty() ? Failure::kUnanswered : Failure::kUnavailable;
    default:
      break;
  }
  if (status >= 400 && status < 500) return Failure::kInvalid;
  // 500 and 504 also come when the storage took a write and its answer was late.
  return write ? Failure::kUnanswered : Failure::kUnavailable;
}

}  // namespace

std::string_view to_string(Failure kind) {
  switch (kind) {
    case Failure::kNotFound:
      return "not found";
    case Failure::kExists:
      return "exists";
    case Failure::kConflict:
      return "conflict";
    case Failure::kGone:
      return "gone";
    case Failure::kForbidden:
      return "forbidden";
    case Failure::kInvalid:
      return "invalid";
    case Failure::kTooLarge:
      return "too large";
    case Failure::kUnavailable:
      return "unavailable";
    case Failure::kUnanswered:
      return "unanswered";
  }
  return "?";
}

std::string text_at(const nlohmann::json& object, const char* field) {
  if (!object.is_object()) return {};
  const auto it = object.find(field);
  return it != object.end() && it->is_string() ? it->get<std::string>() : std::string();
}

ApiError error_of(bool write, int status, const nlohmann::json& body) {
  std::string message = text_at(body, "message");
  if (message.empty()) message = "the API server gave no reason";
  return {{fmt::format("{} ({})", message, status)}, kind_of(write, status, text_at(body, "reason"))};
}

Answer answer_of(const ApiError& error) {
  switch (error.kind) {
    case Failure::kNotFound:
    case Failure::kExists:
    case Failure::kConflict:
    case Failure::kGone:
      return Answer::conflict(error.text);
    case Failure::kForbidden:
    case Failure::kInvalid:
    case Failure::kTooLarge:
      return Answer::refused(error.text);
    case Failure::kUnavailable:
    case Failure::kUnanswered:
      break;
  }
  return Answer::unanswered(error.text);
}

}  // namespace guccho::ops::kube
