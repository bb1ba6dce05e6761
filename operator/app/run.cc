// What the commands share.
#include "operator/app/run.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>

#include "operator/app/terminal.h"

namespace guccho::ops::app {

int run(const Print& command) {
  std::fputs(command.text.c_str(), command.exit_status == 0 ? stdout : stderr);
  return command.exit_status;
}

int complain(const std::string& text, int exit_status) {
  std::fputs(fmt::format("guccho: {}\n", printable(text)).c_str(), stderr);
  return exit_status;
}

Result<std::string> find_node_program(const std::string& given, const std::string& former) {
  std::error_code error;
  std::string path = given;
  if (path.empty()) path = std::filesystem::read_symlink("/proc/self/exe", error).parent_path() / "guccho-node";
  path = std::filesystem::absolute(path, error);
  if (::access(path.c_str(), X_OK) == 0) return path;
  if (given.empty() && !former.empty() && ::access(former.c_str(), X_OK) == 0) return former;
  return fail(fmt::format("{}: no program to run nodes with: give --node-program FILE", path));
}

}  // namespace guccho::ops::app
