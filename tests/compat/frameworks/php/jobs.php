<?php
// PHP's clients and sessions, each used as its manual shows. ../../suites/frameworks.py says how this program is run.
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
    if (!getenv('SEVERAL_PRIMARIES')) {
        same($transaction(), ['item10', 'item11']);
    }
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
