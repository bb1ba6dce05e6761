// The bytes of the Redis Cluster bus, protocol version 1, as redis-server 7.0 writes them. Integers are big-endian.
// Every struct below is made of bytes only (alignment 1), so its layout is the wire's; static_assert pins each offset.
//
// A message is a header of 2256 bytes and a body that depends on the type:
//   PING PONG MEET  `count` gossip entries of 104 bytes, then `extensions` extensions (if mflags[0] has bit 2)
//   FAIL            40 bytes: the name of the failed node
//   PUBLISH(SHARD)  u32 channel length, u32 message length, channel, message
//   UPDATE          u64 config epoch, 40 bytes name, 2048 bytes slot bitmap
//   MODULE          u64 module id, u32 length, u8 type, payload
//   AUTH_REQUEST AUTH_ACK MFSTART  nothing
//   ELECTORATE      ours, see Electorate
//   CLAIM           ours, see ClaimHead; also the body of an AUTH_REQUEST or AUTH_ACK between nodes that know it
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace guccho::bus::wire {

// An unsigned integer as it lies on the wire.
template <class T>
struct BigEndian {
  uint8_t bytes[sizeof(T)];
  T get() const {
    T v = 0;
    for (const uint8_t b : bytes) v = static_cast<T>((v << 7 << 1) | b);
    return v;
  }
  void set(T v) {
    for (size_t i = sizeof(T); i-- > 0; v = static_cast<T>(v >> 7 >> 1)) bytes[i] = static_cast<uint8_t>(v);
  }
};
using Be16 = BigEndian<uint16_t>;
using Be32 = BigEndian<uint32_t>;
using Be64 = BigEndian<uint64_t>;

inline constexpr char kSignature[4] = {'R', 'C', 'm', 'b'};
inline constexpr uint16_t kVersion = 1;
inline constexpr size_t kNameLength = 40;
inline constexpr size_t kIpLength = 46;  // INET6_ADDRSTRLEN: text, zero-terminated, zero-padded

// How a Guccho node is known: these bytes at the start of `notused1`, which Redis zeroes when it writes and never reads
// (tried on 7.0.15: no warning, no effect).
inline constexpr char kOwnMark[4] = {'G', 'U', 'C', 'C'};
// Release 0.5.0 sends its own kinds of messages only to a peer that tells this number, or a greater one.
inline constexpr uint8_t kOwnDialect = 8;

struct Header {
  char signature[4];  // "RCmb"
  Be32 total_length;  // of the message, header included
  Be16 version;       // 1
  Be16 port;          // base port (TLS port when the bus uses TLS)
  Be16 type;
  Be16 count;  // gossip entries of PING, PONG, MEET
  Be64 current_epoch;
  Be64 config_epoch;
  Be64 offset;
  char sender[kNameLength];
  uint8_t slots[2048];        // bit s%8 of byte s/8
  char primary[kNameLength];  // zero bytes: the sender is a primary
  char ip[kIpLength];         // empty: to be taken from the socket
  Be16 extensions;            // number of extensions after the gossip entries
  char own_mark[4];           // here `notused1` begins: 30 bytes that Redis leaves zero
  uint8_t own_dialect;  // kOwnDialect
  uint8_t
      own_flags;  // bit 0: a successor of the voter list was accepted; bit 1: votes are counted by the list; bit 2:
                  // these are meant; bit 3: what the sender did by that list is not known; bits 4 to 7: see OwnHeader
  Be64 own_electorate_tag;
  Be32 own_electorate_digest;
  uint8_t own_release[3];  // major, minor, patch
  Be32 own_duration;       // in MFSTART the pause in milliseconds, else the needed silence in seconds
  Be32 own_incarnation;
  // Bit 0: rejects the receiver's incarnation, 1: knows all owners, 2: disputes slots. Here `notused1` ends.
  uint8_t own_admission;
  Be16 plain_port;
  Be16 bus_port;
  Be16 flags;
  uint8_t state;  // 0 ok, 1 fail
  uint8_t message_flags[3];
};
static_assert(offsetof(Header, total_length) == 4);
static_assert(offsetof(Header, version) == 8);
static_assert(offsetof(Header, port) == 10);
static_assert(offsetof(Header, type) == 12);
static_assert(offsetof(Header, count) == 14);
static_assert(offsetof(Header, current_epoch) == 16);
static_assert(offsetof(Header, config_epoch) == 24);
static_assert(offsetof(Header, offset) == 32);
static_assert(offsetof(Header, sender) == 40);
static_assert(offsetof(Header, slots) == 80);
static_assert(offsetof(Header, primary) == 2128);
static_assert(offsetof(Header, ip) == 2168);
static_assert(offsetof(Header, extensions) == 2214);
static_assert(offsetof(Header, own_mark) == 2216);
static_assert(offsetof(Header, own_electorate_tag) == 2222);
static_assert(offsetof(Header, own_release) == 2234);
static_assert(offsetof(Header, plain_port) == 2246);
static_assert(offsetof(Header, bus_port) == 2248);
static_assert(offsetof(Header, flags) == 2250);
static_assert(offsetof(Header, state) == 2252);
static_assert(offsetof(Header, message_flags) == 2253);
static_assert(sizeof(Header) == 2256 && alignof(Header) == 1);

// A light frame (light.h) is this head and a name. A message has its text behind the name.
inline constexpr char kLightSignature[4] = {'G', 'C', 'l', 't'};
struct Light {
  char signature[4];
  Be32 total_length;
  uint8_t type;
  Be64 number;  // of a message: the length of its name
};
static_assert(sizeof(Light) == 17);

struct Gossip {
  char name[kNameLength];
  Be32 ping_sent;      // seconds since 1970
  Be32 pong_received;  // seconds since 1970
  char ip[kIpLength];
  Be16 port;
  Be16 bus_port;
  Be16 flags;
  Be16 plain_port;
  Be16 zero;
};
static_assert(offsetof(Gossip, ping_sent) == 40);
static_assert(offsetof(Gossip, ip) == 48);
static_assert(offsetof(Gossip, port) == 94);
static_assert(offsetof(Gossip, plain_port) == 100);
static_assert(sizeof(Gossip) == 104 && alignof(Gossip) == 1);

struct Fail {
  char name[kNameLength];
};
static_assert(sizeof(Fail) == 40);

struct Publish {
  Be32 channel_length;
  Be32 message_length;
};
static_assert(sizeof(Publish) == 8);

struct Update {
  Be64 config_epoch;
  char name[kNameLength];
  uint8_t slots[2048];
};
static_assert(sizeof(Update) == 2096);

struct Module {
  Be64 module_id;
  Be32 length;
  uint8_t type;
};
static_assert(sizeof(Module) == 13);

// --- extensions ---

// Redis 7.0 knows type 0 only and logs a warning for any other; so the others go only to peers that sent one of them
// (7.2) or that carry our mark.
enum ExtensionType : uint16_t {
  kExtHostname = 0,
  kExtHumanName = 1,
  kExtForgotten = 2,
  kExtShardId = 3,
  // Valkey's: text that ends with a zero, or a port of two bytes.
  kExtClientIpv4 = 4,
  kExtClientIpv6 = 5,
  kExtClientPort = 6,
  kExtClientTlsPort = 7,
  kExtZone = 8,
  kExtGeneration = 0x4701,
  kExtClientAddress = 0x4702,
  kExtVoters = 0x4703,
  kExtPlacement = 0x4704,  // a byte whose bit 0 asks for classic voters, then the machine's name and a zero
  kExtDigests = 0x4705,
  kExtHistory = 0x4706,
};

struct Extension {
  Be32 length;  // of this header and the data, a multiple of 8
  Be16 type;
  Be16 zero;
};
static_assert(sizeof(Extension) == 8);

struct Forgotten {
  char name[kNameLength];
  Be64 ttl;  // seconds
};
static_assert(sizeof(Forgotten) == 48);

struct Generation {
  Be64 generation;
  Be64 base;
  Be64 held_generation;
  char held_source[kNameLength];  // zero bytes: none
  char candidate[kNameLength];    // zero bytes: none
  // Bit 0: awaiting takeover, 1: loss accepted, 2: held data may be old, 3: receiving data, 4: keeps a
  // roster, 5: the candidate is no member, 6: its data files cannot be written.
  uint8_t flags;
  uint8_t zero[7];
};
static_assert(sizeof(Generation) == 112);  // a Be64 with the boot may follow, and then one with the kernel

// Followed by the Timelines.
struct History {
  Be64 root;
  Be64 epoch;
  Be64 last_write;
  Be64 end;
  uint8_t timelines;
};

struct Timeline {
  Be64 name;
  Be64 start;
};

// Followed by a History.
struct HistoryInfo {
  Be64 root;
  Be64 root_version;
  Be64 move_target;
  Be64 receivers_primary;
  Be64 receivers_root;
  Be64 receivers_root_version;
  uint8_t flags;  // bit 0: loading, 1: complete files
};

struct Digests {
  Be32 members;
  Be32 state;
};

struct ClientAddress {
  char ipv4[kIpLength];
  char ipv6[kIpLength];
  Be16 port;
  Be16 tls_port;
};
static_assert(sizeof(ClientAddress) == 96);

// Followed by `count` names. Also the value inside WireElectorate.
struct Voters {
  Be64 version;
  char founder[kNameLength];  // zero bytes: none
  uint8_t primaries;
  uint8_t flags;  // bit 0: chosen; bit 1: joint
  Be16 count;
  uint8_t zero2[4];
};
static_assert(sizeof(Voters) == 56);

struct Electorate {
  uint8_t step;
  uint8_t zero[7];
  Be64 version;
  char founder[kNameLength];
  Be64 ballot_round;
  char ballot_node[kNameLength];
  Be64 accepted_round;
  char accepted_node[kNameLength];
  // Voters and its names follow.
};
static_assert(sizeof(Electorate) == 152);

// Followed by the message's Claim, then by the Owners, the Claims and the OpenVotes of the ledger.
struct ClaimHead {
  uint8_t step;
  uint8_t zero;
  Be16 owners;
  Be16 claims;
  Be16 votes;
};
static_assert(sizeof(ClaimHead) == 8);

// Followed by two lists of slots: the moved ones and the kept ones. A list is a Be16 and so many Ranges.
struct Claim {
  char from[kNameLength];  // zero bytes: none
  char to[kNameLength];    // zero bytes: none
  Be64 epoch;
  Be64 kept_epoch;
};
static_assert(sizeof(Claim) == 96);

struct Range {
  Be16 first;
  Be16 last;
};

// Followed by a list of slots.
struct Owner {
  char name[kNameLength];
  Be64 config_epoch;
};

struct OpenVote {
  char candidate[kNameLength];
  char primary[kNameLength];
  Be64 epoch;
};

// May end a CLAIM. Followed by the Rosters. A vote may then have a witness:
// a Be64 with its age in milliseconds, and a History.
struct RosterHead {
  Be64 boot;
  uint8_t accepts_loss;
  uint8_t zero;
  Be16 rosters;
};

// Followed by the RosterMembers.
struct Roster {
  char primary[kNameLength];
  Be64 epoch;
  Be64 number;
  uint8_t binds;
  uint8_t zero;
  Be16 members;
};

struct RosterMember {
  char name[kNameLength];
  Be64 boot;
};

}  // namespace guccho::bus::wire
