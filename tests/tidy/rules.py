"""The dependency rule and the purity rule as data. A folder's CMake link line says what it does use; this says what it may."""

# Folder -> the folders that it may include and link, besides itself.
ALLOWED = {
    "node/base": [],
    "node/memory": ["node/base"],
    "node/slots": ["node/base"],
    "node/timelines": ["node/base"],
    "node/discard": ["node/base", "node/timelines"],
    "node/resp": ["node/base"],
    "node/store": ["node/base", "node/slots"],
    "node/bus": ["node/base", "node/slots", "node/timelines"],
    "node/settings": ["node/base", "node/bus"],
    "node/guard": ["node/base", "node/bus", "node/settings"],
    "node/cluster": ["node/base", "node/slots", "node/timelines", "node/discard", "node/bus"],
    "node/routing": ["node/base", "node/slots", "node/cluster"],
    "node/config": ["node/base"],
    "node/machine": ["node/base", "node/config", "node/files"],
    "node/acl": ["node/base", "node/config"],
    "node/metrics": ["node/base"],
    "node/rdb": ["node/base", "node/slots", "node/store"],
    "node/scripting": ["node/base", "node/resp", "node/config"],
    "node/commands": ["node/base", "node/slots", "node/resp", "node/store", "node/cluster", "node/routing", "node/config",
                      "node/acl", "node/metrics", "node/rdb", "node/scripting", "node/timelines", "node/hotkeys", "node/search"],
    "node/search": ["node/base", "node/slots", "node/resp", "node/store"],
    "node/indexer": ["node/base", "node/slots", "node/resp", "node/store", "node/search", "node/types"],
    "node/types": ["node/base", "node/slots", "node/resp", "node/store", "node/config", "node/rdb", "node/commands", "node/search"],
    "node/net": ["node/base", "node/config", "node/resp"],
    "node/files": ["node/base"],
    "node/oplog": ["node/base", "node/config", "node/timelines"],
    "node/hotkeys": ["node/base", "node/slots", "node/store"],
    "node/outcomes": ["node/base"],
    "node/locks": ["node/base", "node/slots"],
    "node/pubsub": ["node/base", "node/bus"],
    "node/dataset": ["node/base", "node/locks", "node/config", "node/resp", "node/slots", "node/store", "node/rdb",
                     "node/commands", "node/files", "node/timelines", "node/discard"],
    "node/replication": ["node/base", "node/dataset", "node/oplog", "node/net", "node/files", "node/config", "node/resp",
                         "node/slots", "node/store", "node/rdb", "node/cluster", "node/commands", "node/metrics",
                         "node/outcomes", "node/locks", "node/timelines", "node/discard"],
    # With node/files, since it keeps the record of its last order on disk.
    "node/migration": ["node/base", "node/net", "node/files", "node/config", "node/resp", "node/slots", "node/store",
                       "node/rdb", "node/cluster", "node/commands", "node/types", "node/dataset", "node/search", "node/discard"],
    "node/persistence": ["node/base", "node/dataset", "node/oplog", "node/files", "node/config", "node/resp", "node/slots",
                         "node/rdb", "node/commands", "node/metrics", "node/timelines", "node/discard"],
    "node/runtime": ["node/base", "node/slots", "node/resp", "node/store", "node/bus", "node/cluster", "node/routing",
                     "node/config", "node/acl", "node/metrics", "node/rdb", "node/scripting", "node/commands",
                     "node/machine", "node/net", "node/files", "node/oplog", "node/dataset", "node/replication",
                     "node/migration", "node/persistence", "node/memory", "node/outcomes", "node/locks", "node/pubsub",
                     "node/timelines", "node/discard", "node/hotkeys", "node/search", "node/indexer", "node/settings",
                     "node/guard"],
    "node/admin": ["node/base", "node/files", "node/slots", "node/cluster", "node/config", "node/metrics", "node/timelines"],
    "node/supervise": ["node/base"],
    "node/app": ["node"],
    "operator/model": ["node/base", "node/slots", "node/config", "node/timelines"],
    "operator/settings": ["node/base", "node/slots", "node/config", "node/acl", "operator/model"],
    "operator/plan": ["node/base", "node/slots", "node/config", "node/timelines", "operator/model", "operator/backend"],
    "operator/engine": ["node/base", "node/slots", "node/config", "operator/model", "operator/settings", "operator/plan",
                        "operator/backend"],
    "operator/backend": ["node/base", "node/slots", "node/config", "node/timelines", "operator/model", "operator/settings"],
    "operator/backend/local": ["node/base", "node/slots", "node/config", "node/machine", "node/supervise", "operator/model",
                               "operator/settings", "operator/backend"],
    "operator/backend/kubernetes/api": ["node/base", "operator/model", "operator/backend"],
    "operator/backend/kubernetes": ["node/base", "node/slots", "node/config", "operator/model", "operator/backend",
                                    "operator/settings", "operator/backend/kubernetes/api"],
    "operator/transfer/client": ["node/base", "node/slots", "node/resp", "node/net"],
    "operator/transfer/store": ["node/base"],
    "operator/transfer": ["node/base", "node/slots", "node/resp", "node/store", "node/rdb", "node/commands",
                          "node/types", "node/net", "node/search", "node/indexer", "operator/transfer/client",
                          "operator/transfer/store"],
    "operator/transfer/archive": ["node/base", "node/commands", "operator/transfer", "operator/transfer/client",
                                  "operator/transfer/store"],
    "operator/transfer/recover": ["node/base", "node/commands", "operator/transfer", "operator/transfer/client",
                                  "operator/transfer/store", "operator/transfer/merge"],
    "operator/transfer/merge": ["node/base", "node/resp", "node/store", "node/rdb", "node/types", "operator/transfer",
                                "operator/transfer/client", "operator/transfer/store"],
    "operator/transfer/restore": ["node/base", "node/slots", "node/resp", "node/store", "node/commands", "node/persistence",
                                  "node/machine", "node/scripting", "operator/transfer", "operator/transfer/client",
                                  "operator/transfer/store", "operator/transfer/merge"],
    "operator/top": ["node/base", "node/resp", "operator/transfer/client"],
    "operator/app": ["node/base", "node/slots", "node/metrics", "node/supervise", "operator"],
}

