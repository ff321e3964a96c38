package target

import (
	"context"
	"path"
	"strings"
)

// oldFamily is a set of routes of versions 1 and 2 that Nacos 3 keeps or drops together.
type oldFamily struct {
	name string
	// probe is a path that exists if the family does.
	probe string
}

// The families. Apart from the metrics, they follow the annotation Compatibility in Nacos 3.0.
var (
	oldMetrics = oldFamily{"the metrics of HTTP v1", v1Metrics}
	oldClient  = oldFamily{"the client routes of HTTP v1", v1List}
	oldAdmin   = oldFamily{"the admin routes of HTTP v1", v1Self}
	oldConsole = oldFamily{"the console routes of HTTP v1 and v2", "/nacos/v1/console/namespaces"}
	oldV2      = oldFamily{"HTTP v2", "/nacos/v2/core/cluster/node/self"}
)

// familyOf returns the family of a request, or the zero value if every release has its route.
func familyOf(method, target string) oldFamily {
	target, _, _ = strings.Cut(target, "?")
	route := strings.TrimPrefix(path.Clean(target), "/nacos")
	switch method + " " + route {
	case "POST /v1/auth/users/login":
		return oldFamily{}
	case "GET /v1/ns/operator/metrics":
		return oldMetrics
	case "POST /v1/ns/instance", "DELETE /v1/ns/instance", "GET /v1/ns/instance/list", "PUT /v1/ns/instance/beat",
		"GET /v1/ns/service/list", "POST /v1/auth/login":
		return oldClient
	}
	switch below := func(prefix string) bool { return strings.HasPrefix(route+"/", prefix) }; {
	case below("/v1/console/"), below("/v2/console/"), below("/v1/auth/"):
		return oldConsole
	case below("/v1/"):
		return oldAdmin
	case below("/v2/"):
		return oldV2
	}
	return oldFamily{}
}

// Removed returns a function that names the part of the old HTTP API which a request needs and the cluster has
// dropped, or else returns "". A route that only some nodes lack is a difference from Nacos, and so is one that is
// missing from a cluster with parts of version 1 but without version 3.
func (c NacosAPI) Removed(ctx context.Context) func(method, path string) string {
	removed := map[oldFamily]string{}
	hasV3 := c.get(ctx, v3List).all(func(a answer) bool { return a.ok() || a.denied() })
	if hasV3 || c.get(ctx, v1List).all(answer.absent) && c.get(ctx, v1Self).all(answer.absent) {
		for _, family := range []oldFamily{oldMetrics, oldClient, oldAdmin, oldConsole, oldV2} {
			if c.get(ctx, family.probe).all(answer.absent) {
				removed[family] = family.name
			}
		}
	}
	return func(method, path string) string { return removed[familyOf(method, path)] }
}
