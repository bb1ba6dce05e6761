// Go's frameworks, each used as its manual shows. ../../suites/frameworks.py says how this program is run.
// A function sets its framework up and returns one round of its work.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/go-redis/redis_rate/v10"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

type round func(ctx context.Context, name string) error

func same(got any, wanted string, err error) error {
	if err != nil || fmt.Sprint(got) == wanted {
		return err
	}
	return fmt.Errorf("%v instead of %s", got, wanted)
}

func goRedis(client *redis.Client) round {
	return func(ctx context.Context, _ string) error {
		if err := client.MSet(ctx, "a", 1, "b", 2, "c", 3).Err(); err != nil {
			return err
		}
		values, err := client.MGet(ctx, "a", "b", "c").Result()
		keys, _, scanErr := client.Scan(ctx, 0, "*", 100).Result()
		return errors.Join(same(values, "[1 2 3]", err), same(len(keys), "3", scanErr), client.Del(ctx, keys...).Err())
	}
}

func tasks(client *redis.Client) round {
	options := asynq.RedisClientOpt{Addr: client.Options().Addr, DB: client.Options().DB}
	done := make(chan string, 100)
	handler := asynq.HandlerFunc(func(_ context.Context, task *asynq.Task) error {
		done <- string(task.Payload())
		return nil
	})
	if err := asynq.NewServer(options, asynq.Config{Concurrency: 2}).Start(handler); err != nil {
		log.Fatal(err)
	}
	queue := asynq.NewClient(options)
	return func(ctx context.Context, name string) error {
		_, err := queue.Enqueue(asynq.NewTask("note", []byte(name)))
		for got := ""; err == nil && got != name; {
			select {
			case got = <-done:
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
		return err
	}
}

func locks(client *redis.Client) round {
	pool := redsync.New(goredis.NewPool(client))
	return func(_ context.Context, name string) error {
		mutex := pool.NewMutex(name)
		if err := mutex.Lock(); err != nil {
			return err
		}
		refused := pool.NewMutex(name).TryLock() != nil
		released, err := mutex.Unlock()
		return same([]bool{refused, released}, "[true true]", err)
	}
}

func rates(client *redis.Client) round {
	limiter := redis_rate.NewLimiter(client)
	return func(ctx context.Context, name string) error {
		var allowed []int
		for range 3 {
			result, err := limiter.Allow(ctx, name, redis_rate.PerHour(2))
			if err != nil {
				return err
			}
			allowed = append(allowed, result.Allowed)
		}
		return same(allowed, "[1 1 0]", nil)
	}
}

func main() {
	db, _ := strconv.Atoi(os.Getenv("REDIS_DB"))
	frameworks := map[string]func(*redis.Client) round{"go-redis": goRedis, "asynq": tasks, "redsync": locks, "redis_rate": rates}
	work := frameworks[os.Args[1]](redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + os.Getenv("REDIS_PORT"), DB: db}))
	for n := 0; ; n++ {
		ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
		if err := work(ctx, fmt.Sprint("round", n)); err != nil {
			fmt.Println("round failed:", err)
		} else {
			fmt.Println("round ok")
		}
		cancel()
		time.Sleep(50 * time.Millisecond)
	}
}
