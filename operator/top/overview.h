// The figures that `guccho top` shows. Each list has its most urgent row first.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace guccho::top {

struct ShardRow {
  std::string primary;
  std::string state;  // down, busy, full, incomplete, degraded or ok
  int64_t slots = 0;
  int64_t copies = 0;  // that are in sync
  int64_t nodes = 0;
  int64_t keys = 0;
  int64_t memory_bytes = 0;
  int64_t memory_limit_bytes = 0;  // 0: none
  double calls_per_second = 0;
  double errors_per_second = 0;
  double cpu_ratio = 0;
};

struct CommandRow {
  std::string command;
  double calls_per_second = 0;
  double cpu_ratio = 0;
};

struct HotKeyRow {
  std::string key;  // printable, as are all other texts
  int64_t database = 0;
  std::string node;
  double calls_per_second = 0;
  double cpu_ratio = 0;
  double bytes_per_second = 0;
};

struct BigKeyRow {
  std::string key;
  int64_t database = 0;
  std::string node;
  int64_t bytes = 0;
};

struct SlowCommandRow {
  std::string command;  // with its arguments
  std::string node;
  int64_t age_seconds = 0;
  double seconds = 0;
};

struct ClientRow {
  std::string client;  // the name of the connections, or else their host
  int64_t connections = 0;
  int64_t buffer_bytes = 0;
};

struct Overview {
  std::vector<ShardRow> shards;
  std::vector<CommandRow> commands;
  std::vector<HotKeyRow> hot_keys;
  std::vector<BigKeyRow> big_keys;
  std::vector<SlowCommandRow> slow_commands;
  std::vector<ClientRow> clients;
  std::vector<std::string> problems;  // why a node is incomplete, or its figures are missing
};

}  // namespace guccho::top
