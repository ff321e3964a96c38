// Command etcd is a service that registers in etcd and serves /price, or one that keeps a list of such services, shows
// it at /providers, and calls one for each /order. It shows what etcd's client leaves to its caller: a lost lease and a
// failed watch are not restored, and nothing deregisters a service that stops.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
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
	drain := flag.Duration("drain", 0, "on SIGTERM, deregister and serve for this long; without it, exit at once")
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
	running := context.Background()
	if *drain > 0 {
		running, _ = signal.NotifyContext(running, syscall.SIGTERM)
		context.AfterFunc(running, func() { leave(client, *address, *drain) })
	}
	go func() {
		for ; running.Err() == nil; time.Sleep(time.Second) {
			if *address != "" {
				log.Println("not registered:", register(running, client, *address))
			} else {
				log.Println("the list may be stale:", follow(client, &providers))
			}
		}
	}()
	http.HandleFunc("/providers", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, providers.Load()) })
	http.HandleFunc("/price", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "12.50") })
	http.HandleFunc("/order", func(w http.ResponseWriter, _ *http.Request) {
		if err := order(w, providers.Load().([]string)); err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
		}
	})
	log.Fatal(http.ListenAndServe(*listen, nil))
}

// order asks one of the providers for its price.
func order(w io.Writer, providers []string) error {
	if len(providers) == 0 {
		return errors.New("there is no provider")
	}
	client := http.Client{Timeout: time.Second}
	response, err := client.Get("http://" + providers[rand.IntN(len(providers))] + "/price")
	if err != nil {
		return err
	}
	defer response.Body.Close()
	_, err = io.Copy(w, response.Body)
	return err
}

// leave deregisters an address, and exits when the consumers have had the time to notice that.
func leave(client *clientv3.Client, address string, drain time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if _, err := client.Delete(ctx, prefix+address); err != nil {
		log.Println("not deregistered:", err)
	}
	time.Sleep(drain)
	os.Exit(0)
}

// register registers an address, and renews its lease until that fails or running ends.
func register(running context.Context, client *clientv3.Client, address string) error {
	ctx, cancel := context.WithTimeout(running, 5*time.Second)
	defer cancel()
	lease, err := client.Grant(ctx, leaseSeconds)
	if err != nil {
		return err
	}
	if _, err := client.Put(ctx, prefix+address, address, clientv3.WithLease(lease.ID)); err != nil {
		return err
	}
	renewals, err := client.KeepAlive(running, lease.ID)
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
	publish := func() {
		if len(list) > 0 { // all leases may end while the providers still run, so the last list is better than none
			providers.Store(slices.Sorted(maps.Values(list)))
		}
	}
	publish()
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
		publish()
	}
	return errors.New("the watch has ended")
}
