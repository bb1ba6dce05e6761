// A hash table for names that clients choose. It grows and shrinks by one bucket at a time (linear hashing), so no
// change takes long, however large the table is.
#pragma once

#include <bit>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include "node/base/random.h"
#include "node/store/key.h"

namespace guccho::runtime {

template <class T>
class StringMap {
 public:
  StringMap() = default;
  StringMap(const StringMap&) = delete;
  StringMap& operator=(const StringMap&) = delete;
  ~StringMap() { erase_some(SIZE_MAX); }

  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  // Null: the name is absent. A value stays in its place until it is erased.
  T* find(std::string_view name) const {
    Node* node = empty() ? nullptr : *link_to(name, store::hash_bytes(name));
    return node != nullptr ? &node->value : nullptr;
  }
  bool contains(std::string_view name) const { return find(name) != nullptr; }

  T& operator[](std::string_view name) {
    if (size_ >= buckets_.size()) split();
    const uint64_t hash = store::hash_bytes(name);
    Node*& node = *link_to(name, hash);
    if (node == nullptr) {
      node = new Node{.next = nullptr, .hash = hash, .name = std::string(name), .value = {}};
      ++size_;
    }
    return node->value;
  }
  // The name must be there.
  void erase(std::string_view name) {
    unlink(*link_to(name, store::hash_bytes(name)));
    while (buckets_.size() > 2 * size_ + 1) merge();
  }
  // Erases up to so many names.
  void erase_some(size_t most) {
    while (!buckets_.empty() && most > 0) {
      if (buckets_.back() != nullptr) unlink(buckets_.back());
      if (buckets_.back() == nullptr) buckets_.pop_back();
      --most;
    }
  }
  void swap(StringMap& other) noexcept {
    buckets_.swap(other.buckets_);
    std::swap(size_, other.size_);
  }

  // Calls visit(name, value), which must not change the map.
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (const Node* first : buckets_) {
      for (const Node* node = first; node != nullptr; node = node->next) visit(node->name, node->value);
    }
  }
  // The map must not be empty.
  const std::string& any_name(Rng& random) const {
    const Node* node = nullptr;
    while (node == nullptr) node = buckets_[random.below(buckets_.size())];
    while (node->next != nullptr && random.below(2) == 0) node = node->next;
    return node->name;
  }

 private:
  struct Node {
    Node* next;
    uint64_t hash;
    std::string name;
    T value;
  };

  // A bucket that does not exist yet is still part of the one without its highest bit.
  size_t bucket_of(uint64_t hash) const {
    const size_t bucket = hash & (std::bit_ceil(buckets_.size()) - 1);
    return bucket < buckets_.size() ? bucket : bucket - std::bit_floor(bucket);
  }
  // The link to the name's node, or the null that ends its bucket.
  Node** link_to(std::string_view name, uint64_t hash) const {
    Node** link = &buckets_[bucket_of(hash)];
    while (*link != nullptr && ((*link)->hash != hash || (*link)->name != name)) link = &(*link)->next;
    return link;
  }
  void unlink(Node*& link) {
    delete std::exchange(link, link->next);
    --size_;
  }
  void distribute(Node* nodes) {
    while (nodes != nullptr) {
      Node* node = std::exchange(nodes, nodes->next);
      node->next = std::exchange(buckets_[bucket_of(node->hash)], node);
    }
  }
  void split() {
    const size_t added = buckets_.size();
    buckets_.push_back(nullptr);
    distribute(std::exchange(buckets_[added - std::bit_floor(added)], nullptr));
  }
  void merge() {
    Node* nodes = buckets_.back();
    buckets_.pop_back();
    distribute(nodes);
  }

  mutable std::deque<Node*> buckets_;
  size_t size_ = 0;
};

}  // namespace guccho::runtime
