package httpapi

import (
	"strings"

	"muster/nodes/registry"
)

// nacos1 reports whether this node answers as Nacos 1.x.
func (s *Server) nacos1() bool { return s.options.Profile == registry.Nacos1 }

// tableNacos1 returns the routes of Nacos 1.x.
func (s *Server) tableNacos1() routeTable {
	const ns = "/v1/ns/"
	table := routeTable{
		ns + "instance":      {patch: routed(s.afterEarlierWrites(s.patchNacos1)).unless(s.directPatch)},
		ns + "instance/beat": {put: repeatable(s.beatNacos1)},
		ns + "instance/metadata/batch": {
			put: routed(s.afterEarlierWrites(s.batchNacos1(addMetadata))).unless(s.directBatch),
			del: routed(s.afterEarlierWrites(s.batchNacos1(dropMetadata))).unless(s.directBatch),
		},
		ns + "api/srvIPXT":        {get: secured(domNamed(s.list))},
		ns + "api/allDomNames":    {anyVerb: secured(s.allNamesNacos1)},
		ns + "api/clientBeat":     {get: {handle: domNamed(s.beatNacos1), writes: true}},
		ns + "service/names":      {get: secured(s.serviceNamesNacos1)},
		ns + "service/checksum":   {put: secured(s.serviceChecksumNacos1)},
		ns + "service/status":     {post: secured(s.serviceStatusNacos1)},
		ns + "cluster":            {put: secured(s.setClusterNacos1)},
		ns + "health/server":      {get: secured(s.healthServer)},
		ns + "catalog/rt/service": {get: secured(s.catalogPaceNacos1)},
		ns + "distro/datum":       {get: secured(s.distroDatumNacos1), put: secured(s.takeDatumNacos1)},
		ns + "distro/datums":      {get: secured(s.distroDatumsNacos1)},
		ns + "distro/checksum":    {put: secured(s.takeChecksumNacos1)},

		"/v1/core/cluster/report": {post: secured(s.clusterReportNacos1)},
		"/v1/core/ops/idInfo":     {get: secured(s.idInfo)},
		"/v1/console/namespaces": {
			get: secured(s.namespacesNacos1), post: secured(s.createNamespaceV1),
			put: secured(s.updateNamespaceV1), del: secured(s.deleteNamespace),
		},
	}
	for _, operator := range []string{ns + "operator/", ns + "ops/"} {
		table[operator+"switches"] = methods{get: secured(s.switches)}
		table[operator+"metrics"] = methods{get: open(s.metricsNacos1)}
		table[operator+"push/state"] = methods{get: {handle: s.pushState, resets: true}}
		table[operator+"servers"] = methods{get: secured(s.serversNacos1)}
		table[operator+"server/status"] = methods{get: secured(s.serverStatusNacos1)}
		table[operator+"distro/server"] = methods{get: secured(s.distroServerNacos1)}
		table[operator+"distro/status"] = methods{get: secured(s.distroStatusNacos1)}
		table[operator+"cluster/state"] = methods{get: secured(s.clusterStateNacos1)}
	}
	for path, verbs := range map[string][]string{
		"peer": {get}, "state": {get}, "leader": {get}, "listeners": {get}, "vote": {post}, "beat": {post},
		"datum": {get, post, del}, "datum/commit": {post, del}, "datum/reload": {put},
	} {
		table[ns+"raft/"+path] = methods{}
		for _, verb := range verbs {
			table[ns+"raft/"+path][verb] = secured(raftRetired)
		}
	}
	table = merge(s.commonV1(), table)
	for _, verbs := range table {
		for verb, route := range verbs {
			route.caused = true
			verbs[verb] = route
		}
	}
	return table
}

// raftRetired handles the routes of the Raft implementation that Nacos 1.4.0 retired.
func raftRetired(*request) (answer, *failure) {
	return nil, exception("old raft protocol already stop")
}

// domNamed adapts a handler to a route from before 1.0.0, where serviceName was called dom.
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

// asCause converts a failure to the format of Nacos 1.x (ResponseExceptionHandler). An empty message stays empty.
func (f *failure) asCause() *failure {
	if f != nil && f.form == formPage { // only filters answer with pages
		f.form, f.text = formPlain, strings.TrimPrefix(f.text, "Server failed, ")
	}
	if f != nil && f.form == formPlain && f.text != "" && !strings.HasPrefix(f.text, "caused: ") {
		f.text = "caused: " + f.text + ";"
	}
	return f
}
