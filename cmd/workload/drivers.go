//go:build !wasip1

package main

import (
	"fmt"

	"muster/registries"
	"muster/registries/consul/consulclient"
	"muster/registries/etcd/etcdclient"
	"muster/registries/eureka/eurekaclient"
	"muster/registries/known"
	"muster/registries/zookeeper/zookeeperclient"
)

// drivers are the registries whose clients speak something of their own.
var drivers = []registries.Connector{
	etcdclient.Registry{}, zookeeperclient.Registry{}, consulclient.Registry{}, eurekaclient.Registry{},
}

// driverOf finds the driver by which clients speak to a registry.
func driverOf(name string) (registries.Connector, error) {
	registry, _, err := known.Find(name)
	if err != nil {
		return nil, err
	}
	for _, driver := range drivers {
		if driver.Facts().Name == registry.Facts().Name {
			return driver, nil
		}
	}
	return nil, fmt.Errorf("%s speaks Nacos's protocol: leave it out", name)
}
