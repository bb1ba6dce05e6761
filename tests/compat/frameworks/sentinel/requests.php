<?php
// Predis as a client of Sentinel; ../../suites/sentinel.py describes the program.
// Each request connects anew, as PHP does, and its first read goes to a replica.
require 'Predis/autoload.php';

$login = getenv('SENTINEL_PASSWORD') ? '?password=' . getenv('SENTINEL_PASSWORD') : '';
$host = getenv('SENTINEL_HOST');
$sentinels = array_map(fn ($port) => "tcp://$host:$port$login", explode(' ', getenv('SENTINEL_PORTS')));
$options = ['replication' => 'sentinel', 'service' => 'mymaster', 'parameters' => ['password' => getenv('REDIS_PASSWORD')]];
for (;; usleep(300000)) {
    try {
        $client = new Predis\Client($sentinels, $options);
        if ($client->get('requests')) {
            echo "read\n";
        }
        $client->incr('requests');
        echo "heard\n";
    } catch (Exception $error) {
        echo 'exception ', $error->getMessage(), "\n";
    }
}
