// Redis is the smoke test of github.com/redis/go-redis against github.com/alicebob/miniredis.
package main

import (
	"context"
	"fmt"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func test() {
	ctx, server := context.Background(), smoke.Must(miniredis.Run())
	// Without retries, only the pool's check of idle sockets, a raw read, can hide the restart below.
	client := redis.NewClient(&redis.Options{Addr: server.Addr(), MaxRetries: -1, ReadTimeout: smoke.Patience})
	smoke.Must(client.TxPipelined(ctx, func(p redis.Pipeliner) error {
		for range 100 {
			p.Incr(ctx, "count")
		}
		return nil
	}))
	fmt.Println(client.Get(ctx, "count"))
	fmt.Println("script:",
		smoke.Must(client.Eval(ctx, "return 2 * redis.call('GET', KEYS[1])", []string{"count"}).Int()))

	time.AfterFunc(50*time.Millisecond, func() { smoke.Check(client.RPush(ctx, "jobs", "first").Err()) })
	fmt.Println("blocking pop:", smoke.Must(client.BLPop(ctx, smoke.Patience, "jobs").Result()))

	subscription := client.Subscribe(ctx, "news")
	fmt.Println(smoke.Must(subscription.Receive(ctx)))
	smoke.Check(client.Publish(ctx, "news", "hello").Err())
	fmt.Println(smoke.Must(subscription.ReceiveMessage(ctx)))
	smoke.Check(subscription.Close())

	server.Close()
	smoke.Check(server.Restart())
	time.Sleep(100 * time.Millisecond)
	fmt.Println("after a restart:", client.Get(ctx, "count"))
}
