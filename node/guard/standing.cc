// A standing's stamp is odd for kAdmitted and even for kProven. So all nodes that see one change make the same version,
// and no clock is needed.
#include "node/guard/standing.h"

namespace guccho::guard {
namespace {

constexpr std::string_view kGuarded = "bus guarded";
constexpr std::string_view kAdmitted = "admitted";
constexpr std::string_view kProven = "proven";

std::string name_of_member(const NodeId& member) {
  return "bus member " + member.str();
}

}  // namespace

Sender sender_of(const bus::Header& header) {
  if (!header.own) return Sender::kOtherServer;
  return header.own->release < kFirstReleaseWithProof ? Sender::kLastRelease : Sender::kCanProve;
}

bool is_heard(const PlainMessage& message) {
  if (message.answers_order) return true;
  if (!message.is_from_member) return false;
  return message.standing == Standing::kAdmitted ||
         (message.standing == Standing::kNone && message.sender == Sender::kLastRelease);
}

Standing standing_of(const settings::Table& table, const NodeId& member) {
  const settings::Setting* known = table.find(name_of_member(member));
  if (known == nullptr) return Standing::kNone;
  return known->value == kAdmitted ? Standing::kAdmitted : Standing::kProven;
}

void set_standing(settings::Table& table, const NodeId& member, Standing standing) {
  if (standing_of(table, member) == standing) return;
  const std::string name = name_of_member(member);
  const settings::Setting* known = table.find(name);
  const bool is_admitted = standing == Standing::kAdmitted;
  // A node that has just joined may not know the member's first proof yet, which has the stamp 2.
  const int64_t first_stamp = is_admitted ? 3 : 2;
  table.merge(settings::make_setting(name, known != nullptr ? known->version.stamp + 1 : first_stamp,
                                     std::string(is_admitted ? kAdmitted : kProven)));
}

// These admissions have the least stamp, so a node that gets its password late cannot undo a proof.
void set_guarded(settings::Table& table, bool is_guarded, std::span<const NodeId> members) {
  const settings::Setting* known = table.find(kGuarded);
  if (is_guarded == (known != nullptr && known->value == "yes")) return;
  for (const NodeId& member : is_guarded ? members : std::span<const NodeId>())
    table.merge(settings::make_setting(name_of_member(member), 1, std::string(kAdmitted)));
  table.merge({std::string(kGuarded), {}, ""});
  table.note_local_value(kGuarded, is_guarded ? "yes" : "no");
}

void forget_cluster(settings::Table& table) {
  table.erase_if(
      [](const settings::Setting& s) { return settings::kind_of(s.name) == settings::Kind::kBus && s.is_shared(); });
}

}  // namespace guccho::guard
