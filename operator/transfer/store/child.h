// Another program that a transfer runs. It is killed with its owner, or with the thread that started it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node/base/descriptor.h"
#include "node/base/result.h"

namespace guccho::transfer {

class Child {
 public:
  Child();
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;
  ~Child();

  // Looks for words[0] beside this program, and then on the PATH. A negative `output` sends it to the messages.
  // `secret` is readable as /dev/fd/3, so it appears on no command line and on no disk.
  Status start(std::vector<std::string> words, int input, int output, std::string_view secret = {});
  bool has_ended();
  // Waits for its end. The error has its last messages.
  Status wait();

 private:
  struct Process;  // keeps Boost's headers out of this one

  std::string name_;
  std::unique_ptr<Process> process_;
  Descriptor messages_;
};

// A file in memory with this content.
Descriptor memory_file(std::string_view content);

}  // namespace guccho::transfer
