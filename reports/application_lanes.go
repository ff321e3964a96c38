package reports

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"muster/checker/applications"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/plots"
	"muster/reports/timeline"
)

// applicationLanes returns a lane for each provider and consumer. It replays the history as the checkers do.
func (s *shownRun) applicationLanes() (lanes []plots.Lane) {
	machines, end := s.Run.Applications(), s.timeline.Lasted
	if len(machines) == 0 {
		return nil
	}
	for _, m := range machines {
		lanes = append(lanes, plots.Lane{
			Node: m.Name, Stretches: []plots.Stretch{{Until: end, State: plots.NotStarted}}, Faults: s.faultsAt(m.Name),
		})
	}
	showsList := applicationsOf(s.Run).ShowsList()
	// A Go test can check several services. A machine's lane follows the first one in which it takes part.
	states, followed := map[model.Service]*applications.State{}, map[string]*applications.State{}
	for _, r := range s.history.Records {
		if !timeline.IsOfApplications(r) || r.Call == model.Requested {
			continue
		}
		state := cmp.Or(states[r.Service], new(applications.State))
		states[r.Service] = state
		state.Apply(r)
		if r.Call == model.ProviderStarted || r.Call == model.ConsumerStarted {
			followed[r.Client] = cmp.Or(followed[r.Client], state)
		}
		for i, m := range machines {
			if followed[m.Name] != state {
				continue
			}
			now := plots.Stretch{From: min(r.T, end), Until: end}
			now.State, now.Text = stateOf(state, m)
			if now.State == plots.NoList && !showsList {
				now.State = plots.Running
			}
			lanes[i].Stretches = continued(lanes[i].Stretches, now)
		}
	}
	return s.withRequestLanes(lanes)
}

// After exactStretches, a lane shows only the states that last for a share of the run. So a list that changes all the
// time does not fill the page.
const exactStretches, shortestShare = 300, 400

// continued ends the last of some stretches where the next begins, unless that shows the same. Both last until the end
// of the run so far.
func continued(stretches []plots.Stretch, next plots.Stretch) []plots.Stretch {
	if len(stretches) == 0 {
		return append(stretches, next)
	}
	last := &stretches[len(stretches)-1]
	lasted := next.From - last.From
	isTooFine := len(stretches) > exactStretches && lasted < next.Until/shortestShare
	switch {
	case last.State == next.State && last.Text == next.Text:
		last.Until = next.Until
		return stretches
	case lasted <= 0 || isTooFine:
		next.From = last.From
		return continued(stretches[:len(stretches)-1], next)
	}
	last.Until = next.From
	return append(stretches, next)
}

// faultsAt returns the faults that were aimed at a machine.
func (s *shownRun) faultsAt(machine string) (faults []plots.Window) {
	for i, injection := range s.plan.Injections {
		if isDrawn(injection) && slices.Contains(injection.Machines, machine) {
			faults = append(faults, windowOf(s.plan, i, s.timeline.Lasted))
		}
	}
	return faults
}

// stateOf returns the state of an application, and a detail of it.
func stateOf(state *applications.State, m run.Machine) (_ plots.State, detail string) {
	if m.Role == run.RoleProvider {
		return stateOfProvider(state, m.Name)
	}
	return stateOfConsumer(state, m.Name)
}

func stateOfProvider(state *applications.State, name string) (_ plots.State, detail string) {
	p, started := state.Providers[name]
	with, without := state.Listing(name)
	switch {
	case !started:
		return plots.NotStarted, ""
	case p.Stopped && len(with) > 0:
		return plots.DownButListed, ""
	case p.Stopped:
		return plots.Down, ""
	case p.Paused && len(with) > 0:
		return plots.Paused, "still listed"
	case p.Paused && len(without) > 0:
		return plots.Paused, "not listed"
	case p.Paused:
		return plots.Paused, ""
	case len(with)+len(without) == 0:
		return plots.Running, noNodeAnswers
	case len(with) == 0:
		return plots.Unlisted, ""
	case len(without) > 0:
		return plots.PartlyListed, "not by " + words.SomeOf(without)
	}
	var former []string
	for _, port := range p.Ports.Former {
		if listing, _ := state.Listing(applications.FormerInstance(name, port)); len(listing) > 0 {
			former = append(former, strconv.Itoa(port))
		}
	}
	if len(former) > 0 {
		return plots.Listed, "also with the dead port " + words.SomeOf(former)
	}
	return plots.Listed, ""
}

const noNodeAnswers = "no node answers"

func stateOfConsumer(state *applications.State, name string) (_ plots.State, detail string) {
	c, started := state.Consumers[name]
	answers, lists := false, false
	for _, node := range state.Nodes {
		answers, lists = answers || node.Error == "", lists || len(node.List) > 0
	}
	switch flaws := flawsOf(state, name); {
	case !started:
		return plots.NotStarted, ""
	case c.Stopped:
		return plots.Down, ""
	case c.Paused:
		return plots.Paused, ""
	case !c.HasList:
		return plots.NoList, ""
	case !answers:
		return plots.Running, noNodeAnswers
	case !lists: // some libraries ignore an empty list on purpose
		return plots.Running, "no node lists a provider"
	case flaws != "":
		return plots.OutOfDate, flaws
	}
	return plots.UpToDate, "has " + cmp.Or(words.SomeOf(c.List), "no provider")
}

// flawsOf says how a consumer's list differs from the registry's: "lacks provider3". It returns "" if it does not.
func flawsOf(state *applications.State, consumer string) string {
	var flaws []string
	for _, kind := range []applications.Kind{applications.Lacks, applications.Keeps} {
		var providers []string
		for _, m := range state.Open {
			if m.Kind == kind && m.Viewer == consumer {
				providers = append(providers, m.Provider)
			}
		}
		if len(providers) > 0 {
			flaws = append(flaws, string(kind)+" "+words.SomeOf(providers))
		}
	}
	return strings.Join(flaws, ", ")
}
