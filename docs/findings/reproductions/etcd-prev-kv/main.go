// Command prevkv shows that the first event of a new etcd watch can lack its previous value.
//
// It starts an unmodified etcd on the loopback interface. Writers overwrite one key, which is never deleted or
// compacted, and watchers open one watch after another. It exits with 1 if an event lacks PrevKv, and with 2 on an
// error.
//
// Suggested fix: in v3rpc/watch.go of v3.7.4, lock sws.mu before line 340, and unlock it after line 355. With that, 0
// of 220,164 watches lacked the value. etcd's own tests were not run on this change, and the new order of locks needs a
// review. The bug matters to Kubernetes, which treats such an event as an error (kubernetes/kubernetes#76675).
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

const (
	key     = "key"
	workers = 8 // writers, and as many watchers
	enough  = 5 // events without PrevKv
)

var watches, lacking atomic.Int64

func main() {
	limit := flag.Duration("for", 90*time.Second, "how long to try at most")
	flag.Parse()
	if err := run(*limit); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	fmt.Printf("%d of %d watches began with an event without PrevKv\n", lacking.Load(), watches.Load())
	if lacking.Load() > 0 {
		os.Exit(1)
	}
}

func run(limit time.Duration) error {
	folder, err := os.MkdirTemp("", "prevkv")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	server, err := embed.StartEtcd(configure(folder))
	if err != nil {
		return err
	}
	defer server.Close()
	<-server.Server.ReadyNotify()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{server.Clients[0].Addr().String()}})
	if err != nil {
		return err
	}
	defer client.Close()

	ctx, fail := context.WithCancelCause(context.Background())
	defer fail(nil)
	if _, err := client.Put(ctx, key, "first"); err != nil {
		return err
	}
	// The writers outlive the watchers, each of which waits for one more event.
	var watchers, writers sync.WaitGroup
	var finished atomic.Bool
	end := time.Now().Add(limit)
	for range workers {
		writers.Go(func() {
			for ctx.Err() == nil && !finished.Load() {
				if _, err := client.Put(ctx, key, "next"); err != nil {
					fail(err)
				}
			}
		})
		watchers.Go(func() {
			watcher := clientv3.NewWatcher(client)
			defer watcher.Close()
			watcher.Watch(ctx, "other") // keeps the stream open between the watches
			for ctx.Err() == nil && time.Now().Before(end) && lacking.Load() < enough {
				if err := watchOnce(ctx, watcher); err != nil {
					fail(err)
				}
			}
		})
	}
	watchers.Wait()
	finished.Store(true)
	writers.Wait()
	return context.Cause(ctx)
}

// configure returns the configuration of a single member on free ports.
func configure(folder string) *embed.Config {
	config := embed.NewConfig()
	anyPort := []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	config.ListenClientUrls, config.AdvertiseClientUrls = anyPort, anyPort
	config.ListenPeerUrls, config.AdvertisePeerUrls = anyPort, anyPort
	config.InitialCluster = config.InitialClusterFromName(config.Name)
	config.Dir, config.LogLevel, config.EnableGRPCGateway = folder, "fatal", false
	config.UnsafeNoFsync = true // for more writes per second
	return config
}

// watchOnce opens a watch, and checks its first event.
func watchOnce(ctx context.Context, watcher clientv3.Watcher) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	response := <-watcher.Watch(ctx, key, clientv3.WithPrevKV())
	if len(response.Events) == 0 {
		return errors.Join(errors.New("a watch ended without an event"), response.Err())
	}
	number := watches.Add(1)
	if event := response.Events[0]; event.PrevKv == nil {
		lacking.Add(1)
		fmt.Printf("watch %d: version %d of the key has no PrevKv\n", number, event.Kv.Version)
	}
	return nil
}
