// The fencing term on disk.
#include "node/admin/term_file.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstring>

#include "node/base/descriptor.h"
#include "node/files/data_dir.h"

namespace guccho::admin {
namespace {

std::unexpected<Error> system_failure(const std::string& path, std::string_view what) {
  return fail(fmt::format("{}: {}: {}", path, what, std::strerror(errno)));
}

Result<std::string> read_all(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file) {
    if (errno == ENOENT) return std::string("0\n");
    return system_failure(path, "cannot read the fencing term");
  }
  char buffer[64];  // a number has at most 20 digits: more is not ours
  const ssize_t n = ::read(file.get(), buffer, sizeof buffer);
  if (n < 0) return system_failure(path, "cannot read the fencing term");
  return std::string(buffer, static_cast<size_t>(n));
}

}  // namespace

Result<TermFile> TermFile::open(std::string path) {
  const Result<std::string> text = read_all(path);
  if (!text) return fail(text.error().text);
  uint64_t term = 0;
  const char* const last = text->data() + text->size();
  const auto [end, error] = std::from_chars(text->data(), last, term);
  if (error != std::errc() || std::string_view(end, last) != "\n") {
    return fail(fmt::format(
        "{}: holds no fencing term: restore it, or remove it if no operator but the current one runs", path));
  }
  return TermFile(std::move(path), term);
}

Status TermFile::raise(uint64_t term) {
  if (Status s = files::replace_file(path_, fmt::format("{}\n", term)); !s) {
    return fail("cannot write the fencing term: " + s.error().text);
  }
  term_ = term;
  return {};
}

Fence::Answer Fence::check(uint64_t term) {
  const std::lock_guard lock(mutex_);
  if (term < file_.term()) {
    return {Verdict::kDeposed,
            fmt::format("fencing term {} is older than {}: another operator has taken over", term, file_.term())};
  }
  if (term > file_.term()) {
    if (const Status s = file_.raise(term); !s) return {Verdict::kNotPersisted, s.error().text};
  }
  return {Verdict::kAccepted, ""};
}

uint64_t Fence::term() const {
  const std::lock_guard lock(mutex_);
  return file_.term();
}

}  // namespace guccho::admin
