// Routers that read and write the cells with `acknowledge replica`, lose their links, and ask for the outcomes. Unlike
// clients.h they believe any primary, also a replaced one:
//
//   acknowledged_kept   of two replies about a cell, one shows all writes of the other; and so does the cell in the end
//   read_is_fresh       a read shows each write that a reply had shown before it, as far as leases promise that
//   lease_ends_first    a replaced primary has stopped serving when its successor acknowledges a write, likewise
//   write_done_once     no cell has a write twice
//   writes_go_on        in calm weather each cell takes a write
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "node/outcomes/record.h"
#include "tests/sim/clients.h"
#include "tests/sim/scenario.h"

namespace guccho::sim {

class Routers {
 public:
  Routers(World& world, Clients& clients);

  const WriteCounts& counts() const { return counts_; }
  // From now on, stuck_cell() names a cell until it has taken a write.
  void expect_writes() { written_ = {}; }
  std::string stuck_cell() const;

 private:
  struct Write {
    uint64_t id = 0;
    size_t cell = 0;
    uint64_t number = 0;  // in its link's session
  };
  // A reply at its node's gate. `write` 0: of a read.
  struct Reply {
    Write write;
    Version version = 0;
    int64_t position = 0;
    Version least = 0;  // that a read must show
  };
  struct Link {
    uint64_t losses = 0;  // of its node's gate
    uint64_t lineage = 0;
    outcomes::Request last;
    std::vector<Reply> replies = {};
  };
  // The writes of a link that broke.
  struct Inquiry {
    int shard = 0;
    uint64_t lineage = 0;
    uint64_t session = 0;
    std::vector<Write> writes = {};
    // The answer, which waits at a gate too.
    int node = -1;
    uint64_t losses = 0;
    int64_t position = 0;
    outcomes::Findings findings = {};
  };

  void tick();
  void use(int node);
  Link& link_to(int node);
  void send(int node, Write write);
  void pass_replies(int node);
  void break_link(int node);
  // True: it has ended.
  bool pursue(Inquiry& inquiry);
  void conclude(const Inquiry& inquiry);
  void see(size_t cell, Version version);
  void check_predecessors(int node);

  World& world_;
  Clients& clients_;
  std::map<int, Link> links_;  // by node
  std::vector<Inquiry> inquiries_;
  std::vector<Write> again_;
  uint64_t last_write_ = 0;
  std::map<Version, uint64_t> write_of_;
  std::map<uint64_t, Version> seen_writes_;
  std::array<Version, kCells> seen_{};  // the newest version that a reply has shown
  std::array<bool, kCells> written_{};
  WriteCounts counts_;
};

}  // namespace guccho::sim
