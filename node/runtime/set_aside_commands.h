// Lets `guccho recover` list, read and remove the files that this node has set aside. No worker waits for the disk.
#pragma once

#include <functional>
#include <string>

#include "node/commands/host.h"
#include "node/persistence/set_aside.h"
#include "node/resp/writer.h"
#include "node/runtime/single_job.h"

namespace guccho::runtime {

class Node;

class SetAsideCommands final : public commands::SetAsideHost {
 public:
  explicit SetAsideCommands(Node& node) : node_(node) {}

  void list_set_aside(commands::Deferred reply_to) override;
  void read_set_aside(std::string name, uint64_t offset, commands::Deferred reply_to) override;
  void discard_set_aside(std::string name, commands::Deferred reply_to) override;
  void stop() { job_.stop(); }

 private:
  using Work = std::function<Status(persistence::SetAsideFolder&, resp::ReplyWriter&)>;
  void answer(commands::Deferred reply_to, Work work);

  Node& node_;
  SingleJob job_;
};

}  // namespace guccho::runtime
