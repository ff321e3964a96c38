package httpapi

import (
	"maps"
	"net/http"
)

// The tables say of most routes no more than what kind they are of: read for all that is not said otherwise, open for
// what needs no credentials, routed for what goes to the node that is responsible.
func read(handle handler) route   { return route{handle: handle} }
func open(handle handler) route   { return route{handle: handle, open: true} }
func routed(handle handler) route { return route{handle: handle, routed: true} }

// From version 2 on all answers have their envelope: those of the naming API, of it what is routed, of the core, and of
// the console.
func naming(handle handler) route {
	return route{handle: handle, check: (*request).checkNaming, result: true}
}
func owned(handle handler) route {
	return route{handle: handle, check: (*request).checkNaming, result: true, routed: true}
}
func core(handle handler) route { return route{handle: handle, result: true} }
func console(handle handler) route {
	return route{handle: handle, check: (*request).checkConsole, result: true}
}

// table lists what this server answers, version 1 first. Everything else is refused by path and verb.
func (s *Server) table() map[string]map[string]route {
	const (
		get, post, put, del, patch = http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodPatch
		ns                         = "/v1/ns/"
		cluster                    = "/v1/core/cluster/"
	)
	table := s.tableTwo()
	for path, verbs := range map[string]map[string]route{
		ns + "instance": {
			post: routed(s.withInstance(s.publish)), put: routed(s.withInstance(s.update)), patch: routed(s.patch),
			del: routed(s.withInstance(s.takeOff)), get: read(s.get),
		},
		ns + "instance/list":     {get: {handle: s.list, check: (*request).checkList}},
		ns + "instance/beat":     {put: {handle: s.beat, check: (*request).checkBeat, routed: true}},
		ns + "instance/statuses": {get: read(s.statuses)},
		ns + "instance/metadata/batch": {
			put: {handle: s.batch(addMetadata), check: (*request).checkBatch, routed: true},
			del: {handle: s.batch(dropMetadata), check: (*request).checkBatch, routed: true},
		},

		ns + "service": {
			post: read(s.createService), put: read(s.updateService), del: read(s.deleteService), get: read(s.serviceDetail),
		},
		ns + "service/list":           {get: read(s.serviceList)},
		ns + "service/names":          {get: read(s.serviceNames)},
		subscribersPath:               {get: read(s.serviceSubscribers)},
		ns + "service/selector/types": {get: open(s.listSelectorTypes)},
		ns + "cluster":                {put: read(s.setCluster)},

		ns + "health":            {put: routed(s.setHealth)},
		ns + "health/instance":   {put: routed(s.setHealth)},
		ns + "health/checkers":   {get: open(s.healthCheckers)},
		ns + "health/server":     {get: open(s.healthServer)},
		ns + "catalog/instances": {get: read(s.catalogInstances)},
		ns + "catalog/service":   {get: read(s.catalogService)},
		ns + "catalog/services":  {get: read(s.catalogServices)},

		cluster + "self":               {get: read(inRest(s.nodeSelf))},
		cluster + "nodes":              {get: read(inRest(s.clusterNodes))},
		cluster + "health":             {get: read(inRest(s.nodeHealth))},
		cluster + "server/leave":       {post: read(s.clusterLeave)},
		cluster + "report":             {post: read(s.report)},
		cluster + "switch/lookup":      {post: read(s.switchLookup)},
		"/v1/core/ops/raft":            {post: read(s.raftCommand("CoreOpsController"))},
		"/v1/core/ops/idInfo":          {get: open(s.oldGenerators)},
		"/v1/core/ops/log":             {put: read(s.setLog)},
		"/v1/console/health/liveness":  {get: open(s.alive)},
		cluster + "simple/nodes":       {get: read(inRest(s.simpleNodes))},
		"/v1/console/health/readiness": {get: open(s.alive)},
		"/v1/console/server/state":     {get: open(s.serverState)},
		"/actuator":                    {get: open(s.actuator)},
		"/actuator/health":             {get: open(s.actuatorHealth)},
	} {
		table[path] = verbs
	}
	maps.Copy(table, s.tableConnections())
	maps.Copy(table, s.tableThree())
	maps.Copy(table, s.tableAccounts())
	maps.Copy(table, s.tableDiscovery())
	if s.options.Metrics {
		maps.Copy(table, s.tableMetrics())
	}
	for _, operator := range []string{ns + "operator/", ns + "ops/"} {
		table[operator+"switches"] = map[string]route{get: open(s.switches), put: read(s.setSwitch)}
		table[operator+"metrics"] = map[string]route{get: open(s.metrics)}
		table[operator+"push/state"] = map[string]route{get: {handle: s.pushState, open: true, resets: true}}
		table[operator+"distro/client"] = map[string]route{get: read(s.distroClient)}
		table[operator+"log"] = map[string]route{put: read(s.setLog)}
	}
	return table
}

