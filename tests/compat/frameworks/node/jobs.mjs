// The frameworks of Node.js, each used as its manual shows. ../../suites/frameworks.py says how this program is run.
// A function sets its framework up and returns one round of its work.
import { deepStrictEqual as same, rejects } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";

const connection = { host: "127.0.0.1", port: Number(process.env.REDIS_PORT), db: Number(process.env.REDIS_DB) };
const names = Array.from({ length: 20 }, (_, n) => `item${n}`).sort();
const values = Object.fromEntries(names.map((name) => [name, name]));
const logged = (emitter) => emitter.on("error", console.error);

async function ioredis(port = connection.port) {
  const { Redis } = await import("ioredis");
  return logged(new Redis({ ...connection, port }));
}

async function nodeRedis() {
  const { createClient } = await import("redis");
  return logged(createClient({ url: `redis://127.0.0.1:${connection.port}/${connection.db}` })).connect();
}

async function sortedKeys(pages) {
  const keys = [];
  for await (const page of pages) keys.push(...page);
  return keys.sort();
}

const frameworks = {
  async bullmq() {
    const { FlowProducer, Queue, QueueEvents, Worker } = await import("bullmq");
    const options = { connection };
    const [queue, events] = [logged(new Queue("sums", options)), logged(new QueueEvents("sums", options))];
    const flows = logged(new FlowProducer(options));
    logged(new Worker("sums", async (job) => {
      if (job.name === "flaky" && job.attemptsMade === 0) throw new Error("once");
      return Object.values(await job.getChildrenValues()).reduce((a, b) => a + b, job.data.n);
    }, options));
    await events.waitUntilReady();
    const result = async (added) => (await added).waitUntilFinished(events);
    return async (n) => {
      same(await result(queue.add("plain", { n })), n);
      same(await result(queue.add("later", { n }, { delay: 20, priority: 3 })), n);
      same(await result(queue.add("flaky", { n }, { attempts: 2 })), n);
      const job = { name: "part", queueName: "sums", data: { n: 2 } };
      same(await result((await flows.add({ ...job, children: [job, job] })).job), 6);
      same((await queue.clean(0, 1000, "completed")).length > 0, true);
    };
  },

  async bull() {
    const { default: Queue } = await import("bull");
    const queue = logged(new Queue("doubles", { redis: connection }));
    queue.process(async (job) => 2 * job.data.n);
    return async (n) => {
      same(await (await queue.add({ n })).finished(), 2 * n);
      same(await (await queue.add({ n }, { delay: 20 })).finished(), 2 * n);
      same((await queue.getJobCounts()).completed >= 2, true);
      await queue.clean(0);
      await queue.empty(); // it sends KEYS inside MULTI
    };
  },

  async rsmq() {
    const { default: RedisSMQ } = await import("rsmq");
    const rsmq = new RedisSMQ({ host: connection.host, port: connection.port, options: { db: connection.db } });
    logged(rsmq.redis);
    return async (n) => {
      for (const qname of [`mail${n}`, `reports${n}`]) {
        await rsmq.createQueueAsync({ qname });
        const id = await rsmq.sendMessageAsync({ qname, message: "hello" });
        same((await rsmq.receiveMessageAsync({ qname })).id, id);
        same(await rsmq.receiveMessageAsync({ qname }), {});
        same(await rsmq.changeMessageVisibilityAsync({ qname, id, vt: 0 }), 1);
        same((await rsmq.popMessageAsync({ qname })).message, "hello");
        same(await rsmq.deleteMessageAsync({ qname, id: await rsmq.sendMessageAsync({ qname, message: "unwanted" }) }), 1);
        const { msgs, totalsent } = await rsmq.getQueueAttributesAsync({ qname });
        same([msgs, totalsent], [0, 2]);
        await rsmq.deleteQueueAsync({ qname });
        same((await rsmq.listQueuesAsync()).includes(qname), false);
      }
    };
  },

  async keyv() {
    const { createKeyv } = await import("@keyv/redis");
    const url = `redis://127.0.0.1:${connection.port}/${connection.db}`;
    const keyv = logged(createKeyv(url, { namespace: "cache", throwOnErrors: true }));
    return async () => {
      await keyv.setMany(names.map((name) => ({ key: name, value: name, ttl: 60000 })));
      same(await keyv.getMany(names), names);
      same(await keyv.deleteMany(names.slice(10)), names.slice(10).map(() => true));
      same(await keyv.hasMany(names), names.map((_, n) => n < 10));
      await keyv.clear();
      same(await keyv.hasMany(names), names.map(() => false));
    };
  },

  async ioredis() {
    const redis = await ioredis();
    return async () => {
      await redis.mset(values);
      same(await redis.mget(names), names);
      same(await sortedKeys(redis.scanStream({ match: "item*" })), names);
      same(await redis.del(names), names.length);
    };
  },

  async "node-redis"() {
    const redis = await nodeRedis();
    return async () => {
      await redis.mSet(values);
      same(await redis.mGet(names), names);
      same(await sortedKeys(redis.scanIterator({ MATCH: "item*" })), names);
      same(await redis.del(names), names.length);
    };
  },

  async "connect-redis"() {
    const { RedisStore } = await import("connect-redis");
    const store = new RedisStore({ client: await nodeRedis() });
    return async () => {
      for (const name of names) await store.set(name, { cookie: {}, name });
      same((await store.all()).map((session) => session.name).sort(), names);
      await store.clear();
      same(await store.length(), 0);
    };
  },

  async "rate-limiter-flexible"() {
    const { RateLimiterRedis } = await import("rate-limiter-flexible");
    const limiter = new RateLimiterRedis({ storeClient: await ioredis(), points: 2, duration: 60 });
    return async (n) => {
      same((await limiter.consume(`user${n}`, 2)).remainingPoints, 0);
      await rejects(limiter.consume(`user${n}`), (refusal) => refusal.consumedPoints === 3);
    };
  },

  async redlock() {
    const { default: Redlock } = await import("redlock");
    const redlock = new Redlock([await ioredis()], { retryCount: 0 });
    return async (n) => {
      const lock = await redlock.acquire([`printer${n}`], 20000);
      await rejects(redlock.acquire([`printer${n}`], 20000));
      await (await lock.extend(20000)).unlock();
    };
  },

  // Two servers, on the router ports of two nodes.
  async "socket.io"() {
    const { Server } = await import("socket.io");
    const { createAdapter } = await import("@socket.io/redis-adapter");
    const subscribers = [];
    const server = async (port) => {
      const subscriber = await ioredis(port);
      subscribers.push(subscriber);
      const io = new Server({ adapter: createAdapter(await ioredis(port), subscriber) });
      await subscriber.ping();
      return io;
    };
    const [first, second] = [await server(), await server(Number(process.env.OTHER_REDIS_PORT))];
    second.on("double", (n, answer) => answer(2 * n));
    return async (n) => {
      // A failover may close the subscribers. Their PING is answered once they have subscribed again.
      await Promise.all(subscribers.map((subscriber) => subscriber.ping()));
      same(await first.serverSideEmitWithAck("double", n), [2 * n]);
    };
  },
};

const round = await frameworks[process.argv[2]]();
for (let n = 0; ; n++) {
  try {
    await Promise.race([round(n), sleep(15000).then(() => Promise.reject(new Error("it did not end in time")))]);
    console.log("round ok");
  } catch (problem) {
    console.log(`round failed: ${problem}`);
  }
  await sleep(50);
}
