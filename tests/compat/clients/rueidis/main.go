// rueidis with its default options, which finds out by itself whether the server is a cluster. See ../README.md.
package main

import (
	"context"
	"fmt"
	"os"
	"reflect"
	"time"

	"github.com/redis/rueidis"
)

func check(got, want any, err error, what string) {
	if err != nil || !reflect.DeepEqual(got, want) {
		fmt.Fprintf(os.Stderr, "%s: %v (%v) instead of %v\n", what, got, err, want)
		os.Exit(1)
	}
}

// The keys a, b and c are in three slots, which belong to three primaries in a cluster of that size.
func severalSlots(ctx context.Context, client rueidis.Client) {
	status, err := client.Do(ctx, client.B().Mset().KeyValue().KeyValue("a", "1").KeyValue("b", "2").KeyValue("c", "3").Build()).ToString()
	check(status, "OK", err, "MSET")
	values, err := client.Do(ctx, client.B().Mget().Key("a", "b", "c").Build()).AsStrSlice()
	check(values, []string{"1", "2", "3"}, err, "MGET")
	replies := client.DoMulti(ctx, client.B().Multi().Build(), client.B().Incr().Key("a").Build(),
		client.B().Incr().Key("b").Build(), client.B().Exec().Build())
	sums, err := replies[3].AsIntSlice()
	check(sums, []int64{2, 3}, err, "EXEC")
}

func cachedReads(ctx context.Context, client rueidis.Client, key string) {
	read := func() rueidis.RedisResult { return client.DoCache(ctx, client.B().Get().Key(key).Cache(), time.Hour) }
	check(nil, nil, read().Error(), "first cached GET")
	check(read().IsCacheHit(), true, nil, "second cached GET")
	check(nil, nil, client.Do(ctx, client.B().Set().Key(key).Value("new").Build()).Error(), "SET")
	for {
		value, err := read().ToString()
		check(nil, nil, err, "cached GET after SET")
		if value == "new" {
			return
		}
		check(nil, nil, ctx.Err(), "invalidation of "+key)
		time.Sleep(time.Millisecond)
	}
}

func main() {
	options := rueidis.ClientOption{InitAddress: []string{os.Args[1]}}
	if len(os.Args) > 2 {
		options.Sentinel.MasterSet = os.Args[2]
	}
	client, err := rueidis.NewClient(options)
	check(nil, nil, err, "NewClient")
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	severalSlots(ctx, client)
	for _, key := range []string{"a", "b", "c"} {
		cachedReads(ctx, client, key)
	}
	fmt.Println(client.Mode())
}
