// The fields and the events are those that client libraries read.
#include "node/commands/connection/sentinel_port.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/base/glob.h"
#include "node/base/version.h"
#include "node/commands/connection/sentinel.h"
#include "node/commands/host.h"
#include "node/commands/text.h"

namespace guccho::commands {
namespace {

void add_event(resp::Buffer& out, const Session& session, std::string_view channel, std::string_view text) {
  resp::ReplyWriter writer(out, session.resp);
  const auto push = [&writer](std::initializer_list<std::string_view> parts) {
    writer.push(parts.size());
    for (const std::string_view part : parts) writer.bulk(part);
  };
  if (session.subscriptions->channels.contains(channel)) push({"message", channel, text});
  for (const std::string& pattern : session.subscriptions->patterns) {
    if (glob_match(pattern, channel)) push({"pmessage", pattern, channel, text});
  }
}

std::string words_of_address(const ToldAddress& address) {
  return fmt::format("{} {}", address.host, address.port);
}

}  // namespace

bool is_served_by_sentinel(const CommandSpec& spec) {
  constexpr std::string_view kOthers[] = {"client|getname", "client|id", "client|info", "client|tracking",
                                          "echo",           "info",      "role"};
  return spec.has(kForSentinelClients) || spec.has(kNoAuth) || spec.full_name.starts_with("command") ||
         std::ranges::find(kOthers, spec.full_name) != std::end(kOthers);
}

void reply_info_of_sentinel(Context& c) {
  const auto wants = [sections = c.args.subspan(1)](std::string_view name) {
    return sections.empty() || std::ranges::any_of(sections, [name](std::string_view word) {
             return equals_ignore_case(name, word) || equals_ignore_case("all", word) ||
                    equals_ignore_case("default", word) || equals_ignore_case("everything", word);
           });
  };
  const auto view = c.host.cluster.view();
  std::string text;
  if (wants("server")) {
    text = fmt::format("# Server\r\nredis_version:{}\r\nredis_mode:sentinel\r\nrun_id:{}\r\ntcp_port:{}\r\n",
                       kRedisVersion, view->self().id.view(), c.config.router_sentinel_port);
  }
  if (!wants("sentinel")) return c.reply.verbatim("txt", text);
  const SentinelMap map = map_for(*c.session, c.config, *view, members_known_to(*c.session));
  const std::vector<std::string_view> names = primary_names(c.config);
  text += fmt::format("{}# Sentinel\r\nsentinel_masters:{}\r\nsentinel_tilt:0\r\n", text.empty() ? "" : "\r\n",
                      names.size());
  for (size_t i = 0; i < names.size(); ++i) {
    text += fmt::format("master{}:name={},status=ok,address={},slaves={},sentinels={}\r\n", i, names[i],
                        map.primary.str(), map.replicas.size(), map.other_sentinels + 1);
  }
  c.reply.verbatim("txt", text);
}

void reply_role_of_sentinel(Context& c) {
  const std::vector<std::string_view> names = primary_names(c.config);
  c.reply.array(2);
  c.reply.bulk("sentinel");
  c.reply.array(names.size());
  for (const std::string_view name : names) c.reply.bulk(name);
}

std::string sentinel_events(const Session& session, const config::Config& config, const cluster::View& view,
                            std::span<const MemberPorts> members) {
  if (!session.subscriptions) return {};
  const SentinelMap before = map_for(session, config, view, members_known_to(session));
  const SentinelMap now = map_for(session, config, view, members);
  const std::string primary = words_of_address(now.primary);
  std::vector<std::string_view> names = primary_names(config);
  if (!session.sentinel_name.empty() && std::ranges::count(names, session.sentinel_name) == 0)
    names.push_back(session.sentinel_name);
  resp::Buffer out;
  for (const std::string_view name : names) {
    if (before.primary != now.primary)
      add_event(out, session, "+switch-master",
                fmt::format("{} {} {}", name, words_of_address(before.primary), primary));
    const auto announce = [&](std::string_view event, const SentinelMap& has, const SentinelMap& lacks) {
      for (const ToldAddress& replica : has.replicas) {
        if (std::ranges::count(lacks.replicas, replica) != 0) continue;
        add_event(out, session, event,
                  fmt::format("slave {} {} @ {} {}", replica.str(), words_of_address(replica), name, primary));
      }
    };
    announce("+sdown", before, now);
    announce("+slave", now, before);
  }
  return std::string(out.view());
}

}  // namespace guccho::commands
