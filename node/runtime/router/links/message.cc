// Wrapping requests, and unwrapping replies.
#include "node/runtime/router/links/message.h"

#include <charconv>

#include "node/commands/permission.h"
#include "node/commands/scripts/scripting.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/worker/core/exec_plan.h"
#include "node/runtime/worker/lookup/script_inspector.h"

namespace guccho::runtime {

void Message::describe(ScriptInspector& inspector, const commands::CommandSpec& spec,
                       std::span<const std::string_view> args) {
  writes |= has_effect(spec.plain ? spec.flags : inspector.effective_flags(spec, args));
  if (spec.plain) return;
  script |= commands::is_script_call(spec);
  checks_rights |= commands::checks_rights_itself(spec, args);
  if (spec.role != commands::Role::kEvalSha) return;
  if (const auto* known = inspector.evaluator().by_sha(args[1])) scripts.push_back(known->script);
}

void Message::open_with(const commands::Part& part) {
  transaction = true;
  opening = part.is_about_lock() ? resp::kMultiRequest : "";
  commands::with_words(part, [this](auto words) { append_encoded(opening, words); });
  commands += part.is_about_lock() ? 1 : 0;
}

size_t Message::write_to(resp::Buffer& out, bool asking) const {
  if (client.id != 0) [[unlikely]] {
    const std::string id = std::to_string(client.id);
    const std::string waited = std::to_string(client.waited_ms);
    const std::string_view words[] = {"CLUSTER", "ROUTER", "FOR", id, client.tracks ? "TRACK" : "WAITED", waited};
    resp::append_request(out, std::span(words).first(client.tracks ? 5 : client.waited_ms != 0 ? 6 : 4));
  }
  if (asking) out.append("*1\r\n$6\r\nASKING\r\n");
  const bool in_multi = transaction || wrapped();
  if (in_multi) out.append(opening.empty() ? resp::kMultiRequest : opening);
  // The node keeps the reply to a read only if it has that mark, or if an empty request comes before it.
  const bool keeps_read = kept && !writes;
  const std::array text = resp::text_of_marks(marks | (keeps_read ? resp::kKeepsReply : 0));
  const std::string_view before = marks != 0 ? std::string_view(text.data(), text.size()) : keeps_read ? "*0\r\n" : "";
  if (!in_multi && !before.empty()) out.append(before);
  out.append(request);
  if (in_multi) out.append(before);
  if (in_multi) out.append(proxy_exec.empty() ? resp::kExecRequest : proxy_exec);
  return (client.id != 0 ? 1 : 0) + (asking ? 1 : 0) + (in_multi ? commands + 1 : commands - 1);
}

void append_encoded(std::string& request, std::span<const std::string_view> words) {
  const size_t before = request.size();
  const size_t size = before + resp::request_bytes(words);
  request.resize_and_overwrite(size, [words, before, size](char* begin, size_t) {
    char* at = begin + before;
    const auto put = [&at](std::string_view bytes) { at += bytes.copy(at, bytes.size()); };
    const auto put_length = [&at, &put, end = begin + size](char type, size_t length) {
      *at = type;
      at = std::to_chars(at + 1, end, length).ptr;
      put("\r\n");
    };
    put_length('*', words.size());
    for (const std::string_view word : words) {
      put_length('$', word.size());
      put(word);
      put("\r\n");
    }
    return size;
  });
}

std::string encode(std::span<const std::string_view> words) {
  std::string request;
  append_encoded(request, words);
  return request;
}

void decode(std::string_view request, std::vector<std::string_view>& words) {
  resp::Elements elements(request);
  words.resize(elements.left());
  for (std::string_view& word : words) word = resp::text_of(elements.next());
}

std::vector<std::string_view> decode(std::string_view request) {
  std::vector<std::string_view> words;
  decode(request, words);
  return words;
}

Outcome::Outcome(const Message& message, std::string_view reply, std::string_view first_error) : reply_(reply) {
  constexpr std::string_view kArrayOfOne = "*1\r\n";
  if (message.wrapped() && reply.starts_with(kArrayOfOne)) {
    reply_.remove_prefix(kArrayOfOne.size());
    // The node has forgotten a script that it was given.
    const bool lacks_script = !message.scripts.empty() && first_error.empty() && reply_ == kNoScriptReply;
    if (reply_.starts_with('-')) fault_ = lacks_script ? Fault::kNotNow : Fault::kOther;
    return;
  }
  if (!reply.starts_with('-')) return;
  fault_ = fault_of(reply);
  if (fault_ == Fault::kScriptSpans) return;
  if (message.wrapped() || message.transaction) reworded_ = abort_reason(reply, first_error);
  if (reworded_.contains("wrong number of arguments for 'exec'")) {
    reworded_ =
        "-NOPERM The node of this key is of a version that cannot apply your user's rules to a forwarded script or "
        "SORT; "
        "use the cluster port\r\n";
  }
  if (!reworded_.empty()) fault_ = fault_of(reworded_);
  if (!refused() && message.transaction && !reworded_.empty()) {
    reworded_.insert(1, "EXECABORT Transaction discarded because of: ");
  }
}

}  // namespace guccho::runtime
