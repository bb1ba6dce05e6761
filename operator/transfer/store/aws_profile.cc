// The files' format is INI with nested settings. inih cannot read it: it cuts a section's name after 49 bytes, and by
// default a line, such as that of a session token, after 199.
#include "operator/transfer/store/aws_profile.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "node/base/encoding.h"
#include "operator/transfer/store/spool.h"

namespace guccho::transfer {
namespace {

// None of the values that we read has a blank, so a comment or a quotation mark ends it.
std::string first_word_of(const std::string& text) {
  constexpr const char* kEnds = " \t\r\"'";
  const size_t begin = std::min(text.find_first_not_of(kEnds), text.size());
  return text.substr(begin, text.find_first_of(kEnds, begin) - begin);
}

void add_section(const std::string& text, const std::string& name, AwsProfile& profile) {
  std::istringstream lines(text);
  bool is_wanted = false;
  for (std::string line; std::getline(lines >> std::ws, line);) {
    if (line.starts_with('[')) {
      is_wanted = line.starts_with(fmt::format("[{}]", name)) || line.starts_with(fmt::format("[profile {}]", name));
    } else if (const size_t sign = line.find('='); is_wanted && sign != std::string::npos) {
      std::string key = first_word_of(line.substr(0, sign));
      std::ranges::transform(key, key.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
      profile[key] = first_word_of(line.substr(sign + 1));
    }
  }
}

}  // namespace

Result<AwsProfile> read_aws_profile() {
  const std::string name = environment_variable("AWS_PROFILE");
  AwsProfile profile;
  for (const auto& [variable, file] :
       {std::pair("AWS_CONFIG_FILE", "config"), std::pair("AWS_SHARED_CREDENTIALS_FILE", "credentials")}) {
    std::string path = environment_variable(variable);
    if (path.empty()) path = fmt::format("{}/.aws/{}", environment_variable("HOME"), file);
    if (::access(path.c_str(), F_OK) != 0) continue;
    const Result<std::string> bytes = read_small_file(path);
    if (!bytes) return std::unexpected(bytes.error());
    const Result<std::string> text = text_of_file(*bytes);
    if (!text) return fail(fmt::format("{}: {}", path, text.error().text));
    add_section(*text, name.empty() ? "default" : name, profile);
  }
  return profile;
}

}  // namespace guccho::transfer
