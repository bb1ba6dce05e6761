// The files of an AOF: its manifest, and commands behind a mark.
#include <sys/mman.h>

#include "node/persistence/aof_reader.h"
#include "node/persistence/manifest.h"
#include "tests/fuzz/target.h"

namespace guccho::fuzz {

bool aof_manifest(std::string_view input) {
  const auto manifest = persistence::parse_manifest(input);
  if (!manifest) return false;
  const std::string printed = persistence::print_manifest(*manifest);
  const auto again = persistence::parse_manifest(printed);
  require(again.has_value() && persistence::print_manifest(*again) == printed);
  return true;
}

std::vector<std::string> aof_manifest_seeds() {
  return {"file a.2.base.rdb seq 2 type b\nfile a.1.incr.aof seq 1 type h\nfile \"a b.2.incr.aof\" seq 2 type i\n",
          "# a comment\nfile appendonly.aof.7.incr.aof seq 7 type i startoffset 100\n"};
}

bool aof_part(std::string_view input) {
  const files::Readable file{Descriptor(memfd_create("part", MFD_CLOEXEC)), input.size(), "part"};
  require(::write(file.descriptor.get(), input.data(), input.size()) == std::ssize(input));
  if (const auto mark = persistence::read_mark_line(file)) require(persistence::parse_mark(print_mark(*mark)) == mark);
  const Result<int64_t> bytes = persistence::count_command_bytes(file);
  require(bytes.value_or(0) <= std::ssize(input));
  return bytes.has_value();
}

std::vector<std::string> aof_part_seeds() {
  const std::string id(40, 'a');
  return {"#GUCCHO node=" + id + " generation=7 era=2 repl-id=" + id +
              " offset=0 complete=1\r\n*1\r\n$4\r\nPING\r\n#GUCCHO-END 14\r\n",
          "#TS:1\r\n*1\r\n$5\r\nMULTI\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$0\r\n\r\n*1\r\n$4\r\nEXEC\r\n*2\r\n$"
          "3\r\nDEL\r\n$9\r\nto"};
}

}  // namespace guccho::fuzz
