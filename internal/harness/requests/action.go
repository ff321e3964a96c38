package requests

import (
	"regexp"
	"strings"
)

// closing is the action that closes a gRPC connection.
const closing = "close"

// repertoire holds actions, weighted by repetition. An action is a route, the type of a gRPC request, or closing.
type repertoire struct{ reads, writes []string }

func (r *repertoire) add(action string) {
	if reads(action) {
		r.reads = append(r.reads, action)
	} else {
		r.writes = append(r.writes, action)
	}
}

// reads reports whether an action has no effect that later requests must wait for.
func reads(action string) bool {
	return strings.HasPrefix(action, "GET ") && !subscribes(action) && !strings.Contains(action, "/reload") ||
		strings.HasPrefix(action, "OPTIONS ") || strings.HasPrefix(action, "Service") || action == "HealthCheckRequest"
}

func subscribes(action string) bool {
	return action == "SubscribeServiceRequest" || strings.Contains(action, " udpPort=")
}

func registers(action string) bool {
	return strings.HasSuffix(action, "InstanceRequest") ||
		strings.HasPrefix(action, "POST ") && topic(action) == "instance" && !beats(action)
}

func beats(action string) bool {
	return strings.Contains(action, "/beat ") || strings.Contains(action, " heartBeat=")
}

func overHTTP(action string) bool { return strings.Contains(action, " ") }

// topic returns what an action changes or shows.
func topic(action string) string {
	path := nameOf(action)
	switch {
	case !overHTTP(action):
		return "connection"
	case strings.Contains(path, "/ns/instance"), strings.Contains(path, "/catalog/instances"),
		strings.Contains(path, "/prometheus"), strings.Contains(path, "/srvIPXT"):
		return "instance"
	case strings.Contains(path, "/ns/client"), strings.Contains(path, "/subscribers"):
		return "connection"
	case strings.Contains(path, "/ns/service"), strings.Contains(path, "/catalog/"),
		strings.Contains(path, "/ns/cluster"), strings.HasPrefix(path, "PUT") && strings.Contains(path, "/ns/health"):
		return "service"
	case strings.Contains(path, "/namespace"):
		return "namespace"
	}
	return "node"
}

// The reads that show most fields of an instance, even of a disabled one; of a service; and of a namespace.
var (
	showsInstance  = regexp.MustCompile(`/catalog/instances |/admin/ns/instance/list `)
	showsService   = regexp.MustCompile(`/(ns|catalog)/service `)
	showsNamespace = regexp.MustCompile(`/namespaces? (show= )?namespaceId`)
)

// witness returns what matches the reads that best show the effect of a write.
func witness(write string) *regexp.Regexp {
	switch {
	case topic(write) == "service" && !strings.Contains(write, "/ns/health"):
		return showsService
	case topic(write) == "namespace":
		return showsNamespace
	}
	return showsInstance
}

// preparations are writes without which others rarely have a visible effect.
var preparations = []struct {
	// before matches the favourites that need the route, with these parameters, in this percentage of episodes.
	before, route *regexp.Regexp
	parameters    map[string]string
	percent       int
}{
	{ // only then can health be set
		regexp.MustCompile(`^PUT \S+/ns/health`), regexp.MustCompile(`^PUT \S+/ns/cluster `),
		map[string]string{"healthChecker": `{"type":"NONE"}`}, 80,
	},
	{
		regexp.MustCompile(`^(PUT|DELETE) \S+/namespace`), regexp.MustCompile(`^POST \S+/namespace`), nil, 80,
	},
	{ // an operator's settings, which later writes must keep or replace
		regexp.MustCompile(`^\S+ \S+/ns/instance|InstanceRequest`), regexp.MustCompile(`^PUT \S+/ns/instance `),
		nil, 35,
	},
	{
		regexp.MustCompile(``), regexp.MustCompile(`^PUT \S+/ns/service `),
		map[string]string{"protectThreshold": "0.5"}, 20,
	},
}
