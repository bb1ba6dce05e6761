// go-redis behind a balancer; ../../suites/maintenance.py describes the program.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func connect() *redis.Client {
	return connectTo(false)
}

func connectTo(replica bool) *redis.Client {
	var sentinels []string
	for _, port := range strings.Fields(os.Getenv("SENTINEL_PORTS")) {
		sentinels = append(sentinels, os.Getenv("SENTINEL_HOST")+":"+port)
	}
	if sentinels != nil {
		return redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", SentinelAddrs: sentinels, ReplicaOnly: replica,
			Password: os.Getenv("REDIS_PASSWORD"), SentinelPassword: os.Getenv("SENTINEL_PASSWORD")})
	}
	return redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + os.Getenv("REDIS_PORT")})
}

func count(client *redis.Client, key string, pause time.Duration) {
	for number := 1; ; number++ {
		err := client.Set(context.Background(), key, number, 0).Err()
		if err == nil {
			err = client.Publish(context.Background(), os.Args[1], key).Err()
		}
		if err != nil {
			fmt.Println("exception", err)
		}
		time.Sleep(pause * time.Millisecond)
	}
}

func read(replica *redis.Client) {
	for ; ; time.Sleep(500 * time.Millisecond) {
		if err := replica.Get(context.Background(), "busy").Err(); err != nil {
			fmt.Println("reader", err)
		} else if strings.Contains(replica.Info(context.Background(), "replication").Val(), "role:slave") {
			fmt.Println("read")
		}
	}
}

func main() {
	if os.Getenv("READS_REPLICAS") != "" {
		go read(connectTo(true))
	}
	shared := connect()
	go count(shared, "busy", 5)
	go count(shared, "beside", 50)
	go count(connect(), "slow", 1300)
	go count(connect(), "rare", 4100)
	for message := range connect().Subscribe(context.Background(), os.Args[1]).Channel() {
		if message.Payload == "slow" {
			fmt.Println("heard")
		}
	}
}
