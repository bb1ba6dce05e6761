// Prints the registry as INFO and CLUSTER INFO.
#include "node/metrics/info.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <map>
#include <vector>

#include "node/base/decimal.h"
#include "node/base/encoding.h"
#include "node/metrics/registry.h"

namespace guccho::metrics {
namespace {

struct Shown {
  Section section;
  bool by_default;
};

// In the order in which they are printed, whatever the order in the command.
constexpr auto kSections = std::to_array<Shown>({
    {Section::kServer, true},
    {Section::kClients, true},
    {Section::kMemory, true},
    {Section::kPersistence, true},
    {Section::kStats, true},
    {Section::kReplication, true},
    {Section::kCpu, true},
    {Section::kModules, true},
    {Section::kCommandstats, false},
    {Section::kErrorstats, true},
    {Section::kLatencystats, false},
    {Section::kCluster, true},
    {Section::kKeyspace, true},
    {Section::kGuccho, false},
});

bool equal_ignoring_case(std::string_view a, std::string_view b) {
  const auto fold = [](char c) { return c >= 'A' && c <= 'Z' ? c + 32 : c; };
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [&](char x, char y) { return fold(x) == fold(y); });
}

bool wanted(const Shown& shown, std::span<const std::string_view> sections) {
  if (sections.empty()) return shown.by_default;
  return std::any_of(sections.begin(), sections.end(), [&](std::string_view name) {
    if (equal_ignoring_case(name, "all") || equal_ignoring_case(name, "everything")) return true;
    if (equal_ignoring_case(name, "default")) return shown.by_default;
    return equal_ignoring_case(name, title(shown.section));
  });
}

// The longest number, and what follows it in its line.
constexpr size_t kNumberRoom = std::numeric_limits<double>::max_exponent10 + 16;

// These three return the end of their text.
char* write_fixed(char* out, double value, int places, std::string_view unit = {}) {
  return std::ranges::copy(unit, std::to_chars(out, out + kNumberRoom, value, std::chars_format::fixed, places).ptr).out;
}

char* write_human(char* out, double bytes) {
  constexpr std::string_view kUnits = "KMGTP";
  if (bytes < 1024) return write_fixed(out, bytes, 0, "B");
  size_t unit = 0;
  for (bytes /= 1024; bytes >= 1024 && unit + 1 < kUnits.size(); ++unit) bytes /= 1024;
  return write_fixed(out, bytes, 2, kUnits.substr(unit, 1));
}

char* write_number(char* out, const Value& value, Format format) {
  const double as_double = std::visit(
      [](const auto& v) -> double {
        if constexpr (std::is_arithmetic_v<std::remove_cvref_t<decltype(v)>>) return static_cast<double>(v);
        return 0;
      },
      value);
  switch (format) {
    case Format::kSix:
      return write_fixed(out, as_double, 6);
    case Format::kPercent:
      return write_fixed(out, as_double, 2, "%");
    case Format::kHuman:
      return write_human(out, as_double);
    case Format::kPlain:
      break;
  }
  if (const auto* u = std::get_if<uint64_t>(&value)) return write_decimal(out, *u);
  if (const auto* i = std::get_if<int64_t>(&value)) return write_decimal(out, *i);
  return write_fixed(out, as_double, 2);
}

// Clients choose some names and values: the first word of a script's error, the address of a replica. Readers split
// INFO at line ends, and each line at its first colon.
void print_line(std::string& out, std::string_view name, std::string_view value) {
  const size_t start = out.size();
  append_printable(out, name);
  std::ranges::replace_if(std::span(out).subspan(start), [](char c) { return c == ':' || c == '#'; }, '_');
  out += ':';
  append_printable(out, value);
  out += "\r\n";
}

void print_field(std::string& out, const Metric& metric, const Snapshot& snapshot) {
  if (metric.when != nullptr && !metric.when(snapshot)) return;
  const Value value = metric.read(snapshot);
  if (const auto* lines = std::get_if<Lines>(&value)) {
    for (const auto& [name, text] : *lines) print_line(out, name, text);
    return;
  }
  if (const auto* text = std::get_if<std::string>(&value)) return print_line(out, metric.field, *text);
  char rest[kNumberRoom];
  rest[0] = ':';
  char* end = write_number(rest + 1, value, metric.format);
  *end++ = '\r';
  *end++ = '\n';
  out.append(metric.field).append(rest, static_cast<size_t>(end - rest));
}

void print_section(std::string& out, Section section, const Snapshot& snapshot) {
  static const auto kBySection = [] {
    std::map<Section, std::vector<const Metric*>> all;
    for (const Metric& metric : registry()) all[metric.section].push_back(&metric);
    return all;
  }();
  if (const auto found = kBySection.find(section); found != kBySection.end()) {
    for (const Metric* metric : found->second) print_field(out, *metric, snapshot);
  }
}

}  // namespace

std::string info(const Snapshot& snapshot, std::span<const std::string_view> sections) {
  std::string out;
  out.reserve(8192);
  for (const Shown& shown : kSections) {
    if (!wanted(shown, sections)) continue;
    if (!out.empty()) out += "\r\n";
    out.append("# ").append(title(shown.section)).append("\r\n");
    print_section(out, shown.section, snapshot);
  }
  return out;
}

bool info_shows_histograms(std::span<const std::string_view> sections) {
  return std::ranges::any_of(kSections, [sections](const Shown& shown) {
    using enum Section;
    return (shown.section == kCommandstats || shown.section == kLatencystats || shown.section == kGuccho) && wanted(shown, sections);
  });
}

std::string cluster_info(const Snapshot& snapshot) {
  std::string out;
  print_section(out, Section::kClusterInfo, snapshot);
  return out;
}

}  // namespace guccho::metrics
