package httpapi

import (
	"maps"
	"net/http"
)

type handler = func(*request) (answer, *failure)

// route is one verb of one path.
type route struct {
	handle handler
	// mapped is an optional condition of the request mapping. It runs before authentication.
	mapped func(*request) *failure
	// routed forwards requests to the responsible node (Nacos: @CanDistro). Version 2 does so after parsing, and only
	// for ephemeral instances.
	routed bool
	// repeatable marks the routed requests of version 1 that may be served twice, unless they are persistent.
	repeatable bool
	// direct, if not nil, selects the requests of version 1 that are not forwarded, because they need only Raft.
	direct func(*request) bool
	// check is the parameter check, nil for none.
	check func(*request) *failure
	// result selects the envelope of version 2 (Nacos: @NacosApi).
	result bool
	// caused selects the error format of Nacos 1.x.
	caused bool
	// open needs no credentials.
	open bool
	// writes makes a GET need a write permission. resets does so for reset=true, even on an open route.
	writes, resets bool
}

// methods holds a path's routes by HTTP method.
type methods = map[string]route

// routeTable is keyed by the path below /nacos.
type routeTable = map[string]methods

const get, post, put, del, patch = http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodPatch

// Constructors for version 1: an ordinary route, one that needs no credentials, and one that is forwarded to its owner.
func secured(handle handler) route { return route{handle: handle} }
func open(handle handler) route    { return route{handle: handle, open: true} }
func routed(handle handler) route  { return route{handle: handle, routed: true} }

// repeatable is like routed, for the registrations, heartbeats and deregistrations of version 1.
func repeatable(handle handler) route { return route{handle: handle, routed: true, repeatable: true} }

// Constructors for routes with the envelope of versions 2 and 3. owned is the forwarded variant of naming.
func core(handle handler) route    { return route{handle: handle, result: true} }
func naming(handle handler) route  { return core(handle).checked((*request).checkNaming) }
func console(handle handler) route { return core(handle).checked((*request).checkConsole) }
func owned(handle handler) route {
	return route{handle: handle, check: (*request).checkNaming, result: true, routed: true}
}

// checked returns the route with another parameter check.
func (r route) checked(check func(*request) *failure) route {
	r.check = check
	return r
}

// public returns the route without the need for credentials.
func (r route) public() route {
	r.open = true
	return r
}

// constant returns a handler that always gives the same answer.
func constant(result answer) handler { return func(*request) (answer, *failure) { return result, nil } }

// merge joins tables. Of two routes for one path and method, the later wins.
func merge(tables ...routeTable) routeTable {
	all := routeTable{}
	for _, table := range tables {
		for path, routes := range table {
			if all[path] == nil {
				all[path] = methods{}
			}
			maps.Copy(all[path], routes)
		}
	}
	return all
}

// table returns the routes of the server's profile.
func (s *Server) table() routeTable {
	if s.nacos1() {
		return merge(s.tableNacos1(), s.tableAccounts(), s.tableDiscovery())
	}
	table := merge(s.tableV1(), s.tableV2(), s.tableConnections(), s.tableClientV3(), s.tableAdminV3(), s.tableCoreV3(),
		s.tableAccounts(), s.tableDiscovery())
	if s.options.Metrics {
		maps.Copy(table, s.tableMetrics())
	}
	return table
}

// commonV1 returns the routes of version 1 that both profiles share.
func (s *Server) commonV1() routeTable {
	const ns, cluster = "/v1/ns/", "/v1/core/cluster/"
	table := routeTable{
		ns + "instance": {
			post: repeatable(s.withInstance(s.publish)).unless(s.namesPersistent),
			put:  routed(s.withInstance(s.update)).unless(s.directUpdate),
			del:  repeatable(s.withInstance(s.deregister)).unless(s.namesPersistent),
			get:  secured(s.get),
		},
		ns + "service": {
			post: secured(s.createService), put: secured(s.updateService),
			del: secured(s.deleteService), get: secured(s.serviceDetail),
		},
		ns + "instance/list":     {get: secured(s.list).checked((*request).checkList)},
		ns + "instance/statuses": {get: secured(s.statuses)},
		ns + "service/list":      {get: secured(s.serviceList)},
		subscribersPath:          {get: secured(s.serviceSubscribers)},
		ns + "health":            {put: routed(s.afterEarlierWrites(s.setHealth)).unless(s.directHealth)},
		ns + "health/instance":   {put: routed(s.afterEarlierWrites(s.setHealth)).unless(s.directHealth)},
		ns + "catalog/instances": {get: secured(s.catalogInstances)},
		ns + "catalog/service":   {get: secured(s.catalogService)},
		ns + "catalog/services":  {get: secured(s.catalogServices)},

		cluster + "self":               {get: secured(inRest(s.nodeSelf))},
		cluster + "nodes":              {get: secured(inRest(s.clusterNodes))},
		cluster + "health":             {get: secured(constant(result(statusUp)))},
		cluster + "simple/nodes":       {get: secured(inRest(s.simpleNodes))},
		"/v1/core/ops/raft":            {post: secured(s.raftCommand("CoreOpsController"))},
		"/v1/core/ops/log":             {put: secured(s.setLog)},
		"/v1/console/health/liveness":  {get: open(constant("OK"))},
		"/v1/console/health/readiness": {get: open(constant("OK"))},
		"/v1/console/server/state":     {get: open(s.serverState)},
	}
	for _, operator := range []string{ns + "operator/", ns + "ops/"} {
		table[operator+"switches"] = methods{put: secured(s.setSwitch)}
		table[operator+"log"] = methods{put: secured(s.setLog)}
	}
	return table
}

