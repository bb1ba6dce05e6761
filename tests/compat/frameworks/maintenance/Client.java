// Lettuce and Jedis behind a balancer; ../../suites/maintenance.py describes the program.
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.util.HashSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisException;

public class Client {
  static final int PORT = Integer.parseInt(System.getenv("REDIS_PORT"));
  static final String SENTINELS = System.getenv("SENTINEL_PORTS");
  static final String SENTINEL_HOST = System.getenv("SENTINEL_HOST");
  static final String PASSWORD = System.getenv("REDIS_PASSWORD");
  static final String SENTINEL_PASSWORD = System.getenv("SENTINEL_PASSWORD");
  static String name;

  static io.lettuce.core.RedisClient lettuce() {
    if (SENTINELS == null) return io.lettuce.core.RedisClient.create("redis://127.0.0.1:" + PORT);
    return io.lettuce.core.RedisClient.create(sentinelUri());
  }

  static RedisURI sentinelUri() {
    var uri = RedisURI.builder().withSentinelMasterId("mymaster").withPassword(PASSWORD.toCharArray());
    for (var port : SENTINELS.split(" ")) {
      var sentinel = RedisURI.Builder.redis(SENTINEL_HOST, Integer.parseInt(port));
      if (SENTINEL_PASSWORD != null) sentinel.withPassword(SENTINEL_PASSWORD.toCharArray());
      uri.withSentinel(sentinel.build());
    }
    return uri.build();
  }

  static UnifiedJedis jedis() {
    var pool = new ConnectionPoolConfig();
    pool.setTestOnBorrow(true);
    if (SENTINELS == null) return RedisClient.builder().hostAndPort("127.0.0.1", PORT).poolConfig(pool).build();
    var sentinels = new HashSet<HostAndPort>();
    for (var port : SENTINELS.split(" ")) sentinels.add(new HostAndPort(SENTINEL_HOST, Integer.parseInt(port)));
    return RedisSentinelClient.builder().masterName("mymaster").sentinels(sentinels).poolConfig(pool)
        .clientConfig(DefaultJedisClientConfig.builder().password(PASSWORD).build())
        .sentinelClientConfig(DefaultJedisClientConfig.builder().password(SENTINEL_PASSWORD).build()).build();
  }

  // Returns a function that sets a key and publishes its name.
  static BiConsumer<String, String> connect() {
    if (name.equals("lettuce")) {
      var commands = lettuce().connect().sync();
      return (key, value) -> { commands.set(key, value); commands.publish(name, key); };
    }
    var client = jedis();
    return (key, value) -> { client.set(key, value); client.publish(name, key); };
  }

  static void count(BiConsumer<String, String> write, String key, int pause) {
    new Thread(() -> {
      for (int number = 1; ; number++) {
        try {
          Thread.sleep(pause);
          write.accept(key, Integer.toString(number));
        } catch (Exception error) {
          System.out.println("exception " + error);
        }
      }
    }).start();
  }

  // Jedis has no reads from replicas.
  static Supplier<String> reader() {
    if (name.equals("jedis")) {
      var client = jedis();
      return () -> client.get("busy");
    }
    var connection = MasterReplica.connect(io.lettuce.core.RedisClient.create(), StringCodec.UTF8, sentinelUri());
    connection.setReadFrom(ReadFrom.REPLICA);
    return () -> connection.sync().get("busy");
  }

  static void read(Supplier<String> reader) {
    new Thread(() -> {
      while (true) {
        try {
          Thread.sleep(500);
          if (reader.get() != null) System.out.println("read");
        } catch (Exception error) {
          System.out.println("reader " + error);
        }
      }
    }).start();
  }

  static void hear(String message) {
    if (message.equals("slow")) System.out.println("heard");
  }

  public static void main(String[] arguments) {
    name = arguments[0];
    if (System.getenv("READS_REPLICAS") != null) read(reader());
    var shared = connect();
    count(shared, "busy", 5);
    count(shared, "beside", 50);
    count(connect(), "slow", 1300);
    count(connect(), "rare", 4100);
    if (name.equals("lettuce")) {
      var subscriber = lettuce().connectPubSub();
      subscriber.addListener(new RedisPubSubAdapter<>() {
        @Override public void message(String channel, String message) { hear(message); }
      });
      subscriber.sync().subscribe(name);
      return;
    }
    for (var client = jedis(); ; ) {
      try {
        client.subscribe(new JedisPubSub() {
          @Override public void onMessage(String channel, String message) { hear(message); }
        }, name);
      } catch (JedisException error) {
        System.out.println("subscriber " + error);
      }
    }
  }
}
