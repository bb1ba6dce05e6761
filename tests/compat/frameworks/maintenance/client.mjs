// ioredis and node-redis behind a balancer; ../../suites/maintenance.py describes the program.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { createClient } from "redis";

const name = process.argv[2];
const port = Number(process.env.REDIS_PORT);

async function connect(role = "master") {
  const { SENTINEL_PORTS: ports, REDIS_PASSWORD: password, SENTINEL_PASSWORD: sentinelPassword } = process.env;
  const sentinels = ports?.split(" ").map((each) => ({ host: process.env.SENTINEL_HOST, port: Number(each) }));
  if (sentinels) return new Redis({ sentinels, name: "mymaster", role, password, sentinelPassword }).on("error", () => {});
  if (name === "ioredis") return new Redis(port, "127.0.0.1");
  // Without a listener for "error", a closed connection ends the process.
  return createClient({ url: `redis://127.0.0.1:${port}`, maintEndpointType: "none" }).on("error", () => {}).connect();
}

async function count(client, key, pause) {
  for (let number = 1; ; number++) {
    try {
      await client.set(key, String(number));
      await client.publish(name, key);
    } catch (error) {
      console.log("exception", String(error));
    }
    await sleep(pause);
  }
}

async function read(replica) {
  for (;; await sleep(500)) {
    try {
      if (await replica.get("busy") && (await replica.role())[0] === "slave") console.log("read");
    } catch (error) {
      console.log("reader", String(error));
    }
  }
}

if (process.env.READS_REPLICAS) read(await connect("slave"));
const hear = (message) => message === "slow" && console.log("heard");
const subscriber = await connect();
if (name === "ioredis") {
  await subscriber.on("message", (_, message) => hear(message)).subscribe(name);
} else {
  await subscriber.subscribe(name, hear);
}
const shared = await connect();
await Promise.all([count(shared, "busy", 5), count(shared, "beside", 50), count(await connect(), "slow", 1300),
  count(await connect(), "rare", 4100)]);
