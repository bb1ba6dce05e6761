// What a command's record says to the router, the dispatcher, slot moves and imports. COMMAND shows none of it.
#pragma once

#include <cstdint>
#include <string_view>

namespace guccho::commands {

// What a command is about when it comes in on the router port.
enum class Scope : uint8_t {
  kUnset,       // in a record: kKeys if it has keys, else the scope of its container
  kKeys,        // its keys; Spanning says how, when they lie on several primaries
  kEachKey,     // its keys, wherever each one is
  kAllShards,   // the data of all primaries
  kAnyShard,    // what each primary has a copy of
  kOnePrimary,  // all data, which one primary must have
  kAllNodes,    // primaries and replicas
  kConnection,
  kNode,  // the node that the client is connected to
  kRefused,
};

inline constexpr std::string_view kNoClusterSupport = "ERR This instance has cluster support disabled";

// Tells apart the commands of one scope.
enum class ScopeRule : uint8_t {
  kNone,
  kOrder,     // each node executes it as it is, which cannot be a part of a transaction
  kWholeCopy  // it hands out this node's keys, so the node must have all
};

// How a command runs on the router port when its keys lie on several primaries.
enum class Spanning : uint8_t {
  kNever,    // it has at most one key, or is refused
  kOneSlot,  // it is refused
  kByKey,
  kSetTogether,
  kDryRunFirst,  // each primary first gets its share with kDryRunWord at the end, which tells the reply and writes
                 // nothing
  kPop,
  kStreams,
  kElement,
  kElements,  // see ElementsMove
  kMember,
  kValue,
  kSort,
  kCombine,
  kIntersect,  // as kCombine; only the members of the smallest source matter
  kSubtract,   // ... of the first source
  kScript,
  kTransaction,
};

inline constexpr std::string_view kDryRunWord = "dryrun";

// How the router asks several nodes and joins their replies.
enum class Fanout : uint8_t {
  kByScope,  // as for any command of its scope; the replies of kEachKey are added up
  kValues,   // for kEachKey: one array, in the order of the keys
  kOk,       // for kEachKey
  kAclLog,
  kSetUser,
  kDeleteUsers,
  kListClients,
  kKillClients,
  kUnblockClient,
  kReadLog,
  kCountLog,
  kHotKeySession,
  kTopKeys,
  kSetConfig,
  kCountKeys,
  kListKeys,
  kScanKeys,
  kRandomKey,
  kGather,  // see gather.h
  kInfo,
  kLastSave,
  kRole,
  kListChannels,
  kCountPatterns,
  kCountSubscribers,
  kShardMessage,
  kFindScripts,
  kFlushScripts,
  kLoadScript,
  kKillScript,
  kWaitForReplicas,
  kWaitForFiles,
};

// What the router does before the command runs.
enum class Preparation : uint8_t { kNone, kFetchScript, kCountReceivers, kOpenRelay };

// An FT command has no handler. The router runs it over all shards, also for a client of the cluster port.
enum class SearchAction : uint8_t {
  kNone,
  kCreate,
  kAlter,
  kDrop,
  kDropWithDocuments,
  kAddAlias,
  kUpdateAlias,
  kDeleteAlias,
  kList,
  kDescribe,
  kListTags,
  kSearch,
  kAggregate,
  kHybrid,
  kReadCursor,
  kDeleteCursor,
};

// A command's place in the protocol of a connection or of a replication stream.
enum class Role : uint8_t {
  kNone,
  kMulti,
  kExec,
  kDiscard,
  kWatch,
  kUnwatch,
  kSelect,
  kAsking,
  kPing,
  kReplconf,
  kEvalBody,
  kEvalSha,
  kCallFunction,
};

// What a write without keys does to its shard. An import does the same to a target with other shards.
enum class ShardEffect : uint8_t {
  kNone,
  kClearsAll,
  kClearsDatabase,
  kClearsSlot,
  kSwapsDatabases,
  kLoadsLibrary,
  kRestoresLibraries,
};

enum class SubscriptionKind : uint8_t { kChannel, kPattern, kShard };

enum Trait : uint16_t {
  kForSubscribers = 1U << 0,    // a subscriber may send it in RESP2, where a reply and a message look alike
  kNeverQueued = 1U << 1,       // it runs at once inside MULTI
  kKeepsCaching = 1U << 2,      // CLIENT CACHING is about the command after it; subcommands inherit this
  kShort = 1U << 3,             // it is as quick as a kFast command, although Redis does not call it so
  kSendsKeysAway = 1U << 4,     // it runs during a slot's move, and is never replicated as it was sent
  kNeedsBus = 1U << 5,          // a node that was removed from its cluster cannot serve it
  kLocalInExec = 1U << 6,       // in a forwarded transaction, the client's own node runs it
  kWritesFile = 1U << 7,        // other clients' questions must not wait behind it
  kNeedsFailedNodes = 1U << 8,  // a failed node may come back without the change, so the reply names that node
  kClearsCommandLog = 1U << 9,
  kWritesAtRandom = 1U << 10,      // a copy of its key cannot tell what it will do
  kForSentinelClients = 1U << 11,  // sentinel-password allows it
  kUsesLinkedKeys = 1U << 12,      // it may use keys that a value names, as a compaction rule does
};

}  // namespace guccho::commands
