// Finds the channels to which a request may publish.
#include "node/runtime/router/links/lost_publications.h"

#include <algorithm>
#include <set>

#include "node/base/glob.h"
#include "node/commands/scripts/scripting.h"
#include "node/resp/reply_framer.h"
#include "node/runtime/worker/execution/trial.h"

namespace guccho::runtime {
namespace {

bool names_publish(std::string_view text) {
  return glob_match("*publish*", text, true);
}

// A script may take the name of a command from its arguments. One that assembles the name is not found.
bool script_may_publish(NodeState& node, const Message& message, const commands::CommandSpec& spec,
                        std::span<const std::string_view> args) {
  const auto function = spec.role == commands::Role::kCallFunction ? node.functions.find(args[1]) : std::nullopt;
  return std::ranges::any_of(args, names_publish) || (function && names_publish(function->library->code)) ||
         std::ranges::any_of(message.scripts, [](const auto& script) { return names_publish(script->body); });
}

// Returns false if they are not known.
bool find_channels(NodeState& node, const Message& message, std::set<std::string_view>& channels) {
  resp::ReplyFramer framer;
  framer.set_limits(resp::kAnyReply);
  for (std::string_view rest = message.request; !rest.empty(); rest.remove_prefix(framer.size())) {
    if (framer.next(rest) != resp::FrameStatus::kReply) return false;
    const std::vector<std::string_view> args = decode(rest.substr(0, framer.size()));
    const commands::CommandSpec* spec = args.size() < 3 ? nullptr : commands::resolve(args);
    if (spec == nullptr) continue;
    if (is_publication(*spec)) channels.insert(args[1]);
    if (commands::is_script_call(*spec) && script_may_publish(node, message, *spec, args)) return false;
  }
  return true;
}

}  // namespace

void report_lost_publications(NodeState& node, std::span<const Inquiries::Lost> requests) {
  using enum pubsub::Message::Kind;
  // Each report makes every worker of the cluster look at all its clients.
  constexpr size_t kMostChannels = 64;
  std::set<std::string_view> channels;
  for (const Inquiries::Lost& request : requests) {
    const Message* message = request.sent ? request.sender->message_of(request.ticket) : nullptr;
    if (message == nullptr || !message->writes) continue;
    if (!find_channels(node, *message, channels) || channels.size() > kMostChannels)
      return void(node.bus_outbox.push({.kind = kLossOfAll}));
  }
  for (const std::string_view channel : channels) node.bus_outbox.push({kLossOfChannel, std::string(channel)});
}

}  // namespace guccho::runtime
