// Java's frameworks, each used as its manual shows. ../../suites/frameworks.py says how this program is run.
// A method sets its framework up and returns one round of its work.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.redisson.Redisson;
import org.redisson.config.Config;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.ConfigureNotifyKeyspaceEventsAction;
import org.springframework.session.events.SessionExpiredEvent;
import redis.clients.jedis.RedisClient;

public class Jobs {
  static final int PORT = Integer.parseInt(System.getenv("REDIS_PORT"));
  static final int DB = Integer.parseInt(System.getenv("REDIS_DB"));
  static final Map<String, String> VALUES = Map.of("a", "1", "b", "2", "c", "3");

  interface Round {
    void run(int number) throws Exception;
  }

  static void same(Object got, Object wanted) {
    if (!Objects.equals(got, wanted)) throw new IllegalStateException(got + " instead of " + wanted);
  }

  static LettuceConnectionFactory connections() {
    var factory = new LettuceConnectionFactory("127.0.0.1", PORT);
    factory.setDatabase(DB);
    factory.afterPropertiesSet();
    return factory;
  }

  static Round springData() {
    var factory = connections();
    var template = new StringRedisTemplate(factory);
    // By default, put() and clear() return before their commands have run.
    var writer = RedisCacheWriter.create(factory, settings -> settings.immediateWrites());
    var cache = RedisCacheManager.builder(writer).build().getCache("books");
    return number -> {
      template.opsForValue().multiSet(VALUES);
      same(template.opsForValue().multiGet(List.of("a", "b", "c")), List.of("1", "2", "3"));
      same(template.keys("?"), VALUES.keySet());
      same(template.delete(VALUES.keySet()), 3L);
      VALUES.forEach(cache::put);
      same(cache.get("b", String.class), "2");
      cache.clear();
      same(template.keys("*"), Set.of());
    };
  }

  static Round springSession() {
    var factory = connections();
    var template = new RedisTemplate<String, Object>();
    template.setConnectionFactory(factory);
    template.setKeySerializer(RedisSerializer.string());
    template.setHashKeySerializer(RedisSerializer.string());
    template.afterPropertiesSet();
    new ConfigureNotifyKeyspaceEventsAction().configure(factory.getConnection());
    var sessions = new RedisIndexedSessionRepository(template);
    sessions.setDatabase(DB);
    Set<String> expired = ConcurrentHashMap.newKeySet();
    sessions.setApplicationEventPublisher(event -> {
      if (event instanceof SessionExpiredEvent e) expired.add(e.getSessionId());
    });
    var listeners = new RedisMessageListenerContainer();
    listeners.setConnectionFactory(factory);
    listeners.addMessageListener(sessions, new ChannelTopic(sessions.getSessionExpiredChannel()));
    listeners.afterPropertiesSet();
    listeners.start();
    return number -> {
      var session = sessions.createSession();
      session.setAttribute(RedisIndexedSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "user" + number);
      sessions.save(session);
      same(sessions.findByPrincipalName("user" + number).keySet(), Set.of(session.getId()));
      session.setMaxInactiveInterval(Duration.ofSeconds(1));
      sessions.save(session);
      for (int look = 0; look < 300 && !expired.contains(session.getId()); look++) Thread.sleep(50);
      same(expired.contains(session.getId()), true);
    };
  }

  static Round redisson() {
    var config = new Config();
    config.useSingleServer().setAddress("redis://127.0.0.1:" + PORT).setDatabase(DB);
    var client = Redisson.create(config);
    return number -> {
      client.getKeys().flushdb();
      var lock = client.getLock("lock" + number);
      lock.lock();
      client.getMap("map").putAll(VALUES);
      lock.unlock();
      same(client.getMap("map").readAllMap(), VALUES);
      client.getBlockingQueue("queue").put(number);
      same(client.getBlockingQueue("queue").take(), number);
      client.getBuckets().set(VALUES);
      same(client.getBuckets().get("a", "b", "c"), VALUES);
      same(client.getKeys().count() >= 4, true);
      same(client.getKeys().deleteByPattern("?"), 3L);
    };
  }

  static Round jedis() {
    var jedis = RedisClient.create("redis://127.0.0.1:" + PORT + "/" + DB);
    return number -> {
      jedis.mset("a", "1", "b", "2", "c", "3");
      same(jedis.mget("a", "b", "c"), List.of("1", "2", "3"));
      same(Set.copyOf(jedis.scan("0").getResult()), VALUES.keySet());
      same(jedis.del("a", "b", "c"), 3L);
    };
  }

  public static void main(String[] arguments) throws InterruptedException {
    Round round = switch (arguments[0]) {
      case "spring-data-redis" -> springData();
      case "spring-session" -> springSession();
      case "redisson" -> redisson();
      case "jedis" -> jedis();
      default -> throw new IllegalArgumentException(arguments[0]);
    };
    for (int number = 0; ; number++) {
      try {
        round.run(number);
        System.out.println("round ok");
      } catch (Exception problem) {
        problem.printStackTrace();
        System.out.println("round failed: " + problem);
      }
      Thread.sleep(50);
    }
  }
}