# The parts of node/runtime are one library. Part -> the parts that it may not include.
WALLS = {
    "node/runtime/state": ["node/runtime/worker", "node/runtime/router", "node/runtime/control", "node/runtime/node.h"],
    "node/runtime/worker": ["node/runtime/router", "node/runtime/control", "node/runtime/node.h"],
    "node/runtime/router": ["node/runtime/control", "node/runtime/node.h"],
    "node/runtime/control": ["node/runtime/router"],
    "node/runtime/node.h": ["node/runtime/router", "node/runtime/control"],
}

# The layers of a folder, from the lowest. A layer includes no higher one, and not the class that owns them all.
LAYERS = {
    "node/runtime/worker": ["core", "lookup", "connection", "notify", "execution", "dispatch", "upkeep"],
    "node/runtime/router": ["links", "forwarding", "fanout", "commit", "transactions", "pubsub", "search"],
}
ABOVE_ALL_LAYERS = {"node/runtime/worker": ["worker.h", "nested_turn.h"], "node/runtime/router": ["router.h"]}
# No layer of any folder takes the whole worker.
WHOLE_WORKER = "node/runtime/worker/worker.h"
# Each subfolder is a protocol with private state. CMake builds all sources of these subfolders.
CORE = "node/cluster"
USER_OF_WHOLE_CORE = "node/cluster/member.cc"
# Only these files may get past `private` or `const`: the table for its owner, and two caches.
LOOPHOLES_OF_CORE = {"node/cluster/common/node_table.h": "friend class", "node/cluster/voters/voters.h": "mutable",
                     "node/cluster/ownership/slot_ownership.h": "mutable"}

