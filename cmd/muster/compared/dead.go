package compared

import (
	"slices"
	"time"

	"muster/model"
)

// afterDeath follows the instances of clients that went permanently silent. It returns Outage's Lingered and Returned.
func afterDeath(history model.History, operations []model.Operation) (lingered time.Duration, returned int) {
	died := map[string]time.Duration{}
	for _, r := range history.Records {
		switch r.Call {
		case model.ClientSilent:
			died[r.Client] = r.T
		case model.ClientResumed:
			delete(died, r.Client)
		}
	}
	orphans := map[orphan]bool{}
	for _, o := range operations {
		if at, dead := died[o.Invoked.Client]; dead && o.Invoked.Call == model.Register && o.Invoked.Ephemeral {
			orphans[orphan{o.Invoked.Service, o.Invoked.Instance.Address(), at}] = true
		}
	}
	for instance := range orphans {
		stayed, cameBack := instance.follow(operations)
		lingered = max(lingered, stayed)
		if cameBack {
			returned++
		}
	}
	return lingered, returned
}

// orphan is an ephemeral instance whose client died.
type orphan struct {
	service model.Service
	address string
	died    time.Duration
}

// follow returns how long after the death a node's last list still had the instance, and whether a node listed it
// again after dropping it.
func (i orphan) follow(operations []model.Operation) (stayed time.Duration, cameBack bool) {
	listedAfter := map[string]time.Duration{} // by node; 0 once it has dropped the instance
	for o := range model.WithRepeats(operations) {
		if o.Invoked.Call != model.Observe || o.Completed.Phase != model.OK ||
			o.Invoked.Service != i.service || o.Invoked.T <= i.died {
			continue
		}
		before, seen := listedAfter[o.Invoked.Node]
		if slices.ContainsFunc(o.Completed.Instances, func(l model.Instance) bool { return l.Address() == i.address }) {
			cameBack = cameBack || seen && before == 0
			listedAfter[o.Invoked.Node] = o.Invoked.T - i.died
		} else if seen {
			listedAfter[o.Invoked.Node] = 0
		}
	}
	for _, after := range listedAfter {
		stayed = max(stayed, after)
	}
	return stayed, cameBack
}
