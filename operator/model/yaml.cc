// YAML to JSON values: scalars get the types that kubectl's reader (YAML 1.1) gives them.
#include "operator/model/yaml.h"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <initializer_list>
#include <limits>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <utility>

namespace guccho::ops {
namespace {

using nlohmann::json;

constexpr size_t kMaxBytes = 3 << 20;
constexpr size_t kMaxValues = 100'000;
constexpr size_t kMaxTextBytes = 4 * kMaxBytes;  // of all keys and values, aliases included
constexpr size_t kMaxYamlDepth = 64;

bool one_of(std::string_view text, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (text == name) return true;
  }
  return false;
}

// Whole numbers in the forms of YAML 1.1: 1_000, 0x1f, 0b11, and 017 in octal. `digits` has no sign.
std::optional<uint64_t> whole_number_of(std::string_view digits) {
  int base = 10;
  if (digits.size() > 1 && digits[0] == '0') {
    base = 8;
    digits.remove_prefix(1);
    if (digits[0] == 'x' || digits[0] == 'X') base = 16;
    if (digits[0] == 'b' || digits[0] == 'B') base = 2;
    if (base != 8 || digits[0] == 'o' || digits[0] == 'O') digits.remove_prefix(1);
  }
  uint64_t value = 0;
  const char* end = digits.data() + digits.size();
  const auto [at, error] = std::from_chars(digits.data(), end, value, base);
  if (error != std::errc() || at != end) return std::nullopt;
  return value;
}

std::optional<json> number_of(std::string text) {
  std::erase(text, '_');
  std::string_view digits = text;
  const bool negative = digits.starts_with('-');
  if (negative || digits.starts_with('+')) digits.remove_prefix(1);
  if (digits.empty() || (digits[0] != '.' && (digits[0] < '0' || digits[0] > '9'))) return std::nullopt;

  constexpr uint64_t kGreatest = std::numeric_limits<int64_t>::max();
  if (const auto whole = whole_number_of(digits); whole && *whole <= kGreatest) {
    const auto value = static_cast<int64_t>(*whole);
    return json(negative ? -value : value);
  }
  double real = 0;
  const char* end = digits.data() + digits.size();
  const auto [at, error] = std::from_chars(digits.data(), end, real);
  if (error != std::errc() || at != end || !std::isfinite(real)) return std::nullopt;
  if (negative) real = -real;
  // JSON has one kind of number: 3.0 and 1e3 arrive at the API server as 3 and 1000.
  constexpr double kExact = 9007199254740992;  // 2^53
  if (real == std::trunc(real) && std::abs(real) <= kExact) return json(static_cast<int64_t>(real));
  return json(real);
}

json json_of_scalar(const YAML::Node& node) {
  const std::string text = node.Scalar();
  const bool quoted = node.Tag() == "!";
  if (quoted || node.Tag() == "tag:yaml.org,2002:str") return json(text);
  if (one_of(text, {"", "~", "null", "Null", "NULL"})) return json(nullptr);
  if (one_of(text, {"true", "True", "TRUE", "yes", "Yes", "YES", "y", "Y", "on", "On", "ON"})) return json(true);
  if (one_of(text, {"false", "False", "FALSE", "no", "No", "NO", "n", "N", "off", "Off", "OFF"})) return json(false);
  return number_of(text).value_or(json(text));
}

// Ends yaml-cpp's parser at the limits, before it builds a tree that takes 500 bytes for each value. An exception is the
// only way to do that.
class Limits final : public YAML::EventHandler {
 public:
  struct Exceeded {
    std::string text;
  };

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark&, YAML::anchor_t) override { add(); }
  void OnAlias(const YAML::Mark&, YAML::anchor_t) override { add(); }
  void OnScalar(const YAML::Mark&, const std::string&, YAML::anchor_t, const std::string&) override { add(); }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t, YAML::EmitterStyle::value) override {
    open(mark, false);
  }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t, YAML::EmitterStyle::value) override {
    open(mark, true);
  }
  void OnSequenceEnd() override { open_.pop_back(); }
  void OnMapEnd() override { open_.pop_back(); }

 private:
  struct Collection {
    bool is_map = false;
    size_t nodes = 0;
  };

  void add() {
    const bool is_key = !open_.empty() && open_.back().is_map && open_.back().nodes++ % 2 == 0;
    if (!is_key && ++values_ > kMaxValues) throw Exceeded{fmt::format("more than {} values", kMaxValues)};
  }
  void open(const YAML::Mark& mark, bool is_map) {
    add();
    open_.push_back({.is_map = is_map});
    // Up to twice the limit, the converter refuses the text, and names the field.
    if (open_.size() <= 2 * kMaxYamlDepth) return;
    throw Exceeded{fmt::format("line {}: nested deeper than {}", mark.line + 1, kMaxYamlDepth)};
  }

  std::vector<Collection> open_;
  size_t values_ = 0;
};

