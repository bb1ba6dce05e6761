// The inputs of a cluster's live settings that lie outside its resource: Secrets or files, users, addresses.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "operator/model/redis_cluster.h"
#include "operator/settings/record.h"

namespace guccho::ops {

struct PasswordSource {
  enum class Kind { kUnknown, kGiven, kGenerated };
  Kind kind = Kind::kUnknown;
  std::vector<std::string> given;  // the first is published; one empty text: no password is needed
  std::string former;              // a generated one that the user's Secret still shows
  bool shown = true;               // applications see the published password of the stored record
};

struct UserSource {
  RedisUser user;
  PasswordSource password;
  std::optional<Trouble> problem;  // with its password or its Secret
};

struct TlsSource {
  KeyPair pair;             // empty when the operator issues one
  std::string authorities;  // of the clients' certificates; empty: none are given
  std::string origin;       // "Secret shop-tls", for messages
  std::string issuers;      // the authorities that came with the certificate
};

struct ListenerSource {
  std::map<std::string, OutsideAddress, std::less<>> nodes;  // by the node's host name
  std::set<std::string> nodes_to_come;                       // host names of those that have no address now
  std::optional<OutsideAddress> first;                       // for the status
  std::vector<std::string> names;                            // all hosts that clients may use
};

struct SettingsSources {
  PasswordSource password;  // of the default user; `shown` covers all that its Secret has
  // The password that the first record begins with. Nothing: not known yet.
  std::optional<std::string> first_password;
  std::string shown_authorities;  // applications trust these now

  std::optional<TlsSource> tls;    // nothing: it is not asked for, or cannot be read
  std::vector<std::string> names;  // under which clients beside the cluster reach it; the first is in the URI
  bool has_more_names = false;     // clients may also use names that the operator does not know

  std::optional<std::vector<UserSource>> users;                    // nothing: not known
  std::optional<std::map<std::string, ListenerSource>> listeners;  // nothing: this world has none
  std::map<InstanceId, std::string> host_names;                    // as the nodes announce them

  config::LiveDirectives port_directives;  // for spec.ports
  NodeTls node_tls = NodeTls::kNone;       // a new cluster's default
  std::optional<Millis> poll;              // nothing tells of a change, so the operator looks this often
  std::vector<Trouble> troubles;
};

// The outcome for one RedisUser, in the words of its condition Ready.
struct UserVerdict {
  int64_t generation = 0;
  bool ready = false;
  std::string reason;
  std::string message;
  friend bool operator==(const UserVerdict&, const UserVerdict&) = default;
};
using UserVerdicts = std::map<std::string, UserVerdict>;

}  // namespace guccho::ops