// tableTwo lists version 2, and what the console and it share.
func (s *Server) tableTwo() map[string]map[string]route {
	alive := open(func(*request) (answer, *failure) { return ok, nil })
	alive.result = true
	old := func(handle handler) route { return route{handle: handle, check: (*request).checkConsole} }
	const (
		get, post, put, del, patch = http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodPatch
		ns                         = "/v2/ns/"
		cluster                    = "/v2/core/cluster/"
		ops                        = "/v2/core/ops/"
	)
	table := map[string]map[string]route{
		ns + "instance": {
			post: owned(s.withInstance(s.publish)), put: naming(s.withInstance(s.update)), patch: naming(barely(s.patchAll)),
			del: owned(s.withInstance(s.takeOff)), get: naming(s.get),
		},
		ns + "instance/list": {get: {handle: s.list, check: (*request).checkList, result: true}},
		ns + "instance/beat": {put: {handle: barely(s.beat), check: (*request).checkBeat, result: true, routed: true}},
		ns + "instance/metadata/batch": {
			put: {handle: s.batch(addMetadata), check: (*request).checkBatch, result: true},
			del: {handle: s.batch(dropMetadata), check: (*request).checkBatch, result: true},
		},
		statusesPath: {anyVerb: naming(barely(s.statuses))},

		ns + "service": {
			post: naming(s.createService), put: naming(s.updateService), del: naming(s.deleteService), get: naming(s.serviceDetail),
		},
		ns + "service/list":    {get: naming(s.serviceList)},
		ns + "health":          {put: naming(s.setHealth)},
		ns + "health/instance": {put: naming(s.setHealth)},
		ns + "catalog/instances": {
			get: {handle: s.instancesPage, check: (*request).checkNaming}, anyVerb: read(s.instancesPage),
		},

		ns + "client":                         {get: naming(s.clientDetail)},
		ns + "client/list":                    {get: naming(s.clientList)},
		ns + "client/publish/list":            {get: naming(s.published)},
		ns + "client/subscribe/list":          {get: naming(s.subscribed)},
		ns + "client/service/publisher/list":  {get: naming(s.publishers)},
		ns + "client/service/subscriber/list": {get: naming(s.subscribers)},

		cluster + "node/self":        {get: core(s.nodeSelf)},
		cluster + "node/self/health": {get: core(s.nodeHealth)},
		cluster + "node/list":        {get: core(s.nodeList), put: core(s.putNodes)},
		cluster + "lookup":           {put: core(s.setLookup)},
		cluster + "nodes":            {del: core(s.deleteNodes)},
		ops + "raft":                 {post: {handle: s.raftCommand("v2.CoreOpsV2Controller")}},
		ops + "ids":                  {get: {handle: s.generatorIDs, open: true}},
		ops + "log":                  {put: {handle: s.setLogLevel}},

		"/v2/console/namespace/list":   {get: {handle: s.namespaceList, check: (*request).checkConsole, result: true, open: true}},
		"/v2/console/health/liveness":  {get: alive},
		"/v2/console/health/readiness": {get: alive},
		"/v2/console/namespace": {
			get: console(s.namespaceDetail), post: console(s.createNamespace), put: console(s.updateNamespace), del: console(s.deleteNamespace),
		},
		"/v1/console/namespaces": {
			get: {handle: s.oldNamespaces, check: (*request).checkConsole, open: true}, post: old(s.oldCreateNamespace),
			put: old(s.oldUpdateNamespace), del: old(s.deleteNamespace),
		},
	}
	for _, operator := range []string{ns + "operator/", ns + "ops/"} {
		table[operator+"switches"] = map[string]route{
			get: {handle: s.switches, check: (*request).checkNaming, result: true, open: true}, put: naming(s.setSwitch),
		}
		table[operator+"metrics"] = map[string]route{get: {handle: s.metrics, check: (*request).checkNaming, result: true, open: true}}
	}
	return table
}
