package apimodel

import (
	"slices"

	"muster/model/api"
)

// part is a part of the API, or a set of them.
type part byte

const (
	version1 part = 1 << iota
	version2
	admin3
	client3
	overGRPC
	// adminParts have the routes for operators. Only version 3 keeps those of clients apart.
	adminParts = version1 | version2 | admin3
)

var prefixes = map[string]part{
	"/nacos/v1/ns": version1, "/nacos/v2/ns": version2, "/nacos/v3/admin/ns": admin3, "/nacos/v3/client/ns": client3,
}

// route is a request that the model describes.
type route struct {
	// name is a method and a path below the prefix of its parts, or the type of a gRPC request.
	name  string
	parts part
	// parameters are all that the model describes. A request must have those that are not optional.
	parameters api.Parameters
	// One of these returns the answer. ofService also applies the request.
	ofService func(*service, request) answer
	ofCluster func(*Model, request) answer
	kind      kind
}

// kind marks the routes that some rules single out.
type kind byte

const (
	// publishing routes register or deregister instances.
	publishing kind = iota + 1
	renewing
	settingHealth
	// listing routes answer for an unknown service as for an empty one.
	listing
)

func (r route) as(k kind) route {
	r.kind = k
	return r
}

func (r request) publishes() bool { return r.route != nil && r.route.kind == publishing }

const (
	address  = "serviceName! ip! port! clusterName?"
	state    = " ephemeral? weight? enabled? healthy? metadata?"
	settings = "serviceName! protectThreshold? metadata?"
	single   = "serviceName! instance!"
	// scope holds the parameters that every route allows.
	scope = " namespaceId? groupName?"
)

func on(name string, parts part, parameters string, do func(*service, request) answer) route {
	return route{name: name, parts: parts, parameters: api.ParseParameters(parameters + scope), ofService: do}
}

func across(name string, parts part, parameters string, do func(*Model, request) answer) route {
	return route{name: name, parts: parts, parameters: api.ParseParameters(parameters + scope), ofCluster: do}
}

var routes = []route{
	on("POST /instance", adminParts|client3, address+state, (*service).register).as(publishing),
	on("DELETE /instance", adminParts|client3, address+" ephemeral?", (*service).deregister).as(publishing),
	on("PUT /instance", adminParts, address+state, (*service).update),
	on("PATCH /instance", version1, address+" weight? enabled? metadata?", (*service).patch),
	on("PATCH /instance", version2, "serviceName@ ip! port! cluster? weight! enabled! metadata!", (*service).patch),
	on("PUT /instance/partial", admin3, address+" weight? enabled? metadata?", (*service).patch),
	on("PUT /instance/beat", version1|version2, "serviceName@ ip! port! clusterName? beat?",
		(*service).heartbeat).as(renewing),
	on("PUT /instance/beat", version1, "serviceName@ clusterName? beat!", (*service).heartbeat).as(renewing),
	on("PUT /instance/metadata/batch", adminParts, "serviceName! metadata! instances?", (*service).editMetadata),
	on("DELETE /instance/metadata/batch", adminParts, "serviceName! metadata! instances?", (*service).editMetadata),
	on("PUT /health", version1|version2, address+" healthy!", (*service).setHealth).as(settingHealth),
	on("PUT /health/instance", adminParts, address+" healthy!", (*service).setHealth).as(settingHealth),
	on("POST /service", version1, settings, (*service).createService),
	on("POST /service", version2|admin3, settings+" ephemeral?", (*service).createService),
	on("PUT /service", version1, "serviceName! protectThreshold! metadata?", (*service).updateService),
	on("PUT /service", version2|admin3, settings, (*service).updateService),
	on("DELETE /service", adminParts, "serviceName!", (*service).deleteService),
	on("PUT /cluster", version1|admin3,
		"serviceName! clusterName! checkPort! useInstancePort4Check! healthChecker! metadata?",
		(*service).updateCluster),

	on("GET /instance", adminParts, address, (*service).describeInstance),
	on("GET /instance/list", version1, "serviceName! clusters? healthyOnly?", (*service).list).as(listing),
	on("GET /instance/list", version2, "serviceName! clusterName? healthyOnly?", (*service).list).as(listing),
	on("GET /instance/list", client3, "serviceName! clusterName?", (*service).list).as(listing),
	on("GET /instance/list", admin3, "serviceName! clusterName?", (*service).listCluster),
	on("GET /catalog/instances", version1, "serviceName@ clusterName! pageNo! pageSize!", (*service).listCluster),
	on("GET /service", adminParts, "serviceName!", (*service).describe),
	on("GET /catalog/service", version1, "serviceName!", (*service).describeInCatalog),
	across("GET /service/list", version1, "pageNo! pageSize!", (*Model).listServices),
	across("GET /service/list", version2, "pageNo? pageSize?", (*Model).listServices),

	on("InstanceRequest registerInstance", overGRPC, single, (*service).register).as(publishing),
	on("InstanceRequest deregisterInstance", overGRPC, single, (*service).deregister).as(publishing),
	on("PersistentInstanceRequest registerInstance", overGRPC, single, (*service).register).as(publishing),
	on("PersistentInstanceRequest deregisterInstance", overGRPC, single, (*service).deregister).as(publishing),
	on("BatchInstanceRequest batchRegisterInstance", overGRPC, "serviceName! instances!",
		(*service).register).as(publishing),
	on("ServiceQueryRequest", overGRPC, "serviceName! cluster? healthyOnly?", (*service).list).as(listing),
	on("SubscribeServiceRequest", overGRPC, "serviceName! subscribe! clusters?", (*service).list).as(listing),
	across("ServiceListRequest", overGRPC, "pageNo! pageSize!", (*Model).listServices),
	across("ConnectionSetupRequest", overGRPC, "", func(*Model, request) answer { return success }),
}

// find returns the route that a request's parameters fit, or nil.
func (r request) find(name string) *route {
	missing := func(p api.Parameter) bool { return p.Mark != api.Optional && !r.has(p.Name) }
	for i, route := range routes {
		if route.name != name || route.parts&r.api == 0 {
			continue
		}
		fits := !slices.ContainsFunc(route.parameters, missing)
		for given := range r.parameters {
			fits = fits && route.parameters.Has(given, api.Optional, api.Required, api.Grouped)
		}
		if fits {
			return &routes[i]
		}
	}
	return nil
}
