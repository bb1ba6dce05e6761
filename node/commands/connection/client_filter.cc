// The filters of Redis and Valkey. Each reader returns an empty test after an error reply.
#include "node/commands/connection/client_filter.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "node/commands/connection/client_text.h"
#include "node/commands/host.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"

namespace guccho::commands {
namespace {

using Test = ClientFilter::Test;

Test refuse_filter(Context& c, std::string_view error) {
  c.reply.error(error);
  return {};
}

template <std::string Session::* kField>
Test by_text(Context&, std::string_view text) {
  return [text](const Session& s) { return s.*kField == text; };
}

// A monitor counts as a normal client, as in redis-server.
Test by_type(Context& c, std::string_view name) {
  using enum SessionKind;
  constexpr std::pair<std::string_view, SessionKind> kKinds[] = {{"normal", kNormal},   {"slave", kReplica},
                                                                 {"replica", kReplica}, {"pubsub", kPubsub},
                                                                 {"master", kPrimary},  {"primary", kPrimary}};
  for (const auto& each : kKinds) {
    if (!equals_ignore_case(each.first, name)) continue;
    return [kind = each.second](const Session& s) { return kind == (s.kind == kMonitor ? kNormal : s.kind); };
  }
  return refuse_filter(c, fmt::format("ERR Unknown client type '{}'", name));
}

Test by_user(Context& c, std::string_view name) {
  if (c.host.acl.users()->find(name) == nullptr) return refuse_filter(c, fmt::format("ERR No such user '{}'", name));
  return [name](const Session& s) { return s.user != nullptr && s.user->name() == name; };
}

Test by_ip(Context&, std::string_view ip) {
  return [start = ip.contains(':') ? fmt::format("[{}]:", ip) : fmt::format("{}:", ip)](const Session& s) {
    return s.address.starts_with(start);
  };
}

Test by_flags(Context& c, std::string_view letters) {
  if (letters.find_first_not_of("OSMPxbtRBdcuAUreTIiEN") != std::string_view::npos) {
    return refuse_filter(c, fmt::format("ERR Unknown flags found in the provided filter: {}", letters));
  }
  return [letters](const Session& s) { return letters.find_first_not_of(client_flags(s)) == std::string_view::npos; };
}

Test by_capability(Context& c, std::string_view letters) {
  if (letters != "r")
    return refuse_filter(c, fmt::format("ERR Unknown capa found in the provided filter: {}", letters));
  return [](const Session& s) { return s.takes_redirects; };
}

Test by_database(Context& c, std::string_view text) {
  const auto number = parse_integer(text);
  if (!number) return refuse_filter(c, "ERR DB is not an integer or out of range");
  if (*number < 0 || *number >= c.config.database_count()) {
    return refuse_filter(c, fmt::format("ERR DB number should be between 0 and {}", c.config.database_count() - 1));
  }
  return [db = *number](const Session& s) { return s.db.value == db; };
}

template <UnixMillis Session::* kSince>
Test by_seconds(Context& c, std::string_view text) {
  const char* name = kSince == &Session::created ? "maxage" : "idle";
  const auto seconds = parse_integer(text);
  if (!seconds) return refuse_filter(c, fmt::format("ERR {} is not an integer or out of range", name));
  if (*seconds < 1) return refuse_filter(c, fmt::format("ERR {} should be greater than 0", name));
  return [now = c.now, least = *seconds](const Session& s) { return (now - s.*kSince).count() / 1000 >= least; };
}

// All numbers from argument `at` on, which comes to the last of them.
Test by_ids(Context& c, size_t& at) {
  std::vector<int64_t> ids = {parse_integer(c.arg(at)).value_or(0)};
  for (; at + 1 < c.argc(); ++at) {
    const auto id = parse_integer(c.arg(at + 1));
    if (!id) break;
    ids.push_back(*id);
  }
  std::ranges::sort(ids);
  if (ids.front() < 1) return refuse_filter(c, "ERR client-id should be greater than 0");
  return
      [ids = std::move(ids)](const Session& s) { return std::ranges::binary_search(ids, static_cast<int64_t>(s.id)); };
}

struct NamedFilter {
  std::string_view name;
  Test (*read)(Context&, std::string_view);
};
constexpr NamedFilter kFilters[] = {
    {"addr", by_text<&Session::address>},
    {"laddr", by_text<&Session::local_address>},
    {"name", by_text<&Session::name>},
    {"lib-name", by_text<&Session::library_name>},
    {"lib-ver", by_text<&Session::library_version>},
    {"type", by_type},
    {"user", by_user},
    {"ip", by_ip},
    {"flags", by_flags},
    {"capa", by_capability},
    {"db", by_database},
    {"maxage", by_seconds<&Session::created>},
    {"idle", by_seconds<&Session::last_interaction>},
};

Test read_filter(Context& c, std::string_view name, size_t& at) {
  if (at < c.argc() && equals_ignore_case("id", name)) return by_ids(c, at);
  for (const NamedFilter& filter : kFilters) {
    if (at < c.argc() && equals_ignore_case(filter.name, name)) return filter.read(c, c.arg(at));
  }
  return refuse_filter(c, "ERR syntax error");
}

}  // namespace

// Of a filter that is given twice the last one holds, as in Redis and Valkey. IDs add up, as in Valkey. Every NOT-
// filter holds, so CLIENT KILL spares each client that one of them names.
std::optional<ClientFilter> ClientFilter::read(Context& c, bool skip_me) {
  constexpr std::string_view kNot = "not-";
  ClientFilter filter;
  std::map<std::string, Test> by_name;
  std::vector<Test> id_lists;
  bool names_user = false;
  for (size_t at = 2; at < c.argc(); ++at) {
    std::string name(c.arg(at++));
    std::ranges::transform(name, name.begin(), to_lower);
    const auto value_is = [&](std::string_view word) { return at < c.argc() && equals_ignore_case(word, c.arg(at)); };
    if (name == "skipme" && (value_is("yes") || value_is("no"))) {
      skip_me = value_is("yes");
      continue;
    }
    const bool negated = name.starts_with(kNot);
    const Test test = read_filter(c, std::string_view(name).substr(negated ? kNot.size() : 0), at);
    if (!test) return std::nullopt;
    if (name == "user") names_user = c.arg(at) != "default";
    if (negated) {
      filter.tests_.emplace_back(std::not_fn(test));
    } else if (name == "id") {
      id_lists.push_back(test);
    } else {
      by_name[name] = test;
    }
  }
  filter.names_clients_ = names_user || !id_lists.empty() || by_name.contains("addr");
  for (auto& [name, test] : by_name) filter.tests_.push_back(std::move(test));
  if (!id_lists.empty()) {
    filter.tests_.emplace_back([lists = std::move(id_lists)](const Session& s) {
      return std::ranges::any_of(lists, [&](const Test& has) { return has(s); });
    });
  }
  if (skip_me) filter.tests_.emplace_back([me = c.caller.client_id](const Session& s) { return s.id != me; });
  return filter;
}

bool ClientFilter::operator()(const Session& session) const {
  return std::ranges::all_of(tests_, [&](const Test& test) { return test(session); });
}

}  // namespace guccho::commands
