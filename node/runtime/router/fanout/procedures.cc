// The procedure for each kind of fan-out.
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {

using commands::Fanout;

Procedure of_fanout(Fanout fanout) {
  switch (fanout) {
    case Fanout::kAclLog:
      return acl_log;
    case Fanout::kSetUser:
    case Fanout::kDeleteUsers:
      return change_users;
    case Fanout::kListClients:
      return list_clients;
    case Fanout::kKillClients:
    case Fanout::kUnblockClient:
      return end_clients;
    case Fanout::kReadLog:
      return read_command_log;
    case Fanout::kCountLog:
      return count_command_log;
    case Fanout::kHotKeySession:
      return hot_key_session;
    case Fanout::kTopKeys:
      return top_keys;
    case Fanout::kSetConfig:
      return config_set;
    case Fanout::kCountKeys:
      return dbsize;
    case Fanout::kListKeys:
      return keys;
    case Fanout::kScanKeys:
      return scan;
    case Fanout::kRandomKey:
      return randomkey;
    case Fanout::kGather:
      return gather;
    case Fanout::kInfo:
      return info;
    case Fanout::kLastSave:
      return lastsave;
    case Fanout::kRole:
      return role;
    case Fanout::kListChannels:
      return list_channels;
    case Fanout::kCountPatterns:
      return count_patterns;
    case Fanout::kCountSubscribers:
      return count_subscribers;
    case Fanout::kShardMessage:
      return spublish;
    case Fanout::kFindScripts:
      return script_exists;
    case Fanout::kFlushScripts:
      return script_flush;
    case Fanout::kLoadScript:
      return script_load;
    case Fanout::kKillScript:
      return kill;
    case Fanout::kWaitForReplicas:
    case Fanout::kWaitForFiles:
      return wait;
    case Fanout::kByScope:
    case Fanout::kValues:
    case Fanout::kOk:
      break;
  }
  return nullptr;
}

}  // namespace guccho::runtime::procedures
