// Command kitex is a provider or a consumer of the service "shop", on Kitex's registry for etcd.
//
//	kitex ENDPOINTS provide IP
//	kitex ENDPOINTS consume
package main

import (
	"context"
	"log"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/cloudwego/kitex/pkg/registry"
	etcd "github.com/kitex-contrib/registry-etcd"
)

func main() {
	endpoints := strings.Split(os.Args[1], ",")
	if os.Args[2] == "provide" {
		provide(endpoints, os.Args[3])
	} else {
		consume(endpoints)
	}
}

// provide registers once, as a Kitex server does at its start. That server would exit at an error, and be restarted.
func provide(endpoints []string, ip string) {
	r, err := etcd.NewEtcdRegistry(endpoints)
	if err != nil {
		log.Fatal(err)
	}
	info := &registry.Info{ServiceName: "shop", Addr: &net.TCPAddr{IP: net.ParseIP(ip), Port: 80}}
	for err := r.Register(info); err != nil; err = r.Register(info) {
		log.Println(err)
		time.Sleep(time.Second)
	}
	for range time.Tick(time.Hour) {
	}
}

// consume resolves every five seconds, as a Kitex client does.
func consume(endpoints []string) {
	resolver, err := etcd.NewEtcdResolver(endpoints)
	if err != nil {
		log.Fatal(err)
	}
	var known []string
	for range time.Tick(5 * time.Second) {
		result, err := resolver.Resolve(context.Background(), "shop")
		if err != nil {
			continue // it also fails if there is no provider
		}
		var addresses []string
		for _, instance := range result.Instances {
			addresses = append(addresses, instance.Address().String())
		}
		if !slices.Equal(addresses, known) {
			known = addresses
			log.Println("providers:", known)
		}
	}
}
