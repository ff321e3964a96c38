package timeline

import (
	"slices"

	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model"
)

// maxInstances limits the instances of a timeline. The browser makes a lane for each, and follows it through all lists
// before it shows anything.
const maxInstances = 2000

// fewerServices returns the operations on as many whole services as stay within maxInstances, and at least on one. It
// keeps the other operations of their clients that have no service. It also returns how many services it kept, and how
// many there are.
func (r Run) fewerServices(operations []operation) (rest []operation, kept, all int) {
	var services []model.Service
	instances := map[model.Service]map[model.InstanceKey]bool{}
	for _, o := range operations {
		service := o.service()
		if service == (model.Service{}) {
			continue
		}
		if instances[service] == nil {
			services, instances[service] = append(services, service), map[model.InstanceKey]bool{}
		}
		if written := o.invoked.Instance; written != nil {
			instances[service][written.Key()] = true
		}
	}
	shown, room := map[model.Service]bool{}, maxInstances
	for _, service := range append(r.troubled(), services...) {
		if own, used := instances[service]; used && !shown[service] && (len(own) <= room || len(shown) == 0) {
			shown[service], room = true, room-len(own)
		}
	}
	if len(shown) == len(services) {
		return operations, len(services), len(services)
	}
	clients := map[string]bool{}
	for _, o := range operations {
		clients[o.invoked.Client] = clients[o.invoked.Client] || shown[o.service()]
	}
	for _, o := range operations {
		if service := o.service(); shown[service] || service == (model.Service{}) && clients[o.invoked.Client] {
			rest = append(rest, o)
		}
	}
	return rest, len(shown), len(services)
}

// troubled returns the services in the evidence of violations, and then those whose lists were wrong, longest first.
func (r Run) troubled() (services []model.Service) {
	for _, v := range r.Verdicts {
		for _, e := range v.Evidence {
			if v.Outcome == verdict.Violated && e.Service != nil {
				services = append(services, *e.Service)
			}
		}
	}
	longer := func(a, b *account.Lapse) int { return account.ByLength(b, a) }
	for _, w := range slices.SortedStableFunc(slices.Values(r.WrongLists), longer) {
		services = append(services, w.Listing.Service)
	}
	return services
}
