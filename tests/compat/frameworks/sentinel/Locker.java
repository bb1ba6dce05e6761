// Redisson as a client of Sentinel; ../../suites/sentinel.py describes the program. It reads at replicas by default.
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.config.Config;

public class Locker {
  public static void main(String[] arguments) throws InterruptedException {
    var config = new Config();
    var sentinels = config.useSentinelServers().setMasterName("mymaster").setPassword(System.getenv("REDIS_PASSWORD"))
        .setSentinelPassword(System.getenv("SENTINEL_PASSWORD"));
    var host = System.getenv("SENTINEL_HOST");
    for (var port : System.getenv("SENTINEL_PORTS").split(" ")) sentinels.addSentinelAddress("redis://" + host + ":" + port);
    var client = Redisson.create(config);
    var topic = client.getTopic("redisson");
    topic.addListener(String.class, (channel, message) -> System.out.println("heard"));
    for (int number = 1; ; number++, Thread.sleep(300)) {
      try {
        var lock = client.getLock("lock:" + number);
        lock.lock(10, TimeUnit.SECONDS);
        client.getBucket("locked").set(number);
        lock.unlock();
        topic.publish("slow");
        if (client.getBucket("locked").get() != null) System.out.println("read");
      } catch (RuntimeException error) {
        System.out.println("exception " + error);
      }
    }
  }
}
