// Decides whose messages in plain text a node hears while its clients need a password. docs/internals/bus-guard.md has
// the design.
//
// Invariant: once a member has proved a key or a certificate, no plain message under its ID is heard, until an
// administrator orders a MEET with it.
#pragma once

#include <cstdint>
#include <span>

#include "node/bus/message.h"
#include "node/settings/table.h"

namespace guccho::guard {

// The members share it as a setting.
enum class Standing : uint8_t {
  kNone,
  kAdmitted,  // an administrator has ordered a MEET with it, or it was a member before clients needed a password
  kProven,
};

enum class Sender : uint8_t {
  kOtherServer,
  kLastRelease,  // 0.5.0, which can give no proof
  kCanProve,
};

inline constexpr bus::Release kFirstReleaseWithProof{.major = 0, .minor = 6, .patch = 0};

Sender sender_of(const bus::Header& header);

struct PlainMessage {
  Sender sender = Sender::kOtherServer;
  bool is_from_member = false;
  Standing standing = Standing::kNone;
  bool answers_order = false;  // it came on a link to the address of an administrator's MEET
};

bool is_heard(const PlainMessage& message);

Standing standing_of(const settings::Table& table, const NodeId& member);
void set_standing(settings::Table& table, const NodeId& member, Standing standing);

// Notes whether the bus asks for a proof. When it begins to ask, the present `members` are admitted.
void set_guarded(settings::Table& table, bool is_guarded, std::span<const NodeId> members);
// Drops the secret and the standings, which belong to the cluster that this node has left.
void forget_cluster(settings::Table& table);

}  // namespace guccho::guard
