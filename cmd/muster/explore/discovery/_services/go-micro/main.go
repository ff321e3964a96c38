// Command go-micro is a provider or a consumer of the service "shop", on go-micro's registry for etcd.
//
//	go-micro ENDPOINTS provide IP
//	go-micro ENDPOINTS consume
package main

import (
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"go-micro.dev/v5/registry"
	"go-micro.dev/v5/registry/etcd"
)

func main() {
	r := etcd.NewEtcdRegistry(registry.Addrs(strings.Split(os.Args[1], ",")...))
	if os.Args[2] == "provide" {
		provide(r, os.Args[3])
	} else {
		consume(r)
	}
}

// provide registers with the interval and the time to live that a go-micro server has by default.
func provide(r registry.Registry, ip string) {
	service := &registry.Service{Name: "shop", Nodes: []*registry.Node{{Id: "shop-" + ip, Address: ip + ":80"}}}
	for ; ; time.Sleep(30 * time.Second) {
		if err := r.Register(service, registry.RegisterTTL(90*time.Second)); err != nil {
			log.Println(err)
		}
	}
}

// consume asks the registry every five seconds.
func consume(r registry.Registry) {
	var known []string
	for range time.Tick(5 * time.Second) {
		versions, err := r.GetService("shop")
		if err != nil {
			continue // it also fails if there is no provider
		}
		var addresses []string
		for _, node := range versions[0].Nodes {
			addresses = append(addresses, node.Address)
		}
		if !slices.Equal(addresses, known) {
			known = addresses
			log.Println("providers:", known)
		}
	}
}
