// Package naming derives the names of a load's services and the addresses of its instances. Every process of a run and
// its clean-up derive the same ones, without talking to each other.
package naming

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/cmd/workload/internal/draw"
	"muster/model"
	"muster/model/api"
)

// VersionKey is the metadata key whose value, "<client>-<op>", identifies a write, except for a small change.
const VersionKey = "v"

// Network is the second octet of the addresses of one kind of client.
type Network int

// The networks. Each kind of client needs its own.
const (
	EphemeralClients  Network = 1
	PersistentClients Network = 2
	ScriptedClients   Network = 3
	Providers         Network = 4
	Canaries          Network = 5
	Rivals            Network = 6
	Batchers          Network = 7
	SparseWriter      Network = 8
	FailoverProbes    Network = 10
	PinnedClients     Network = 11
	Visitors          Network = 12
	Mortals           Network = 13
	RoamingClients    Network = 14
	Changers          Network = 15
)

// Address returns a unique IP address for a client. Client 1 gets 10.NETWORK.0.1. Consecutive addresses have different
// responsible nodes.
func (n Network) Address(number int) string {
	return fmt.Sprintf("10.%d.%d.%d", n, (number-1)/250, (number-1)%250+1)
}

// Padded returns a name with the given length, unless it is longer.
func Padded(name string, length int) string {
	return name + strings.Repeat("x", max(length-len(name), 0))
}

// Services names the services of one run.
type Services struct {
	Load model.Load
	Seed uint64
}

// Named returns the service with the load's namespace and prefix.
func (s Services) Named(name string) model.Service {
	return model.Service{
		Namespace: cmp.Or(s.Load.Namespace, model.DefaultNamespace), Group: model.DefaultGroup,
		Name: s.Load.Prefix + name,
	}
}

// numbered returns the service of a kind with an index.
func (s Services) numbered(kind string, i int) model.Service {
	return s.Named(fmt.Sprintf("%s-%d", kind, i+1))
}

// Ephemeral returns the services of the ephemeral clients.
func (s Services) Ephemeral() []model.Service {
	scopes := s.Scopes()
	usesGRPC := s.Load.Protocol == model.GRPC || s.Load.Variety.GRPCShare > 0
	if s.Load.InstancesPerClient > 1 && usesGRPC {
		// A client's instances share its connection, and a connection belongs to one namespace.
		own := scopes[0].Namespace
		scopes = slices.DeleteFunc(scopes, func(scope model.Service) bool { return scope.Namespace != own })
	}
	return s.series("ephemeral", s.Load.EphemeralServices, scopes)
}

// Persistent returns the services of the persistent clients.
func (s Services) Persistent() []model.Service {
	return s.series("persistent", s.Load.PersistentServices, s.Scopes())
}

// Sparse returns the services of the sparse writer.
func (s Services) Sparse() []model.Service { return s.series("sparse", 3, s.Scopes()) }

// series returns count services of a kind. If the load uses scopes, one service in each shares a name.
func (s Services) series(kind string, count int, scopes []model.Service) []model.Service {
	services := make([]model.Service, count)
	for i := range services {
		services[i] = s.numbered(kind, i)
		if s.Load.Variety.Scopes {
			services[i] = scopes[i%len(scopes)]
			services[i].Name = s.numbered(kind, i/len(scopes)).Name
		}
	}
	return services
}

// Probed returns the services in which servers register their instances. The first is in the load's namespace.
func (s Services) Probed() []model.Service {
	services := []model.Service{s.numbered("probed", 0)}
	if also := s.Load.ServersAlsoIn; also != "" {
		services = append(services, services[0])
		services[1].Namespace = also
	}
	return services
}

// WithScripted adds the services in which scripted clients register ephemeral or persistent instances.
func (s Services) WithScripted(services []model.Service, ephemeral bool) []model.Service {
	services = slices.Clone(services)
	for _, script := range s.Load.Scripted {
		service := s.Named(script.Service)
		registers := slices.ContainsFunc(script.Actions, func(a model.Action) bool { return a.Do == model.Register })
		if script.Ephemeral == ephemeral && registers && !slices.Contains(services, service) {
			services = append(services, service)
		}
	}
	return services
}

// Scopes returns four scopes, as services without a name. The first is the load's own. The second and the third differ
// from it only in the namespace or only in the group, in an order that the seed chooses.
func (s Services) Scopes() []model.Service {
	random, own := draw.Stream(s.Seed, "scopes"), s.Named("")
	namespace := draw.OneOf(random, "staging", own.Namespace+"-2")
	if namespace == own.Namespace {
		namespace += "-2"
	}
	group := draw.OneOf(random, "payments", own.Group+"_2")
	if s.Load.Variety.Extremes && random.IntN(4) == 0 {
		namespace, group = Padded(namespace+"-", api.MaxNamespace), Padded(group, api.MaxGroup)
	}
	all := []model.Service{own, own, own, own}
	first := 1 + random.IntN(2)
	all[first].Namespace, all[3-first].Group = namespace, group
	all[3].Namespace, all[3].Group = namespace, group
	return all
}

// InScope returns the service of the same name in one of the Scopes.
func (s Services) InScope(service model.Service, scope int) model.Service {
	moved := s.Scopes()[scope]
	moved.Name = service.Name
	return moved
}
