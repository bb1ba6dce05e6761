"""redis-py behind a balancer; ../../suites/maintenance.py describes the program."""

import itertools
import os
import sys
import threading
import time

import redis

NAME, PORT = sys.argv[1], int(os.environ["REDIS_PORT"])


def connect():
    if ports := os.environ.get("SENTINEL_PORTS"):
        return redis.Sentinel([("127.0.0.1", int(port)) for port in ports.split()], password=os.environ["REDIS_PASSWORD"],
                              sentinel_kwargs={"password": os.environ.get("SENTINEL_PASSWORD")}).master_for("mymaster")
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
