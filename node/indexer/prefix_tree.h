// Finds the owners of all prefixes of a key. The cost follows the key's length, and not the number of prefixes.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace guccho::indexer {

template <class Owner>
class PrefixTree {
 public:
  // A key reaches the owner once, even if it has several of these prefixes.
  void add(std::vector<std::string> prefixes, Owner owner) {
    std::ranges::sort(prefixes);
    const std::string* shorter = nullptr;
    for (const std::string& prefix : prefixes) {
      if (shorter != nullptr && prefix.starts_with(*shorter)) continue;
      shorter = &prefix;
      node_for(prefix).owners.push_back(owner);
    }
  }

  // Stops when `visit` returns true, and returns whether it did.
  template <class Visit>
  bool any_owner(std::string_view key, Visit visit) const {
    for (const Node* node = &root_;;) {
      if (std::ranges::any_of(node->owners, visit)) return true;
      if (key.empty()) return false;
      const size_t child = place_of(*node, key.front());
      if (child == node->children.size() || !key.starts_with(node->children[child].label)) return false;
      node = &node->children[child];
      key.remove_prefix(node->label.size());
    }
  }

  template <class Visit>
  void for_each_owner(std::string_view key, Visit visit) const {
    any_owner(key, [&visit](const Owner& owner) { return visit(owner), false; });
  }

 private:
  struct Node {
    std::string label;        // the bytes that follow those of the parent
    std::string first_bytes;  // of the children's labels
    std::vector<Node> children;
    std::vector<Owner> owners;
  };

  static size_t place_of(const Node& node, char first_byte) {
    return static_cast<size_t>(std::ranges::find(node.first_bytes, first_byte) - node.first_bytes.begin());
  }

  static void split(Node& node, size_t length) {
    Node lower = std::move(node);
    node = {.label = lower.label.substr(0, length), .first_bytes = std::string(1, lower.label[length])};
    lower.label.erase(0, length);
    node.children.push_back(std::move(lower));
  }

  Node& node_for(std::string_view rest) {
    Node* node = &root_;
    while (!rest.empty()) {
      const size_t child = place_of(*node, rest.front());
      if (child == node->children.size()) {
        node->first_bytes += rest.front();
        return node->children.emplace_back(Node{.label = std::string(rest)});
      }
      node = &node->children[child];
      const auto common = static_cast<size_t>(std::ranges::mismatch(rest, node->label).in1 - rest.begin());
      if (common < node->label.size()) split(*node, common);
      rest.remove_prefix(common);
    }
    return *node;
  }

  Node root_;
};

}  // namespace guccho::indexer
