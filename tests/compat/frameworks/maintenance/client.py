"""redis-py behind a balancer; ../../suites/maintenance.py describes the program."""

import itertools
import os
import sys
import threading
import time

import redis

NAME, PORT = sys.argv[1], int(os.environ["REDIS_PORT"])


def connect(role="master"):
    if ports := os.environ.get("SENTINEL_PORTS"):
        host = os.environ["SENTINEL_HOST"]
        sentinel = redis.Sentinel([(host, int(port)) for port in ports.split()], password=os.environ["REDIS_PASSWORD"],
                                  sentinel_kwargs={"password": os.environ.get("SENTINEL_PASSWORD")})
        return sentinel.master_for("mymaster") if role == "master" else sentinel.slave_for("mymaster")
    if NAME == "redis-py-from_url":
        return redis.from_url(f"redis://127.0.0.1:{PORT}")
    return redis.Redis(host="127.0.0.1", port=PORT)


def count(client, key, pause):
    for number in itertools.count(1):
        try:
            client.set(key, number)
            client.publish(NAME, key)
        except redis.RedisError as error:
            print(f"exception {error!r}\n", end="", flush=True)
        time.sleep(pause)


def read(replica):
    while True:
        try:
            if replica.get("busy") and replica.role()[0] in (b"slave", "slave"):
                print("read\n", end="", flush=True)
        except redis.RedisError as error:
            print(f"reader {error!r}\n", end="", flush=True)
        time.sleep(0.5)


if "READS_REPLICAS" in os.environ:
    threading.Thread(target=read, args=(connect("slave"),), daemon=True).start()
shared = connect()
for arguments in ((shared, "busy", 0.005), (shared, "beside", 0.05), (connect(), "slow", 1.3), (connect(), "rare", 4.1)):
    threading.Thread(target=count, args=arguments, daemon=True).start()
subscriber = connect().pubsub(ignore_subscribe_messages=True)
subscriber.subscribe(NAME)
while True:
    try:
        message = subscriber.get_message(timeout=1)
    except redis.ConnectionError as broken:
        print(f"subscriber {broken!r}\n", end="", flush=True)
        continue
    if message and message["data"] == b"slow":
        print("heard\n", end="", flush=True)