// A part has somewhat more than kMaxValues characters that can begin a token. It ends at a comma if it can, since a
// cut within quotes is an error.
size_t end_of_part(std::string_view text, size_t begin) {
  constexpr std::string_view kIndicators = ",:[]{}\"'?&*!";
  constexpr size_t kSlack = 100;
  size_t seen = 0;
  for (size_t at = begin; at < text.size(); ++at) {
    if (kIndicators.contains(text[at])) ++seen;
    if (seen > kMaxValues + (text[at] == ',' ? kSlack : 2 * kSlack)) return at + 1;
  }
  return text.size();
}

// yaml-cpp keeps all tokens of a collection in brackets, at 300 bytes an entry, before it reports the first one. So the
// text is checked in growing parts, each with a bounded number of new tokens. Most texts have one part.
Status check_limits(std::string_view text) {
  std::optional<int> error_at;
  for (size_t end = 0; end < text.size();) {
    end = end_of_part(text, end);
    std::istringstream part{std::string(text.substr(0, end))};
    try {
      Limits limits;
      for (YAML::Parser parser(part); parser.HandleNextDocument(limits);) {
      }
    } catch (const Limits::Exceeded& exceeded) {
      return fail(exceeded.text);
    } catch (const YAML::Exception& error) {
      // An error that the cut causes moves with the cut.
      if (end == text.size() || std::exchange(error_at, error.mark.pos) == error.mark.pos) throw;
    }
  }
  return {};
}

// Counts what it makes, so that a few nested aliases cannot become gigabytes.
class Converter {
 public:
  // `lines` has its key and line already.
  Result<json> convert(const YAML::Node& node, Lines& lines) {
    if (++values_ > kMaxValues) return fail(fmt::format("more than {} values", kMaxValues));
    if (path_.size() > kMaxYamlDepth) return fail_at(lines, fmt::format("nested deeper than {}", kMaxYamlDepth));
    switch (node.Type()) {
      case YAML::NodeType::Undefined:
      case YAML::NodeType::Null:
        return json(nullptr);
      case YAML::NodeType::Scalar:
        if (auto ok = count(node.Scalar()); !ok) return std::unexpected(ok.error());
        return json_of_scalar(node);
      case YAML::NodeType::Sequence:
        return convert_list(node, lines);
      case YAML::NodeType::Map:
        return convert_map(node, lines);
    }
    return json(nullptr);
  }

 private:
  std::unexpected<Error> fail_at(const Lines& lines, const std::string& problem) const {
    std::string path;
    for (const std::string& key : path_) path += (path.empty() || key.starts_with('[') ? "" : ".") + key;
    return fail(fmt::format("line {}: {}: {}", lines.line, path, problem));
  }

  Status count(const std::string& text) {
    bytes_ += text.size();
    if (bytes_ > kMaxTextBytes) return fail(fmt::format("more than {} bytes in all values", kMaxTextBytes));
    return {};
  }

  Result<json> convert_part(const YAML::Node& node, Lines part, Lines& whole) {
    path_.push_back(part.key);
    auto value = convert(node, part);
    path_.pop_back();
    whole.parts.push_back(std::move(part));
    return value;
  }

  Result<json> convert_list(const YAML::Node& node, Lines& lines) {
    json list = json::array();
    for (const YAML::Node& item : node) {
      const std::string index = fmt::format("[{}]", list.size());
      auto value = convert_part(item, {.key = index, .line = item.Mark().line + 1, .parts = {}}, lines);
      if (!value) return value;
      list.push_back(std::move(*value));
    }
    return list;
  }

  Result<json> convert_map(const YAML::Node& node, Lines& lines) {
    json map = json::object();
    std::map<std::string, YamlDocument> merged;
    for (const auto& entry : node) {
      Lines part{.key = {}, .line = entry.first.Mark().line + 1, .parts = {}};
      if (!entry.first.IsScalar()) return fail_at(part, "a key must be plain text");
      const std::string& key = part.key = entry.first.Scalar();
      if (auto ok = count(key); !ok) return std::unexpected(ok.error());
      if (key == "<<" && entry.first.Tag() != "!") {
        if (auto ok = merge(entry.second, part, map, merged); !ok) return std::unexpected(ok.error());
        continue;
      }
      if (map.contains(key)) {
        path_.push_back(key);
        return fail_at(part, "given twice");
      }
      auto value = convert_part(entry.second, part, lines);
      if (!value) return value;
      map[key] = std::move(*value);
    }
    for (auto& [key, field] : merged) {
      if (map.contains(key)) continue;
      map[key] = std::move(field.value);
      lines.parts.push_back(std::move(field.lines));
    }
    return map;
  }