// tableV1 returns the routes of version 1 in Nacos 2.x.
func (s *Server) tableV1() routeTable {
	const ns, cluster = "/v1/ns/", "/v1/core/cluster/"
	console := func(handle handler) route { return secured(handle).checked((*request).checkConsole) }
	table := routeTable{
		ns + "instance":      {patch: routed(s.afterEarlierWrites(s.patch)).unless(s.directPatch)},
		ns + "instance/beat": {put: repeatable(s.beat).checked((*request).checkBeat)},
		ns + "instance/metadata/batch": {
			put: routed(s.afterEarlierWrites(s.batch(addMetadata))).unless(s.directBatch).
				checked((*request).checkBatch),
			del: routed(s.afterEarlierWrites(s.batch(dropMetadata))).unless(s.directBatch).
				checked((*request).checkBatch),
		},
		ns + "service/names":          {get: secured(s.serviceNames)},
		ns + "service/selector/types": {get: open(constant(result(selectorTypes)))},
		ns + "cluster":                {put: secured(s.setCluster)},
		ns + "health/checkers":        {get: open(constant(checkers))},
		ns + "health/server":          {get: open(s.healthServer)},

		cluster + "server/leave":  {post: secured(s.clusterLeave)},
		cluster + "report":        {post: secured(s.report)},
		cluster + "switch/lookup": {post: secured(s.switchLookup)},
		"/v1/core/ops/idInfo":     {get: open(s.idInfo)},
		"/actuator":               {get: open(s.actuator)},
		"/actuator/health":        {get: open(s.actuatorHealth)},
		"/v1/console/namespaces": {
			get: console(s.namespacesV1).public(), post: console(s.createNamespaceV1),
			put: console(s.updateNamespaceV1), del: console(s.deleteNamespace),
		},
	}
	for _, operator := range []string{ns + "operator/", ns + "ops/"} {
		table[operator+"switches"] = methods{get: open(s.switches)}
		table[operator+"metrics"] = methods{get: open(s.metrics)}
		table[operator+"push/state"] = methods{get: {handle: s.pushState, open: true, resets: true}}
		table[operator+"distro/client"] = methods{get: secured(s.distroClient)}
	}
	return merge(s.commonV1(), table)
}

// commonV2 returns the routes that versions 2 and 3 share, below "/v2" or "/v3/admin".
func (s *Server) commonV2(base string) routeTable {
	ns, cluster := base+"/ns/", base+"/core/cluster/"
	return routeTable{
		ns + "instance": {
			post: owned(s.withInstance(s.publish)), put: naming(s.withInstance(s.update)),
			del: owned(s.withInstance(s.deregister)),
		},
		ns + "instance/metadata/batch": {
			put: core(s.batch(addMetadata)).checked((*request).checkBatch),
			del: core(s.batch(dropMetadata)).checked((*request).checkBatch),
		},
		ns + "service": {
			post: naming(s.createService), put: naming(s.updateService),
			del: naming(s.deleteService), get: naming(s.serviceDetail),
		},
		ns + "health/instance":                {put: naming(s.setHealth)},
		ns + "client":                         {get: naming(s.clientDetail)},
		ns + "client/list":                    {get: naming(s.clientList)},
		ns + "client/publish/list":            {get: naming(s.published)},
		ns + "client/subscribe/list":          {get: naming(s.subscribed)},
		ns + "client/service/publisher/list":  {get: naming(s.publishers)},
		ns + "client/service/subscriber/list": {get: naming(s.subscribers)},

		cluster + "node/self":        {get: core(s.nodeSelf)},
		cluster + "node/self/health": {get: core(constant(statusUp))},
		cluster + "node/list":        {get: core(s.nodeList), put: core(s.putNodes)},
		cluster + "lookup":           {put: core(s.setLookup)},
	}
}

// tableV2 returns the routes of version 2.
func (s *Server) tableV2() routeTable {
	const ns = "/v2/ns/"
	table := routeTable{
		ns + "instance":      {get: naming(s.get), patch: naming(unwrapped(s.patchAll))},
		ns + "instance/list": {get: core(s.list).checked((*request).checkList)},
		ns + "instance/beat": {put: owned(unwrapped(s.beat)).checked((*request).checkBeat)},
		statusesPath:         {anyVerb: naming(unwrapped(s.statuses))},
		ns + "service/list":  {get: naming(s.serviceList)},
		ns + "health":        {put: naming(s.setHealth)},
		ns + "catalog/instances": {
			get: secured(s.instancesPage).checked((*request).checkNaming), anyVerb: secured(s.instancesPage),
		},

		"/v2/core/cluster/nodes": {del: core(s.deleteNodes)},
		"/v2/core/ops/raft":      {post: secured(s.raftCommand("v2.CoreOpsV2Controller"))},
		"/v2/core/ops/ids":       {get: open(constant(result([]string{})))}, // the node has no id generators
		"/v2/core/ops/log":       {put: secured(s.setLogLevel)},

		"/v2/console/namespace/list":   {get: console(s.namespaceList).public()},
		"/v2/console/health/liveness":  {get: core(constant(ok)).public()},
		"/v2/console/health/readiness": {get: core(constant(ok)).public()},
		"/v2/console/namespace": {
			get: console(s.namespaceDetail), post: console(s.createNamespace),
			put: console(s.updateNamespace), del: console(s.deleteNamespace),
		},
	}
	for _, operator := range []string{ns + "operator/", ns + "ops/"} {
		table[operator+"switches"] = methods{get: naming(s.switches).public(), put: naming(s.setSwitch)}
		table[operator+"metrics"] = methods{get: naming(s.metrics).public()}
	}
	return merge(s.commonV2("/v2"), table)
}
