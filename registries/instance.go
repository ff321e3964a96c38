package registries

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"

	"muster/model"
)

// InstanceAt returns an instance at an address "ip:port".
func InstanceAt(address string, instance model.Instance) (model.Instance, error) {
	host, port, err := net.SplitHostPort(address)
	if err == nil {
		instance.IP = host
		instance.Port, err = strconv.Atoi(port)
	}
	if err != nil {
		return instance, fmt.Errorf("address %q must be ip:port: %w", address, err)
	}
	return instance, nil
}

// Sorted returns the instances of a map, ordered by address.
func Sorted[K comparable](instances map[K]model.Instance) []model.Instance {
	return slices.SortedFunc(maps.Values(instances), func(a, b model.Instance) int {
		return cmp.Compare(a.Address(), b.Address())
	})
}
