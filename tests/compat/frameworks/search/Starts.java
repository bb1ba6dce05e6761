// The first steps of search with Jedis and Redisson, with their default settings. The arguments are NAME, PORT and MODE.
import java.util.*;
import org.redisson.Redisson;
import org.redisson.api.search.index.*;
import org.redisson.api.search.query.QueryOptions;
import org.redisson.client.codec.StringCodec;
import redis.clients.jedis.*;
import redis.clients.jedis.search.FTCreateParams;
import redis.clients.jedis.search.FTSearchParams;
import redis.clients.jedis.search.aggr.*;
import redis.clients.jedis.search.schemafields.*;

public class Starts {
  static void expect(Object wanted, Object got) {
    if (!wanted.equals(got)) throw new AssertionError(wanted + " was expected, but it is " + got);
  }

  @SuppressWarnings("deprecation")
  static void jedis(int port, boolean isCluster) {
    var address = new HostAndPort("127.0.0.1", port);
    try (UnifiedJedis client = isCluster ? new JedisCluster(address) : RedisClient.create(address)) {
      expect("OK", client.ftCreate("teas", FTCreateParams.createParams().prefix("tea:"), TextField.of("name")));
      for (int n = 0; n < 9; n++) client.hset("tea:" + n, Map.of("name", "green tea", "price", "" + n));
      expect("OK", client.ftAlter("teas", NumericField.of("price")));
      expect("OK", client.ftAliasAdd("drinks", "teas"));
      expect(9, client.ftSearch("drinks", "green", FTSearchParams.searchParams().limit(0, 100)).getDocuments().size());
      var sum = new AggregationBuilder("@price:[1 4]").groupBy(List.of(), List.of(Reducers.sum("@price").as("sum")));
      expect(10L, client.ftAggregate("teas", sum).getRow(0).getLong("sum"));
      expect("OK", client.ftDropIndexDD("teas"));
    }
  }

  static void redisson(int port, boolean isCluster) {
    var config = new org.redisson.config.Config().setCodec(StringCodec.INSTANCE);
    if (isCluster) {
      config.useClusterServers().addNodeAddress("redis://127.0.0.1:" + port);
    } else {
      config.useSingleServer().setAddress("redis://127.0.0.1:" + port);
    }
    var client = Redisson.create(config);
    try {
      var search = client.getSearch();
      search.createIndex("pots", IndexOptions.defaults().on(IndexType.HASH).prefix(List.of("pot:")), FieldIndex.text("name"));
      for (int n = 0; n < 9; n++) client.getMap("pot:" + n).put("name", "iron pot");
      expect(9L, search.search("pots", "iron", QueryOptions.defaults()).getTotal());
      expect(9.0, search.info("pots").getDocs());
      search.dropIndexAndDocuments("pots");
    } finally {
      client.shutdown();
    }
  }

  public static void main(String[] arguments) {
    int port = Integer.parseInt(arguments[1]);
    if (arguments[0].equals("jedis")) {
      jedis(port, arguments[2].equals("cluster"));
    } else {
      redisson(port, arguments[2].equals("cluster"));
    }
  }
}
