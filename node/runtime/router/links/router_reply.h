// What another node's error reply means for a command that the router port forwarded. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/cluster/view.h"

namespace guccho::runtime {

// The name of an error. Only router_reply.cc knows the texts.
enum class Fault : uint8_t {
  kNone,  // the reply is no error
  kOther,
  kGeneric,  // ERR, but none of the next three
  kTooManyClients,
  kNoSuchUser,
  kIsReplica,  // of WAIT and WAITAOF
  kBusy,       // with a script
  kNotBusy,
  kNoLogin,
  kNoRights,
  kNoGroup,
  kKeyExists,
  kUncertain,
  kLockEnded,
  kWouldWake,
  kCrossSlot,
  kKeysApart,  // CROSSSLOT, since the node has only some of the keys
  kOtherServer,
  kNoMemory,
  kJournalFull,
  kReplyTooLarge,

  // The *refusals*: nothing was executed, and another node or a later attempt may do it.
  kMoved,
  kAsk,  // another node has the keys, and serves this command after ASKING
  kClusterDown,
  kLoading,
  kNotNow,      // MASTERDOWN, READONLY, and TRYAGAIN for other reasons than the following
  kKeysMoving,  // a slot moves key by key, and only some of the keys are there
  kUnblocked,   // the node has stopped being a primary
  kPaused,
  kBehindFailure,  // see resp::kFollowsInChain
  kSlotLocked,
  kLockBusy,
  kInDoubt,      // one of the last two, for a lock that does not end by itself
  kScriptSpans,  // the script was undone, and needs locks
};

// It stands for a reply that was skipped.
inline constexpr std::string_view kReplyTooLarge =
    "-OOM the command has run, but its reply does not fit the memory limit of the node that you are connected to\r\n";

// Of an error's text, without the '-' and the line end.
Fault fault_of_error(std::string_view error);
// Of a whole reply.
inline Fault fault_of(std::string_view reply) {
  return reply.size() >= 3 && reply.front() == '-' ? fault_of_error(reply.substr(1, reply.size() - 3)) : Fault::kNone;
}

constexpr bool is_refusal(Fault fault) { return fault >= Fault::kMoved; }
constexpr bool is_redirection(Fault fault) { return fault == Fault::kMoved || fault == Fault::kAsk; }
constexpr bool is_contention(Fault fault) { return fault == Fault::kSlotLocked || fault == Fault::kLockBusy; }
constexpr bool is_cross_slot(Fault fault) { return fault >= Fault::kCrossSlot && fault <= Fault::kOtherServer; }
constexpr bool lacks_memory(Fault fault) { return fault >= Fault::kNoMemory && fault <= Fault::kReplyTooLarge; }
constexpr bool is_generic(Fault fault) { return fault >= Fault::kGeneric && fault <= Fault::kIsReplica; }

struct Redirection {
  std::string_view host;  // empty: the host that was asked
  uint16_t port = 0;
};
// Of a whole MOVED or ASK. Returns nullopt if it cannot be understood.
std::optional<Redirection> redirection_in(std::string_view reply);

// Why a transaction was not executed, as a whole error reply: the first error that came before EXEC's reply
// (`queueing_error`, whole; empty: none), or what an EXECABORT names. Empty: the reply is no EXECABORT, or tells
// nothing.
std::string abort_reason(std::string_view exec_reply, std::string_view queueing_error);

// The text of an error without the words that EXEC puts before its reason.
std::string_view without_abort(std::string_view error);

// The slot of an error reply that begins with commands::kSlotLocked.
std::optional<Slot> locked_slot_in(std::string_view reply);

// The node that a MOVED or ASK of `asked` names, by any of its addresses; null when the view has none such.
const cluster::NodeView* named_node(const cluster::View& view, const Redirection& refusal,
                                    const cluster::NodeView* asked);

// Compares two replies to CLUSTER ROUTER OFFSET. Returns nullopt if the replica follows another log.
std::optional<int64_t> bytes_behind(std::string_view of_replica, std::string_view of_primary);

// The client id in a reply to HELLO; 0 when there is none.
uint64_t client_id_in(std::string_view hello_reply);

}  // namespace guccho::runtime
