// Printing and parsing live settings, and laying their directives over a configuration.
#include "node/config/live_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>

#include "node/base/crc.h"
#include "node/base/words.h"
#include "node/config/fields.h"
#include "node/config/load.h"

namespace guccho::config {
namespace {

using Words = std::vector<std::string>;

constexpr std::string_view kFirstLine = "guccho-live-settings 1";
constexpr std::array<std::string_view, 3> kBusStages = {"accepted", "dialled", "required"};
constexpr std::array<std::string_view, 3> kCertificateDemands = {"no", "yes", "optional"};

constexpr std::array<std::pair<std::string_view, bool LiveSettings::*>, 4> kSwitches = {{
    {"open", &LiveSettings::open},
    {"logs-in-as-node", &LiveSettings::logs_in_as_node},
    {"links-tls", &LiveSettings::links_tls},
    {"refuses-plaintext", &LiveSettings::refuses_plaintext},
}};
constexpr std::array<std::pair<std::string_view, TlsIdentity LiveSettings::*>, 2> kIdentities = {{
    {"nodes-tls", &LiveSettings::nodes},
    {"clients-tls", &LiveSettings::clients},
}};

void add_line(std::string& text, std::string_view keyword, const Words& words, const Words& more = {}) {
  text += keyword;
  for (const Words* part : {&words, &more}) {
    for (const std::string& word : *part) text += ' ' + quote_word(word);
  }
  text += '\n';
}

template <class Enum>
bool read_named(const std::array<std::string_view, 3>& names, const Words& words, Enum& into) {
  const auto* const found = words.size() == 2 ? std::ranges::find(names, words[1]) : names.end();
  if (found != names.end()) into = static_cast<Enum>(found - names.begin());
  return found != names.end();
}

// 0: the word is no port.
uint16_t port_in(std::string_view word) {
  const int64_t number = parse_integer(word).value_or(0);
  return number > 0 && number <= UINT16_MAX ? static_cast<uint16_t>(number) : 0;
}

// False: the line is not understood.
bool read_live_line(const Words& words, LiveSettings& out) {
  const std::string& keyword = words[0];
  const size_t count = words.size() - 1;
  for (const auto& [name, field] : kSwitches) {
    if (keyword == name && count == 0) return out.*field = true;
  }
  for (const auto& [name, field] : kIdentities) {
    if (keyword != name || count < 2) continue;
    out.*field = {words[1], words[2], {words.begin() + 3, words.end()}};
    return true;
  }
  if (keyword == "bus-tls") return read_named(kBusStages, words, out.bus);
  if (keyword == "client-certificates") return read_named(kCertificateDemands, words, out.client_certificates);
  if (keyword == "directive" && count == 2) {
    out.directives[words[1]] = words[2];
  } else if (keyword == "user" && count >= 2) {
    out.users[words[1]] = {words[2], {words.begin() + 3, words.end()}};
  } else if (keyword == "node-passwords") {
    out.node_passwords.assign(words.begin() + 1, words.end());
  } else if (keyword == "listener" && count == 3 && port_in(words[2]) != 0) {
    const PortRole* role = std::ranges::find(kPortRoles, words[3], port_name);
    const bool is_routed = role != std::end(kPortRoles);
    out.listeners[words[1]] = {port_in(words[2]), is_routed, is_routed ? *role : PortRole::kPrimary};
  } else if (keyword == "address" && count == 4 && port_in(words[1]) != 0 && port_in(words[4]) != 0) {
    out.addresses[port_in(words[1])][words[2]] = {words[3], port_in(words[4])};
  } else {
    return false;
  }
  return true;
}

Status check_live_settings(const LiveSettings& s) {
  if (s.logs_in_as_node && s.node_passwords.empty()) return fail("logs-in-as-node needs node-passwords");
  if ((s.bus != BusTls::kAccepted || s.links_tls) && s.nodes.certificate.empty()) {
    return fail("bus-tls and links-tls need nodes-tls");
  }
  if (s.refuses_plaintext && (s.clients.certificate.empty() || !s.links_tls)) {
    return fail("refuses-plaintext needs clients-tls and links-tls");
  }
  return {};
}

Status read_directive(const std::string& name, std::string_view value, Config& into) {
  if (!is_live_directive(name)) return fail(name + ": a running node cannot change it");
  const Directive& directive = *find_directive(name);
  Result<Words> words = value.empty() ? Words{""} : split_line(value);
  // Several words may come as one argument, as in a file.
  if (words && words->size() == 1 && directive.has(kManyArguments) && !words->front().empty()) {
    words = split_line(std::string(words->front()));
  }
  if (!words) return fail(fmt::format("{}: {}", name, words.error().text));
  if (words->empty() || (words->size() > 1 && !directive.has(kManyArguments))) {
    return fail(name + ": wrong number of arguments (write a unit without a blank, and a text with blanks in quotes)");
  }
  Status read = directive.read(directive, *words, into);
  if (read) return read;
  const bool wants_example = directive.kind == Kind::kMemory && read.error().text.ends_with("memory value");
  return fail(fmt::format("{}: {}{}", name, read.error().text, wants_example ? ", such as 512mb or 5gb" : ""));
}

Status copy_directive(const Directive& directive, const Config& from, Config& into) {
  const std::string value = directive.print(directive, from);
  if (directive.name == "save") into.save.clear();  // its lines add up
  return directive.read(directive, directive.has(kManyArguments) ? split_blanks(value) : Words{value}, into);
}

}  // namespace

std::string print_live_settings(const LiveSettings& s) {
  std::string text = fmt::format("{}\n", kFirstLine);
  for (const auto& [name, value] : s.directives) add_line(text, "directive", {name, value});
  for (const auto& [name, user] : s.users) add_line(text, "user", {name, user.rules}, user.hashes);
  for (const auto& [name, field] : kSwitches) {
    if (s.*field) add_line(text, name, {});
  }
  add_line(text, "node-passwords", s.node_passwords);
  add_line(text, "bus-tls", {std::string(kBusStages.at(static_cast<size_t>(s.bus)))});
  add_line(text, "client-certificates",
           {std::string(kCertificateDemands.at(static_cast<size_t>(s.client_certificates)))});
  for (const auto& [name, field] : kIdentities) {
    const TlsIdentity& identity = s.*field;
    if (identity != TlsIdentity()) add_line(text, name, {identity.certificate, identity.key}, identity.authorities);
  }
  for (const auto& [name, listener] : s.listeners) {
    const std::string kind(listener.router ? port_name(listener.role) : "cluster");
    add_line(text, "listener", {name, std::to_string(listener.port), kind});
  }
  for (const auto& [port, nodes] : s.addresses) {
    for (const auto& [node, address] : nodes) {
      add_line(text, "address", {std::to_string(port), node, address.host, std::to_string(address.port)});
    }
  }
  return text;
}

Result<LiveSettings> parse_live_settings(std::string_view text) {
  // A text that was cut short could open the node to everybody.
  if (!text.starts_with(fmt::format("{}\n", kFirstLine)) || !text.ends_with('\n')) {
    return fail(fmt::format("line 1 must be '{}', and each line must end with a line feed", kFirstLine));
  }
  text.remove_prefix(kFirstLine.size() + 1);
  LiveSettings out;
  for (int number = 2; !text.empty(); ++number) {
    const size_t end = text.find('\n');
    const Result<Words> words = split_line(text.substr(0, end));
    text.remove_prefix(end + 1);
    if (!words || (!words->empty() && !read_live_line(*words, out))) {
      return fail(fmt::format("line {} is not understood by this version", number));
    }
  }
  if (const Status whole = check_live_settings(out); !whole) return fail(whole.error().text);
  return out;
}

std::string digest_of(const LiveSettings& settings) {
  return fmt::format("{:016x}", crc64(0, print_live_settings(settings)));
}

const LiveSettings& live_of(const Config& config) {
  static const LiveSettings kNone;
  return config.live ? *config.live : kNone;
}

bool is_live_directive(std::string_view name) {
  const Directive* directive = find_directive(name);
  // Only a node alone can change cluster-enabled, and an operator runs no such node.
  return directive != nullptr && !directive->has(kImmutable) && !directive->has(kProtected) &&
         directive->name != "cluster-enabled";
}

Result<Config> with_live_settings(const Config& base, const LiveSettings& settings) {
  Config out = base;
  for (const auto& [name, value] : settings.directives) {
    if (const Status read = read_directive(name, value, out); !read) return fail(read.error().text);
  }
  out.live = std::make_shared<const LiveSettings>(settings);
  if (const Status fits = check_consistency(out); !fits) return fail(fits.error().text);
  return out;
}

Result<Config> with_changed_settings(const Config& base, const Config& running, const LiveSettings& settings) {
  Result<Config> as_started = with_live_settings(base, settings);
  if (!as_started) return as_started;
  LiveDirectives changed;
  std::ranges::set_symmetric_difference(live_of(running).directives, settings.directives,
                                        std::inserter(changed, changed.end()));
  Config out = running;
  for (const auto& [name, value] : changed) {
    const Status copied = copy_directive(*find_directive(name), *as_started, out);
    if (!copied) return fail(fmt::format("{}: {}", name, copied.error().text));
  }
  out.live = as_started->live;
  if (const Status fits = check_consistency(out); !fits) return fail(fits.error().text);
  return out;
}

}  // namespace guccho::config
