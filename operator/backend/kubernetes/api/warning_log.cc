// Kubernetes sends no date with a warning, so each quoted string of the header is the text of one.
#include "operator/backend/kubernetes/api/warning_log.h"

#include <fmt/format.h>

#include <iomanip>
#include <sstream>

#include "node/base/encoding.h"
#include "node/base/log.h"

namespace guccho::ops::kube {

void WarningLog::add(std::string_view method, std::string_view path, const std::string& header) {
  constexpr size_t kLongestWarning = 1024;
  if (header.empty()) return;
  std::istringstream words(header);
  const std::lock_guard lock(mutex_);
  while (words >> std::ws && words.peek() != std::istringstream::traits_type::eof()) {
    const bool is_text = words.peek() == '"';
    std::string word;
    words >> std::quoted(word);
    if (!is_text) continue;
    std::string line = fmt::format("{} {}: {}", method, path, printable(word.substr(0, kLongestWarning)));
    if (logged_.contains(line)) continue;
    log::warning("Kubernetes warns of {}", line);
    if (logged_.size() == kMostRemembered) logged_.clear();
    logged_.insert(std::move(line));
  }
}

}  // namespace guccho::ops::kube
