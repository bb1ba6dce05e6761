// All users of a node: an immutable value; each change makes a new one that shares the users that did not change.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/acl/user.h"
#include "node/base/node_user.h"
#include "node/base/result.h"

namespace guccho::acl {

using UserRef = std::shared_ptr<const User>;

inline constexpr std::string_view kDefaultUser = "default";

class Users {
 public:
  // Only "default", as `User::all_powerful` makes it.
  explicit Users(const Rules& rules);

  // Null when there is none of that name.
  UserRef find(std::string_view name) const;
  // The same, and the nodes' own user too.
  UserRef find_login(std::string_view name) const;
  const UserRef& default_user() const { return default_; }
  // In the order of names.
  std::vector<UserRef> all() const;
  // The names of the users of `old` that were set or removed on the way to this value.
  std::vector<std::string> replaced_since(const Users& old) const;

  // The user with this password, if it is enabled; else null.
  UserRef authenticate(std::string_view name, std::string_view password) const;
  // Whether a new connection must authenticate.
  bool password_required() const { return !(default_->no_password() || open_) || !default_->enabled(); }

  // Creates the user or adds the rules to those that it has: all of them or none. The error is a text of redis-server
  // without its code.
  Status set(const Rules& rules, std::string_view name, std::span<const std::string_view> changes);
  // False when there is none; "default" is never removed.
  bool remove(std::string_view name);
  // requirepass: the one password of the default user; empty: none is needed.
  void set_default_password(const Rules& rules, std::string_view password);
  // The default user's passwords, as hashes. With `open` a client need not log in, and may.
  Status set_default_passwords(const Rules& rules, std::span<const std::string> hashes, bool open);
  // Without passwords the nodes have no user of their own.
  void set_node_passwords(const Rules& rules, std::span<const std::string> passwords);

  // What `text`, in the form of an ACL file, makes. The error lists everything that is wrong, `path` and line before
  // each, as redis-server words it.
  static Result<Users> parse(const Rules& rules, std::string_view text, const std::string& path);
  // The lines of an ACL file: "user NAME RULES".
  std::vector<std::string> lines() const;

 private:
  using Bucket = std::map<std::string, UserRef, std::less<>>;
  static constexpr size_t kBuckets = 128;

  static size_t bucket_of(std::string_view name) { return std::hash<std::string_view>()(name) % kBuckets; }
  Bucket& unshare_bucket_of(std::string_view name);
  void put(User user);

  // Copies of this value share the buckets, so a change copies only one bucket's users. Null: empty.
  std::array<std::shared_ptr<const Bucket>, kBuckets> buckets_;
  UserRef default_;
  UserRef node_;  // null: none
  bool open_ = false;
};

}  // namespace guccho::acl
