package dependency

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"

	"muster/registries"
	"muster/registries/consul"
)

// Consul returns Consul's servers. A service's entries are the addresses of its instances whose checks all pass.
func Consul() Registry {
	r := released(consul.Registry{})
	r.Entries = consulEntries
	return r
}

func consulEntries(ctx context.Context, dial registries.Dial, ip, service string) (entries []string, _ error) {
	var passing []struct {
		Node, Service struct {
			Address string
			Port    int
		}
	}
	address := fmt.Sprintf("http://%s:%d/v1/health/service/%s?passing",
		ip, consul.Registry{}.Facts().Ports[0], url.PathEscape(service))
	err := registries.AskJSON(ctx, dial, http.MethodGet, address, "", &passing)
	for _, entry := range passing {
		host := cmp.Or(entry.Service.Address, entry.Node.Address) // as Consul's own clients do
		entries = append(entries, fmt.Sprintf("%s:%d", host, entry.Service.Port))
	}
	return entries, err
}
