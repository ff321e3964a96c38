package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// applicationCalls are the events of model.Applications.
var applicationCalls = []model.Call{
	model.ProviderStarted, model.ConsumerStarted, model.ProgramStopped, model.ProgramPaused, model.ProgramResumed,
	model.NodeListed, model.ConsumerListed, model.ProgramExited, model.ProgramKilled, model.ProviderProbed,
	model.Requested,
}

// IsOfApplications reports whether a record is about providers and consumers. Such records make up their lanes, and
// are no operations of clients.
func IsOfApplications(r model.Record) bool { return slices.Contains(applicationCalls, r.Call) }

// ServiceOfApplications returns the name of the service that a history's providers register, or "".
func ServiceOfApplications(h model.History) string {
	if at := slices.IndexFunc(h.Records, IsOfApplications); at >= 0 {
		return serviceName(h.Records[at].Service)
	}
	return ""
}

// applicationTables is what assets/applications.js reads. The states of applications are in tables.Roles.
type applicationTables struct {
	Names   []string `json:"names"`
	Service string   `json:"service"`
	Faults  table    `json:"faults"`
	Lists   table    `json:"lists"`
}

// heldList is the list of providers that a node or a consumer has from a moment on.
type heldList struct {
	t      time.Duration
	holder string
	// providers are joined by commas. They are empty if lack says why there is no list.
	providers, lack string
}

// listChanges returns the lists of nodes and consumers. It omits each that equals the holder's last, as most polls do.
func listChanges(h model.History) (changes []heldList) {
	hasCall := func(call model.Call) bool {
		return slices.ContainsFunc(h.Records, func(r model.Record) bool { return r.Call == call })
	}
	showsLists := hasCall(model.ConsumerListed) || !hasCall(model.Requested)
	last := map[string]heldList{}
	for _, r := range h.Records {
		now := heldList{holder: r.Client, providers: strings.Join(r.Names, ", ")}
		before, known := last[r.Client]
		switch {
		case r.Call == model.NodeListed:
			now.holder = cmp.Or(r.Node, r.Client)
			before, known = last[now.holder]
			if r.Error != "" { // the errors of a node that hangs differ in their details
				now.providers, now.lack = "", "does not answer"
			}
		case r.Call == model.ConsumerStarted && showsLists:
			now.lack = "has shown no list since its start"
		case r.Call == model.ProgramStopped && known:
			now.lack = "is down"
		case r.Call != model.ConsumerListed:
			continue
		}
		if known && now == before {
			continue
		}
		last[now.holder] = now
		now.t = r.T
		changes = append(changes, now)
	}
	return changes
}

// addApplications adds the lanes of a run's applications, and some of the changes of lists.
func (t *tables) addApplications(r Run, lists []heldList) {
	if len(r.Applications) == 0 {
		return
	}
	a := &applicationTables{Service: ServiceOfApplications(r.History)}
	for _, lane := range r.Applications {
		a.Names = append(a.Names, lane.Node)
		t.addRoles(lane)
		for _, w := range lane.Faults {
			a.Faults.add(w.From.Microseconds(), t.text(w.Label), t.text(lane.Node))
		}
	}
	for _, l := range lists {
		a.Lists.add(l.t.Microseconds(), t.text(l.holder), t.text(l.providers), t.text(l.lack))
	}
	t.Applications = a
}