  // The merge key, `<<: *common` or `<<: [*first, *second]`. Of a list, the first mapping that has a field wins.
  // `given` has the fields that stand before the key.
  Status merge(const YAML::Node& node, Lines lines, const json& given, std::map<std::string, YamlDocument>& merged) {
    path_.push_back(lines.key);
    auto value = convert(node, lines);
    if (!value) return std::unexpected(value.error());
    std::map<std::string, YamlDocument> brought;
    const bool several = value->is_array();
    for (size_t i = several ? value->size() : 1; i-- > 0;) {
      json& source = several ? value->at(i) : *value;
      if (!source.is_object()) return fail_at(lines, "the merge key takes a mapping, or a list of mappings");
      for (Lines& field : several ? lines.parts.at(i).parts : lines.parts) {
        const std::string key = field.key;
        brought[key] = {.value = std::move(source[key]), .lines = std::move(field)};
      }
    }
    // By YAML's rules the given field wins, but kubectl lets the later one win.
    for (const auto& [key, field] : brought) {
      if (!given.contains(key) || given.at(key) == field.value) continue;
      return fail_at(lines, fmt::format("kubectl would let this merge replace {}: put the merge key first", key));
    }
    for (auto& [key, field] : brought) merged[key] = std::move(field);
    path_.pop_back();
    return {};
  }

  std::vector<std::string> path_;  // of the value that is being converted
  size_t values_ = 0;
  size_t bytes_ = 0;
};

// A mistake that looks right in an editor, or that came along with copied text. `number` counts from 1.
std::string mistake_in_line(std::string_view text, int number) {
  for (int i = 1; i < number && !text.empty(); ++i) text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
  const std::string_view line = text.substr(0, text.find('\n'));
  const std::string_view indentation = line.substr(0, line.find_first_not_of(" \t"));
  const std::string_view words = line.substr(indentation.size());
  if (indentation.contains('\t')) return "begins with a tab: indent by spaces";
  if (line.contains("\u00A0")) return "has a no-break space: type a plain one";
  if (words.starts_with("```")) return "is a Markdown fence: take it out";
  if (words.starts_with("//")) return "begins with //, which is no comment in YAML or JSON";
  return "";
}

std::string describe_error(const YAML::Exception& error, std::string_view text) {
  if (error.msg == YAML::ErrorMsg::EOF_IN_SCALAR) return "a quote is opened and never closed";
  const int number = error.mark.line + 1;
  // The reader may notice a mistake only in the next line, or later if it is in the first one.
  for (const int suspect : {number, std::max(number - 1, 1), 1}) {
    const std::string mistake = mistake_in_line(text, suspect);
    if (!mistake.empty()) return fmt::format("line {}: {} (line {} {})", number, error.msg, suspect, mistake);
  }
  return fmt::format("line {}: {}", number, error.msg);
}

}  // namespace

const Lines* Lines::part(std::string_view wanted) const {
  const auto it = std::ranges::find(parts, wanted, &Lines::key);
  return it == parts.end() ? nullptr : &*it;
}

int Lines::line_of(std::string_view text) const {
  const Lines* deepest = nullptr;
  for (const Lines& each : parts) {
    if (!text.starts_with(each.key) || (deepest && each.key.size() <= deepest->key.size())) continue;
    // A longer name may begin like this one.
    const std::string_view rest = text.substr(each.key.size());
    if (rest.empty() || std::string_view(".[:").find(rest.front()) != std::string_view::npos) deepest = &each;
  }
  if (!deepest) return line;
  text.remove_prefix(deepest->key.size());
  if (text.starts_with('.')) text.remove_prefix(1);
  return text.starts_with(':') ? deepest->line : deepest->line_of(text);
}

Result<std::vector<YamlDocument>> documents_of_yaml(std::string_view text) {
  if (text.size() > kMaxBytes) return fail(fmt::format("larger than {} bytes", kMaxBytes));
  try {
    // Without the last line break, since yaml-cpp lets that close an open quote.
    const std::string_view trimmed = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
    if (auto ok = check_limits(trimmed); !ok) return std::unexpected(ok.error());
    std::vector<YamlDocument> out;
    Converter converter;
    for (const YAML::Node& node : YAML::LoadAll(std::string(text))) {
      if (node.IsNull()) continue;
      YamlDocument document{.value = {}, .lines = {.key = {}, .line = node.Mark().line + 1, .parts = {}}};
      auto value = converter.convert(node, document.lines);
      if (!value) return std::unexpected(value.error());
      document.value = std::move(*value);
      out.push_back(std::move(document));
    }
    return out;
  } catch (const YAML::Exception& e) {
    return fail(describe_error(e, text));
  }
}

Result<json> json_of_yaml(std::string_view text) {
  auto documents = documents_of_yaml(text);
  if (!documents) return std::unexpected(documents.error());
  if (documents->size() != 1) return fail(fmt::format("has {} documents, want one", documents->size()));
  return std::move(documents->front().value);
}

}  // namespace guccho::ops
