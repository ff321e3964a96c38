package apimodel

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/model"
	family "muster/model/changes"
)

// madeBy holds the requests of the changes that use each route.
var madeBy = map[string][]family.Request{
	"POST /instance":                               {family.Register},
	"DELETE /instance":                             {family.Deregister},
	"PUT /instance":                                {family.Update},
	"PATCH /instance":                              {family.Patch},
	"PUT /instance/partial":                        {family.Patch},
	"PUT /instance/beat":                           {family.Announce},
	"PUT /instance/metadata/batch":                 {family.AddMetadata},
	"DELETE /instance/metadata/batch":              {family.RemoveMetadata},
	"POST /service":                                {family.CreateService, family.UpdateService},
	"PUT /service":                                 {family.UpdateService},
	"DELETE /service":                              {family.DeleteService},
	"InstanceRequest registerInstance":             {family.Register},
	"InstanceRequest deregisterInstance":           {family.Deregister},
	"PersistentInstanceRequest registerInstance":   {family.Register},
	"PersistentInstanceRequest deregisterInstance": {family.Deregister},
	"BatchInstanceRequest batchRegisterInstance":   {family.Batch},
	"SubscribeServiceRequest":                      {family.Subscribe},
}

// ofServers are the routes with which the family's servers set and report their health. They change only the kind of
// check and the health.
var ofServers = []string{"PUT /cluster", "PUT /health", "PUT /health/instance"}

// naming are the parameters that say which object a request is about, or hold a whole instance.
var naming = strings.Fields("namespaceId groupName serviceName ephemeral ip port clusterName cluster " +
	"instance instances beat subscribe")

func TestEveryChangeCoversEachCallAndFieldOfTheModel(t *testing.T) {
	all := family.Of(model.Variety{ChangesAt: time.Minute})
	for _, r := range routes {
		onlyReads := strings.HasPrefix(r.name, "GET ") || r.ofCluster != nil || r.name == "ServiceQueryRequest"
		if onlyReads || slices.Contains(ofServers, r.name) {
			continue
		}
		fields := map[string]bool{}
		for _, c := range all {
			usesRoute := func(s family.Step) bool { return slices.Contains(madeBy[r.name], s.Request) }
			if (c.Protocol == model.GRPC) == (r.parts == overGRPC) && slices.ContainsFunc(c.Steps, usesRoute) {
				fields[c.Field] = true
			}
		}
		assert.NotEmpty(t, fields, "no change uses %s", r.name)
		for _, p := range r.parameters {
			isIgnored := r.name == "PUT /instance" && p.Name == "healthy" // an operator cannot override it
			isCovered := fields[p.Name] || slices.Contains(naming, p.Name) || isIgnored
			assert.True(t, isCovered, "no change covers %s of %s", p.Name, r.name)
		}
	}
}
