package entries

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"muster/registries"
)

func readConsul(ctx context.Context, dial registries.Dial, address, service string) (entries []string, _ error) {
	ask := func(path string, into any) error {
		return registries.AskJSON(ctx, dial, http.MethodGet, "http://"+address+"/v1/"+path, "", into)
	}
	if service == "" {
		var tags map[string][]string
		err := ask("catalog/services", &tags)
		return slices.Sorted(maps.Keys(tags)), err
	}
	var passing []struct {
		Node, Service struct {
			Address string
			Port    int
		}
	}
	err := ask("health/service/"+url.PathEscape(service)+"?passing", &passing)
	for _, entry := range passing {
		host := cmp.Or(entry.Service.Address, entry.Node.Address) // as Consul's own clients do
		entries = append(entries, fmt.Sprintf("%s:%d", host, entry.Service.Port))
	}
	return entries, err
}
