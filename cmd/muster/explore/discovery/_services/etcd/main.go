// Command etcd is a provider or a consumer of the service "shop", on etcd's own naming packages.
//
//	etcd ENDPOINTS provide IP
//	etcd ENDPOINTS consume
package main

import (
	"context"
	"errors"
	"log"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	etcdresolver "go.etcd.io/etcd/client/v3/naming/resolver"
	"google.golang.org/grpc/resolver"
)

func main() {
	// A consumer only listens. Without pings it would keep a dead connection for two hours after etcd has lost power,
	// and its list would be stale without any compaction.
	client, err := clientv3.New(clientv3.Config{
		Endpoints:         strings.Split(os.Args[1], ","),
		DialKeepAliveTime: 30 * time.Second, DialKeepAliveTimeout: 10 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	if os.Args[2] == "consume" {
		consume(client)
	}
	for ; ; time.Sleep(time.Second) {
		log.Println("not registered:", provide(client, os.Args[3]+":80"))
	}
}

// provide registers an address, and returns when its lease is lost.
func provide(client *clientv3.Client, address string) error {
	manager, err := endpoints.NewManager(client, "shop")
	if err != nil {
		return err
	}
	ctx := context.Background()
	lease, err := client.Grant(ctx, 15)
	if err != nil {
		return err
	}
	err = manager.AddEndpoint(ctx, "shop/"+address, endpoints.Endpoint{Addr: address}, clientv3.WithLease(lease.ID))
	if err != nil {
		return err
	}
	renewals, err := client.KeepAlive(ctx, lease.ID)
	if err != nil {
		return err
	}
	for range renewals {
	}
	return errors.New("the lease was not renewed")
}

// consume uses the resolver as a gRPC connection to etcd:///shop does. It never returns.
func consume(client *clientv3.Client) {
	builder, err := etcdresolver.NewBuilder(client)
	if err != nil {
		log.Fatal(err)
	}
	target := resolver.Target{URL: url.URL{Scheme: "etcd", Path: "/shop"}}
	for ; ; time.Sleep(time.Second) {
		built, err := builder.Build(target, connection{}, resolver.BuildOptions{})
		if err != nil {
			log.Println(err)
			continue
		}
		for range time.Tick(10 * time.Second) {
			built.ResolveNow(resolver.ResolveNowOptions{}) // as gRPC does when it loses a provider
		}
	}
}

// connection logs the addresses that gRPC would get.
type connection struct{ resolver.ClientConn }

func (connection) UpdateState(state resolver.State) error {
	var addresses []string
	for _, endpoint := range state.Endpoints {
		addresses = append(addresses, endpoint.Addresses[0].Addr)
	}
	slices.Sort(addresses)
	log.Println("providers:", addresses)
	return nil
}