# Only this folder tells value types apart. CMake builds all sources of its subfolders.
TYPES = "node/types"
# CMake builds all sources of these folders.
BUILT_WITHOUT_LIST = ("node/search/", "tests/unit/search/")
# These folders handle requests. They ask a command's record, and only their parsers compare a few names.
USERS_OF_COMMANDS = ["node/dataset", "node/migration", "node/persistence", "node/replication", "node/routing", "node/runtime",
                     "node/scripting", "node/net", "operator/transfer"]
MOST_NAME_COMPARISONS = 15

# The door (node/discard). Outside these folders, which run clients' commands, only the listed files may make each call.
ERASE_FOR_CLIENTS = ("node/store/", "node/types/", "node/commands/")
DOOR_CALLS = {
    # These erase keys. The first two files ask for a Permit, and the others are about scratch data, a load or eviction.
    r"(?:\.|->)flush_slot\(|(?:keyspace|data_|k)(?:\.|->)flush_all\(|keyspace(?:\(\))?(?:\.|->)erase\(": [
        "node/runtime/worker/workers.cc", "node/migration/slot_purge.cc", "node/runtime/router/commit/scratch.cc",
        "node/rdb/load.cc", "node/runtime/worker/execution/eviction.cc"],
    # These give a proof. docs/internals/deletions.md has a row for each.
    r"\bpass_by_order\(": ["node/discard/door.h", "node/discard/door.cc", "node/runtime/data.cc", "node/dataset/load.cc"],
    r"\bProof::k(?!None)": ["node/discard/door.cc", "node/cluster/view.h", "node/cluster/leftovers/leftovers.cc"],
}

# Folders that compute only: time is passed in, effects are returned. They may link each other, and nothing else of ours
# but node/base, whose log and random sources they may not include.
PURE = ["node/outcomes", "node/locks", "node/pubsub", "node/timelines", "node/discard", "node/settings", "node/guard",
        "node/memory", "node/slots", "node/resp", "node/store", "node/bus", "node/cluster", "node/routing", "node/config",
        "node/acl", "node/types", "node/search", "node/indexer", "operator/model", "operator/plan"]
# In node/types, the rule is for the values and their codecs only.
NOT_VALUES = r"node/types/(\w+\.|\w+/type\.cc|\w+/commands/)"

# Headers of node/base that are not for pure folders.
IMPURE_BASE_HEADERS = ["node/base/clock.h", "node/base/descriptor.h", "node/base/directory_sync.h", "node/base/log.h",
                       "node/base/memory_limit.h", "node/base/memory_reservation.h", "node/base/wakeup.h"]

# Libraries that only compute.
PURE_LIBRARIES = ("fmt/", "openssl/crypto.h", "openssl/evp.h", "openssl/sha.h", "nlohmann/", "yaml-cpp/", "re2/", "simdjson.h",
                  "xxhash.h", "libstemmer.h", "utf8proc.h", "hwy/", "experimental/propagate_const", "absl/time/time.h")

# Standard headers that a pure folder does not include. Every other header that is not of the C++ standard library is
# refused; <cstdio> is allowed for snprintf, and what it has for files is among the words below.
IMPURE_HEADERS = {
    "thread", "mutex", "shared_mutex", "condition_variable", "future", "stop_token", "latch", "barrier", "semaphore",
    "atomic", "fstream", "iostream", "filesystem", "csignal", "ctime", "cerrno", "random",
}

