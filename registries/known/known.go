// Package known lists the registries that muster knows.
package known

import (
	"fmt"
	"strings"

	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/eureka"
	"muster/registries/nacos"
	"muster/registries/nats"
	"muster/registries/rnacos"
	"muster/registries/zookeeper"
)

// All returns the registries, in the order in which they are listed.
func All() []registries.Registry {
	return []registries.Registry{
		etcd.Registry{}, zookeeper.Registry{}, consul.Registry{}, eureka.Registry{},
		eureka.Registry{Preserving: true}, nacos.Registry{}, rnacos.Registry{}, nats.Registry{},
	}
}

// Find returns the registry and the version named by "NAME" or "NAME@VERSION". A version may be abbreviated: etcd@3.6.
func Find(text string) (registries.Registry, string, error) {
	name, wanted, versioned := strings.Cut(strings.ToLower(text), "@")
	var names []string
	for _, registry := range All() {
		facts := registry.Facts()
		if names = append(names, facts.Name); facts.Name != name {
			continue
		}
		for _, version := range facts.Versions {
			if !versioned || version == wanted || strings.HasPrefix(version, wanted+".") {
				return registry, version, nil
			}
		}
		return nil, "", fmt.Errorf("unknown %s version %q; choose one of %s",
			name, wanted, strings.Join(facts.Versions, ", "))
	}
	return nil, "", fmt.Errorf("unknown registry %q; choose one of %s", name, strings.Join(names, ", "))
}
