<?php
// PHP's frameworks, each used as its manual shows. ../../suites/frameworks.py says how this program is run.
// A round is one request, which connects anew as PHP does.
require 'Predis/autoload.php';

define('PORT', (int) getenv('REDIS_PORT'));
define('DB', (int) getenv('REDIS_DB'));
define('NAMES', array_map(fn ($n) => "item$n", range(10, 29)));

function same($got, $wanted)
{
    if ($got !== $wanted) {
        throw new Exception(json_encode($got) . ' instead of ' . json_encode($wanted));
    }
}

function several_keys($redis, $scan, $transaction)
{
    $redis->mset(array_combine(NAMES, NAMES));
    same($redis->mget(NAMES), NAMES);
    $found = iterator_to_array($scan(), false);
    sort($found);
    same($found, NAMES);
    same($transaction(), ['item10', 'item11']);
    same($redis->del(NAMES), count(NAMES));
}

function phpredis()
{
    $redis = new Redis();
    $redis->connect('127.0.0.1', PORT);
    $redis->select(DB);
    $scan = function () use ($redis) {
        for ($cursor = null; ($keys = $redis->scan($cursor, 'item*')) !== false;) {
            yield from $keys;
        }
    };
    several_keys($redis, $scan, fn () => $redis->multi()->get('item10')->get('item11')->exec());
}

function predis()
{
    $redis = new Predis\Client(['host' => '127.0.0.1', 'port' => PORT, 'database' => DB]);
    several_keys(
        $redis,
        fn () => new Predis\Collection\Iterator\Keyspace($redis, 'item*'),
        fn () => $redis->transaction()->get('item10')->get('item11')->execute()
    );
}

function php_sessions($round)
{
    ini_set('redis.session.locking_enabled', '1');
    $options = ['save_handler' => 'redis', 'save_path' => 'tcp://127.0.0.1:' . PORT . '?database=' . DB];
    session_abort();
    foreach ([1, 2] as $visits) {
        session_id("visitor$round");
        session_start($options);
        same($_SESSION['visits'] = ($_SESSION['visits'] ?? 0) + 1, $visits);
        session_write_close();
    }
}

function laravel_redis()
{
    require_once 'Illuminate/Redis/autoload.php';
    $servers = ['default' => ['host' => '127.0.0.1', 'port' => PORT, 'database' => DB]];
    return new Illuminate\Redis\RedisManager(null, 'phpredis', $servers);
}

function laravel_limiter($round)
{
    $redis = laravel_redis();
    [$admitted, $refused] = [fn () => true, fn () => false];
    $throttle = fn () => $redis->throttle("mail$round")->allow(2)->every(60)->block(0)->then($admitted, $refused);
    same([$throttle(), $throttle(), $throttle()], [true, true, false]);
    $funnel = fn ($job) => $redis->funnel("reports$round")->limit(3)->block(0)->then($job, $refused);
    $at_once = function ($jobs) use (&$at_once, $funnel) {
        return $jobs === 0 || $funnel(fn () => $at_once($jobs - 1));
    };
    same([$at_once(3), $at_once(4), $at_once(3)], [true, false, true]);
}

function laravel_cache($round)
{
    require_once 'Illuminate/Cache/autoload.php';
    $cache = new Illuminate\Cache\Repository(new Illuminate\Cache\RedisStore(laravel_redis(), 'cache'));
    $values = array_combine(NAMES, NAMES);
    same($cache->putMany($values, 60), true);
    same($cache->many(NAMES), $values);
    same([$cache->add('item10', 0, 60), $cache->lock("lock$round", 10)->get(fn () => 'held')], [false, 'held']);
    $cache->tags(['people', 'authors'])->putMany($values, 60);
    same($cache->tags(['people', 'authors'])->get('item10'), 'item10');
    $cache->tags('authors')->flush();
    same($cache->tags(['people', 'authors'])->get('item10'), null);
    $cache->flush();
    same(array_filter($cache->many(NAMES)), []);
}

error_reporting(E_ALL & ~E_DEPRECATED);
for ($round = 0;; $round++) {
    try {
        strtr($argv[1], '-', '_')($round);
        fwrite(STDOUT, "round ok\n");
    } catch (Exception $problem) {
        fwrite(STDOUT, "round failed: {$problem->getMessage()}\n");
    }
    usleep(50000);
}