# Words that name a clock, a thread, a socket, a file or a global state, looked for outside comments and strings.
IMPURE_WORDS = [
    r"system_clock", r"steady_clock", r"high_resolution_clock", r"clock_gettime", r"gettimeofday", r"::time\s*\(",
    r"std::time\b", r"\bstd::(?:j?thread|mutex|atomic\w*|async|condition_variable\w*|fstream|ifstream|ofstream|cout|cerr)\b",
    r"\bthread_local\b", r"\bpthread_\w+", r"\bsleep_(?:for|until)\b", r"\bu?sleep\s*\(",
    r"\b(?:socket|bind|accept4?|recv|send|recvmsg|sendmsg|poll|epoll_\w+|getaddrinfo)\s*\(",
    r"\bf(?:open|write|read|close|sync)\s*\(", r"(?<!\w)::(?:open|read|write|close|unlink|rename)\s*\(", r"\bgetenv\s*\(",
    r"\brandom_device\b", r"\bs?rand\s*\(", r"\bspdlog\b",
]
# The active journal and the count of changes belong to one command, which may reach any keyspace. No two threads share them.
PURE_EXCEPTIONS = {("node/store/journal.h", "thread_local"), ("node/store/keyspace.h", "thread_local")}
# These files call only inet_pton() and strftime_l(), which convert text and use no socket or clock.
PURE_HEADER_EXCEPTIONS = {("node/cluster/membership/ip_address.cc", "arpa/inet.h"),
                          ("node/search/aggregate/calendar.cc", "ctime")}

# Third-party headers -> the only folders that may include them: each costs seconds to compile or ties us to a library.
CONFINED = {
    "grpcpp/": ["node/admin", "operator/backend/nodes"],
    "grpc/": ["node/admin", "operator/backend/nodes"],
    "google/protobuf/": ["node/admin", "operator/backend/nodes"],
    "prometheus/": ["node/metrics", "operator/app"],
    "spdlog/": ["node/base"],
    "cpprest/": ["operator/backend/kubernetes/api"],
    "pplx/": ["operator/backend/kubernetes/api"],
    "pugixml.hpp": ["operator/transfer/store"],
    "zstd.h": ["operator/transfer/store"],
    "curl/": ["operator/settings", "operator/transfer/client", "operator/transfer/store"],
    "boost/": ["node/metrics", "operator/backend/kubernetes/api", "operator/transfer/store"],
    "openssl/": ["node/acl", "node/net", "node/scripting", "operator/settings", "operator/backend/kubernetes",
                 "operator/transfer/store"],
    "simdjson.h": ["node/types"],
    "libstemmer.h": ["node/search"],
    "utf8proc.h": ["node/base", "node/scripting", "node/search", "operator/app"],
    "hwy/": ["node/base", "node/search"],
    "lua5.1/": ["node/scripting"],
    "yaml-cpp/": ["operator/model"],
}

# Types of the runtime stay in it: only main() may name them.
RUNTIME_USERS = ["node/runtime", "node/app"]

# Words that mark unfinished work, and paths and hosts that exist on one machine only. Written in two parts, so that this
# file does not contain what it forbids.
UNFINISHED = ["TO" "DO", "FIX" "ME", "XX" "X:"]
MACHINE_PATHS = [r"/wor" r"k/\w", r"/far" r"m/\w", r"\.\./sha" r"red\b", r"\.libr" r"ary/", r"/roo" r"t/\w", r"/hom" r"e/\w",
                 r"proxy\.gol" r"ang\.org", r"registry\.npm" r"js\.org", r"deb\.deb" r"ian\.org", r"files\.python" r"hosted\.org"]

# Citations of texts that are not in the project, in two parts for the same reason.
CITATIONS = [r"\b[Ii]ssues? #?\d", r'"Done' r' when"', r"\bDESI" r"GN\.md"]
CITATIONS_WITHOUT_PAGE = [r"\b(?:rules? \d|of the des" r"ign\b)(?!.*\.md\b)"]

# Files that must say in their first line what they are for.
SLASH_COMMENTS = (".cc", ".h", ".proto", ".go", ".mjs", ".js")
SOURCE_SUFFIXES = SLASH_COMMENTS + (".py", ".sh", ".cmake")
SOURCE_NAMES = ("dev", ".ci/run", "Dockerfile", "CMakeLists.txt", "node/CMakeLists.txt", "operator/CMakeLists.txt",
                "tests/CMakeLists.txt")
