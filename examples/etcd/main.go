// Command etcd is a service that registers in etcd, or one that keeps a list of such services and serves it at
// /providers. It shows what etcd's client leaves to its caller: a lost lease and a failed watch are not restored.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	prefix       = "/services/shop/"
	leaseSeconds = 15
)

func main() {
	endpoints := flag.String("etcd", "127.0.0.1:2379", "etcd's addresses, separated by commas")
	address := flag.String("register", "", "register this address; without it, follow the list")
	listen := flag.String("listen", "127.0.0.1:8080", "serve HTTP at this address")
	flag.Parse()
	client, err := clientv3.New(clientv3.Config{
		Endpoints: strings.Split(*endpoints, ","),
		// Without pings, an idle watch never notices that its server has lost power.
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 5 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	var providers atomic.Value
	providers.Store([]string{})
	go func() {
		for ; ; time.Sleep(time.Second) {
			if *address != "" {
				log.Println("not registered:", register(client, *address))
			} else {
				log.Println("the list may be stale:", follow(client, &providers))
			}
		}
	}()
	http.HandleFunc("/providers", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, providers.Load()) })
	log.Fatal(http.ListenAndServe(*listen, nil))
}

// register registers an address, and renews its lease until that fails.
func register(client *clientv3.Client, address string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	lease, err := client.Grant(ctx, leaseSeconds)
	if err != nil {
		return err
	}
	if _, err := client.Put(ctx, prefix+address, address, clientv3.WithLease(lease.ID)); err != nil {
		return err
	}
	renewals, err := client.KeepAlive(context.Background(), lease.ID)
	if err != nil {
		return err
	}
	for range renewals {
	}
	return errors.New("the lease was not renewed")
}

// follow reads the list, and applies its changes until the watch fails, as it does after a compaction.
func follow(client *clientv3.Client, providers *atomic.Value) error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(context.Background()))
	defer cancel()
	read, err := client.Get(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	list := map[string]string{}
	for _, kv := range read.Kvs {
		list[string(kv.Key)] = string(kv.Value)
	}
	providers.Store(slices.Sorted(maps.Values(list)))
	for changes := range client.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(read.Header.Revision+1)) {
		if err := changes.Err(); err != nil {
			return err
		}
		for _, event := range changes.Events {
			if event.Type == clientv3.EventTypeDelete {
				delete(list, string(event.Kv.Key))
			} else {
				list[string(event.Kv.Key)] = string(event.Kv.Value)
			}
		}
		providers.Store(slices.Sorted(maps.Values(list)))
	}
	return errors.New("the watch has ended")
}
