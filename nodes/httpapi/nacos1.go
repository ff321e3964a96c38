package httpapi

import (
	"maps"
	"net/http"
	"strings"

	"muster/nodes/registry"
)

// Files named nacos1_ hold what only Nacos 1.x (1.4.8) answers; whatever both generations answer alike is shared.

// nacos1 reports whether this node answers as Nacos 1.x.
func (s *Server) nacos1() bool { return s.options.Profile == registry.Nacos1 }

// tableNacos1 lists what Nacos 1.x answers.
func (s *Server) tableNacos1() map[string]map[string]route {
	const (
		get, post, put, del, patch = http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodPatch
		ns                         = "/v1/ns/"
		cluster                    = "/v1/core/cluster/"
	)
	table := map[string]map[string]route{
		ns + "instance": {
			post: routed(s.withInstance(s.publish)), put: routed(s.withInstance(s.update)), patch: routed(s.patchNacos1),
			del: routed(s.withInstance(s.takeOff)), get: read(s.get),
		},
		ns + "instance/list":           {get: read(s.list)},
		ns + "instance/beat":           {put: routed(s.beatNacos1)},
		ns + "instance/statuses":       {get: read(s.statuses)},
		ns + "instance/metadata/batch": {put: routed(s.batchNacos1(addMetadata)), del: routed(s.batchNacos1(dropMetadata))},
		ns + "api/srvIPXT":             {get: read(domNamed(s.list))},
		ns + "api/allDomNames":         {anyVerb: read(s.allNamesNacos1)},
		ns + "api/clientBeat":          {get: {handle: domNamed(s.beatNacos1), writes: true}},

		ns + "service": {
			post: read(s.createService), put: read(s.updateService), del: read(s.deleteService), get: read(s.serviceDetail),
		},
		ns + "service/list":     {get: read(s.serviceList)},
		ns + "service/names":    {get: read(s.serviceNamesNacos1)},
		ns + "service/checksum": {put: read(s.serviceChecksumNacos1)},
		ns + "service/status":   {post: read(s.serviceStatusNacos1)},
		subscribersPath:         {get: read(s.serviceSubscribers)},
		ns + "cluster":          {put: read(s.setClusterNacos1)},

		ns + "health":             {put: routed(s.setHealth)},
		ns + "health/instance":    {put: routed(s.setHealth)},
		ns + "health/server":      {get: read(s.healthServer)},
		ns + "catalog/instances":  {get: read(s.catalogInstances)},
		ns + "catalog/service":    {get: read(s.catalogService)},
		ns + "catalog/services":   {get: read(s.catalogServicesNacos1)},
		ns + "catalog/rt/service": {get: read(s.catalogPaceNacos1)},
		ns + "distro/datum":       {get: {handle: s.distroDatumNacos1}, put: read(s.takeDatumNacos1)},
		ns + "distro/datums":      {get: {handle: s.distroDatumsNacos1}},
		ns + "distro/checksum":    {put: read(s.takeChecksumNacos1)},

		cluster + "self":         {get: read(inRest(s.nodeSelf))},
		cluster + "nodes":        {get: read(inRest(s.clusterNodes))},
		cluster + "health":       {get: read(inRest(s.nodeHealth))},
		cluster + "report":       {post: read(s.clusterReportNacos1)},
		cluster + "simple/nodes": {get: read(inRest(s.simpleNodes))},

		"/v1/core/ops/raft":   {post: read(s.raftCommand("CoreOpsController"))},
		"/v1/core/ops/idInfo": {get: read(s.oldGenerators)},
		"/v1/core/ops/log":    {put: read(s.setLog)},

		"/v1/console/" + "health/liveness":  {get: open(s.alive)},
		"/v1/console/" + "health/readiness": {get: open(s.alive)},
		"/v1/console/" + "server/state":     {get: open(s.serverState)},
		"/v1/console/" + "namespaces": {
			get: read(s.namespacesNacos1), post: read(s.oldCreateNamespace), put: read(s.oldUpdateNamespace), del: read(s.deleteNamespace),
		},
	}
	for _, operator := range []string{ns + "operator/", ns + "ops/"} {
		table[operator+"switches"] = map[string]route{get: read(s.switches), put: read(s.setSwitch)}
		table[operator+"metrics"] = map[string]route{get: open(s.metricsNacos1)}
		table[operator+"push/state"] = map[string]route{get: {handle: s.pushState, resets: true}}
		table[operator+"servers"] = map[string]route{get: read(s.serversNacos1)}
		table[operator+"server/status"] = map[string]route{get: read(s.serverStatusNacos1)}
		table[operator+"distro/server"] = map[string]route{get: read(s.distroServerNacos1)}
		table[operator+"distro/status"] = map[string]route{get: read(s.distroStatusNacos1)}
		table[operator+"log"] = map[string]route{put: read(s.setLog)}
		table[operator+"cluster/state"] = map[string]route{get: read(s.clusterStateNacos1)}
	}
	for path, verbs := range map[string][]string{
		"peer": {get}, "state": {get}, "leader": {get}, "listeners": {get}, "vote": {post}, "beat": {post}, "datum": {get, post, del},
		"datum/commit": {post, del}, "datum/reload": {put},
	} {
		table[ns+"raft/"+path] = map[string]route{}
		for _, verb := range verbs {
			table[ns+"raft/"+path][verb] = read(raftRetired)
		}
	}
	for _, verbs := range table {
		for verb, route := range verbs {
			route.caused = true
			verbs[verb] = route
		}
	}
	maps.Copy(table, s.tableAccounts())
	maps.Copy(table, s.tableDiscovery())
	return table
}

// raftRetired is every door of the Raft that Nacos had before 1.4.0.
func raftRetired(*request) (answer, *failure) {
	return nil, exception("old raft protocol already stop")
}

// domNamed is a path from before 1.0.0, where the service was called dom.
func domNamed(handle handler) handler {
	return func(r *request) (answer, *failure) {
		name, failed := r.required("dom")
		if failed != nil {
			return nil, failed
		}
		r.groupName(name)
		return handle(r)
	}
}

// exception is what Nacos 1.x answers to most mistakes: a NacosException that no handler of its knows.
func exception(text string) *failure { return plain(http.StatusInternalServerError, text) }

// asCause puts a failure into the words of Nacos 1.x (ResponseExceptionHandler). One without words has an empty body.
func (f *failure) asCause() *failure {
	if f != nil && f.form == formPage { // which only filters answer
		f.form, f.text = formPlain, strings.TrimPrefix(f.text, "Server failed, ")
	}
	if f != nil && f.form == formPlain && f.text != "" && !strings.HasPrefix(f.text, "caused: ") {
		f.text = "caused: " + f.text + ";"
	}
	return f
}
