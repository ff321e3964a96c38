package main

import (
	"fmt"

	"muster/registries"
)

// driverOf knows none: on simulated machines clients speak Nacos's protocols.
func driverOf(name string) (registries.Connector, error) {
	return nil, fmt.Errorf("clients on simulated machines have no driver for %q", name)
}
