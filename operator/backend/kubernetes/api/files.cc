// Reading small files whole.
#include "operator/backend/kubernetes/api/files.h"

#include <fmt/format.h>

#include <cerrno>
#include <fstream>
#include <system_error>

#include "node/base/encoding.h"

namespace guccho::ops::kube {
namespace {

constexpr size_t kMost = size_t{1} << 20;

}  // namespace

Result<std::string> read_file(const std::string& path) {
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  std::string text(kMost + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  // A file that cannot be opened, and a directory, have given nothing and an error number.
  if (!file.eof() && file.gcount() == 0) {
    return fail(fmt::format("{}: {}", path, std::generic_category().message(errno)));
  }
  text.resize(static_cast<size_t>(file.gcount()));
  if (text.empty()) return fail(fmt::format("{}: is empty", path));
  if (text.size() > kMost) return fail(fmt::format("{}: is greater than 1 MiB", path));
  Result<std::string> plain = text_of_file(text);
  return plain ? plain : fail(fmt::format("{}: {}", path, plain.error().text));
}

Result<std::string> read_line(const std::string& path) {
  auto text = read_file(path);
  if (!text) return text;
  text->erase(text->find_last_not_of(" \t\r\n") + 1);
  if (text->empty()) return fail(fmt::format("{}: is empty", path));
  return text;
}

}  // namespace guccho::ops::kube
