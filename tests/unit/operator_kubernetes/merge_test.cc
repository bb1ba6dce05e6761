// Merging a person's podTemplate, and telling differences that matter.
#include <gtest/gtest.h>

#include "operator/backend/kubernetes/rendering.h"

namespace guccho::ops::kubernetes {
namespace {

TEST(Merged, ObjectsByKeyAndListsByName) {
  const json base = json::parse(R"({
    "labels": {"a": "1", "b": "2"},
    "containers": [{"name": "node", "image": "x", "args": ["1", "2"]}]})");
  const json change = json::parse(R"({
    "labels": {"b": "3", "c": "4"},
    "containers": [{"name": "log", "image": "y"}, {"name": "node", "args": ["3"]}]})");
  EXPECT_EQ(merged(base, change), json::parse(R"({
    "labels": {"a": "1", "b": "3", "c": "4"},
    "containers": [{"name": "node", "image": "x", "args": ["3"]}, {"name": "log", "image": "y"}]})"));
}

TEST(Merged, NullRemoves) {
  EXPECT_EQ(merged(json::parse(R"({"a": {"b": 1, "c": 2}})"), json::parse(R"({"a": {"b": null}})")),
            json::parse(R"({"a": {"c": 2}})"));
}

TEST(HasAllOf, WhatTheServerAddedIsNoDifference) {
  const json present = json::parse(R"({"spec": {"ports": [{"port": 1, "nodePort": 30000}], "clusterIP": "10.0.0.1"}})");
  EXPECT_TRUE(has_all_of(present, json::parse(R"({"spec": {"ports": [{"port": 1}]}})")));
  EXPECT_FALSE(has_all_of(present, json::parse(R"({"spec": {"ports": [{"port": 2}]}})")));
  EXPECT_FALSE(has_all_of(present, json::parse(R"({"spec": {"ports": [{"port": 1}, {"port": 2}]}})")));
  EXPECT_FALSE(has_all_of(present, json::parse(R"({"spec": {"type": "ClusterIP"}})")));
}

}  // namespace
}  // namespace guccho::ops::kubernetes
