"""Documents, search, filters, suggestions and shared settings, for tests that pass them between two releases."""

import struct
from typing import Any

from integration.lib.wait import until

DISHES = {"dish:a": '{"name":"Crème brûlée","at":[0,1]}', "dish:b": '{"name":"Creme caramel, served cold","at":[9,9]}',
          "dish:c": '{"name":"Green tea","at":[0,0]}'}


def add(client: Any) -> None:
    client.call("FT.CREATE", "dishes", "ON", "JSON", "PREFIX", 1, "dish:", "FOLDACCENTS", "SCHEMA",
                "$.name", "AS", "name", "TEXT", "$.drink", "AS", "drink", "TEXT",
                "$.at", "AS", "at", "VECTOR", "FLAT", 6, "TYPE", "FLOAT32", "DIM", 2, "DISTANCE_METRIC", "L2")
    client.call("FT.ALIASADD", "menu", "dishes")
    for key, document in DISHES.items():
        client.call("JSON.SET", key, "$", document)
    client.call("BF.INSERT", "seen", "CAPACITY", 20, "ERROR", 0.0001, "ITEMS", *range(50))  # it grows a second layer
    client.call("FT.SUGADD", "cities", "Berlin", 3, "PAYLOAD", "de")
    client.call("FT.SUGADD", "cities", "Bern", 1)


def expect(client: Any) -> None:
    """Fails unless the client reads all that add() has written."""
    until(lambda: client.call("FT.SEARCH", "menu", "creme", "LIMIT", 0, 0) == [2], 30, "the index is built")
    hybrid = client.call("FT.HYBRID", "menu", "SEARCH", "creme", "VSIM", "@at", "$origin", "KNN", 2, "K", 2,
                         "PARAMS", 2, "origin", struct.pack("<2f", 0, 0))
    ranking = [row[1] for row in hybrid[3]]
    assert ranking == [b"dish:a", b"dish:c", b"dish:b"], hybrid  # the text ranks a and b, and the vector c and a
    seen = client.call("BF.MEXISTS", "seen", *range(60))
    assert seen == [1] * 50 + [0] * 10, seen
    cities = client.call("FT.SUGGET", "cities", "ber", "WITHPAYLOADS")
    assert cities == [b"Berlin", b"de", b"Bern", None], cities


def share_settings(router_client: Any) -> None:
    router_client.call("CONFIG", "SET", "acllog-max-len", 77)
    router_client.call("ACL", "SETUSER", "cart", "on", ">secret", "~cart:*", "+get")


def wait_settings(node: Any) -> None:
    """The last release has the settings only in memory, so a node that has restarted must have copied them from another."""
    until(lambda: node.call("CONFIG", "GET", "acllog-max-len")[1] == b"77" and b"cart" in node.call("ACL", "USERS"), 30,
          f"{node} has the shared settings")
