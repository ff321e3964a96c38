package requests

import (
	"slices"
	"strings"

	"muster/model/api"
)

// action is a request to a route, a gRPC request, or closing. The zero action does nothing.
type action struct {
	api.Route
	// rpc is the type of a gRPC request, or closing.
	rpc string
}

// closing stands for closing a gRPC connection.
const closing = "close"

// repertoire holds actions, weighted by repetition.
type repertoire struct{ reads, writes []action }

func (r *repertoire) add(a action) {
	if a.reads() {
		r.reads = append(r.reads, a)
	} else {
		r.writes = append(r.writes, a)
	}
}

func (a action) overHTTP() bool { return a.Path != "" }
func (a action) isZero() bool   { return a.Path == "" && a.rpc == "" }

// under reports whether the path contains one of these parts, and at whether it ends with one.
func (a action) under(parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(a.Path, part) })
}

func (a action) at(ends ...string) bool {
	return slices.ContainsFunc(ends, func(end string) bool { return strings.HasSuffix(a.Path, end) })
}

// reads reports whether an action has no effect that later requests must wait for.
func (a action) reads() bool {
	gets := a.Method == "GET" && !a.subscribes() && !a.under("/reload")
	return gets || a.Method == "OPTIONS" || strings.HasPrefix(a.rpc, "Service") || a.rpc == "HealthCheckRequest"
}

func (a action) subscribes() bool {
	return a.rpc == "SubscribeServiceRequest" || a.Parameters.Has("udpPort", api.Fixed)
}

func (a action) registers() bool {
	posts := a.Method == "POST" && a.topic() == "instance" && !a.beats()
	return posts || strings.HasSuffix(a.rpc, "InstanceRequest")
}

func (a action) beats() bool      { return a.at("/beat") || a.Parameters.Has("heartBeat", api.Fixed) }
func (a action) setsHealth() bool { return a.Method == "PUT" && a.under("/ns/health") }

// topic returns what an action changes or shows.
func (a action) topic() string {
	switch {
	case a.under("/ns/instance", "/catalog/instances", "/prometheus", "/srvIPXT"):
		return "instance"
	case !a.overHTTP(), a.under("/ns/client", "/subscribers"):
		return "connection"
	case a.under("/ns/service", "/catalog/", "/ns/cluster"), a.setsHealth():
		return "service"
	case a.under("/namespace"):
		return "namespace"
	}
	return "node"
}

// showsInstance reports whether a read shows most fields of an instance, even of a disabled one.
func (a action) showsInstance() bool { return a.at("/catalog/instances", "/admin/ns/instance/list") }

// shownBy reports whether a read is among those that best show the effect of a write.
func (a action) shownBy(read action) bool {
	switch {
	case a.topic() == "service" && !a.setsHealth():
		return read.at("/ns/service", "/catalog/service")
	case a.topic() == "namespace":
		return read.at("/namespace", "/namespaces") && read.Parameters.Has("namespaceId", api.Required)
	}
	return read.showsInstance()
}

// sends returns a test for a method and the end of a path.
func sends(method string, ends ...string) func(action) bool {
	return func(a action) bool { return a.Method == method && a.at(ends...) }
}

// preparations are writes without which others rarely have a visible effect.
var preparations = []struct {
	// before matches the favourites that need the route, with these parameters, in this percentage of episodes.
	before, route func(action) bool
	parameters    map[string]string
	percent       int
}{
	{ // only then can health be set
		action.setsHealth, sends("PUT", "/ns/cluster"), map[string]string{"healthChecker": `{"type":"NONE"}`}, 80,
	},
	{
		func(a action) bool { return a.Method != "POST" && a.topic() == "namespace" },
		sends("POST", "/namespace", "/namespaces"), nil, 80,
	},
	{ // an operator's settings, which later writes must keep or replace
		func(a action) bool { return a.under("/ns/instance") || a.registers() }, sends("PUT", "/ns/instance"), nil, 35,
	},
	{func(action) bool { return true }, sends("PUT", "/ns/service"), map[string]string{"protectThreshold": "0.5"}, 20},
}
