package main

import (
	"math/rand/v2"
	"slices"

	"muster/model"
	"muster/model/api"
)

// clusters are the clusters that instances are randomly assigned to. One name is a prefix of another, to expose sloppy
// matching.
var clusters = []string{model.DefaultCluster, "east", "east-2"}

// scopes returns four scopes, as services without a name. The first is the load's own. The second and the third differ
// from it only in the namespace or only in the group, in an order that the seed chooses.
func (p process) scopes() [4]model.Service {
	random, own := p.stream("scopes"), p.named("")
	namespace := oneOf(random, "staging", own.Namespace+"-2")
	if namespace == own.Namespace {
		namespace += "-2"
	}
	group := oneOf(random, "payments", own.Group+"_2")
	if p.load.Variety.Extremes && random.IntN(4) == 0 {
		namespace, group = padded(namespace+"-", api.MaxNamespace), padded(group, api.MaxGroup)
	}
	all := [4]model.Service{own, own, own, own}
	first := 1 + random.IntN(2)
	all[first].Namespace, all[3-first].Group = namespace, group
	all[3].Namespace, all[3].Group = namespace, group
	return all
}

// services returns the services of the ephemeral or the persistent clients. With scopes, up to four share a name.
func (p process) services(kind string, count int) []model.Service {
	all := p.scopes()
	scopes := all[:]
	if kind == "ephemeral" && p.load.InstancesPerClient > 1 &&
		(p.load.Protocol == model.GRPC || p.load.Variety.GRPCShare > 0) {
		// A client's instances share its connection, and a connection belongs to one namespace.
		own := all[0].Namespace
		scopes = slices.DeleteFunc(scopes, func(s model.Service) bool { return s.Namespace != own })
	}
	services := make([]model.Service, count)
	for i := range services {
		services[i] = p.service(kind, i)
		if p.load.Variety.Scopes {
			services[i] = scopes[i%len(scopes)]
			services[i].Name = p.service(kind, i/len(scopes)).Name
		}
	}
	return services
}

// inScope returns the service of the same name in one of the scopes.
func (p process) inScope(service model.Service, scope int) model.Service {
	moved := p.scopes()[scope]
	moved.Name = service.Name
	return moved
}

// drawWeight draws a weight from 0.25 to 10, in quarters.
func drawWeight(random *rand.Rand) float64 { return float64(1+random.IntN(40)) / 4 }

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }
