package reports

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/regression"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
)

// addDivergences adds the first difference between two runs in each respect, and sorts all by their time.
func (c *Comparison) addDivergences(base, changed *shownRun) error {
	all, covered, err := compareMessages(base, changed)
	if err != nil {
		return err
	}
	var identical []string
	if covered != "" && len(all) == 0 {
		identical = append(identical, "messages "+covered)
	}
	all = append(all, unsharedEvents(base, changed)...)
	for _, respect := range respects {
		if d, found := firstDivergence(respect.name, respect.acts(base), respect.acts(changed)); found {
			all = append(all, d)
		} else {
			identical = append(identical, respect.name)
		}
	}
	if answers := difference.Answers(base.history, changed.history); len(answers) > 0 {
		all = append(all, regression.Difference{Difference: answers[0].Difference(""), At: answers[0].At})
	} else {
		identical = append(identical, "answers")
	}
	c.Exact.Differences = append(c.Exact.Differences, all...)
	slices.SortStableFunc(c.Exact.Differences, func(a, b regression.Difference) int { return cmp.Compare(a.At, b.At) })
	if len(all) > 0 {
		c.Notes = append(c.Notes, "Once two runs have diverged, their random choices differ too.")
	}
	if len(identical) > 0 {
		c.Notes = append(c.Notes, "Identical to the end, except for timing: "+strings.Join(identical, "; ")+".")
	}
	if covered == "" && base.Run.TraceHash != "" && changed.Run.TraceHash != "" { // live runs have no messages
		c.Notes = append(c.Notes, "To see the first messages that differ, add --messages.")
	}
	return nil
}

// divergence returns a difference with what the base and the changed run did at a time.
func divergence(at time.Duration, kind string, did [2]string) regression.Difference {
	d := difference.Difference{Kind: kind, Where: "at " + words.Seconds(at)}
	d.Base, d.Changed = clipped(did[0], did[1])
	return regression.Difference{Difference: d, At: at}
}

// act is one step of an actor in a run. Runs are compared by each actor's sequence of acts. Times are ignored, because
// any change to a program shifts them.
type act struct {
	at    time.Duration
	actor string
	// gist is compared. detail is only shown.
	gist, detail string
}

// respects lists the kinds of act in which two runs are compared.
var respects = []struct {
	name string
	acts func(*shownRun) []act
}{
	{"faults", (*shownRun).faultActs},
	{"leaders", (*shownRun).leaderActs},
	{"nodes' logs", (*shownRun).logActs},
}

// firstDivergence returns the earliest act that differs or is missing in the other run.
func firstDivergence(respect string, base, changed []act) (first regression.Difference, found bool) {
	var byActor map[string]*[2][]act
	for side, acts := range [][]act{base, changed} {
		for _, one := range acts {
			both := entryOf(&byActor, one.actor)
			both[side] = append(both[side], one)
		}
	}
	for _, actor := range slices.Sorted(maps.Keys(byActor)) {
		both, i := byActor[actor], 0
		for i < len(both[0]) && i < len(both[1]) && both[0][i].gist == both[1][i].gist {
			i++
		}
		var times []time.Duration
		did := [2]string{"nothing more", "nothing more"}
		for side, acts := range both {
			if i < len(acts) {
				times = append(times, acts[i].at)
				did[side] = words.Seconds(acts[i].at) + ": " + acts[i].gist + " " + acts[i].detail
			}
		}
		if len(times) > 0 && (!found || slices.Min(times) < first.At) {
			first = divergence(slices.Min(times), "the "+respect+" differ", did)
			found = true
		}
	}
	return first, found
}

// unsharedEvents returns the first of each kind of event that one run logs and the other never does.
func unsharedEvents(base, changed *shownRun) (all []regression.Difference) {
	for side, both := range [][2]*shownRun{{base, changed}, {changed, base}} {
		known := map[string]bool{run.EventFailpointEnabled: true}
		for _, e := range both[1].events {
			known[e.Name] = true
		}
		for _, e := range both[0].events {
			if notable(e.Name) && !known[e.Name] {
				known[e.Name] = true
				did := [2]string{"never", "never"}
				did[side] = e.Machine + " " + e.Name + " " + both[0].attributes(e)
				all = append(all, divergence(e.T, "only one run logs an event", did))
			}
		}
	}
	return all
}

func (s *shownRun) faultActs() (acts []act) {
	for _, injection := range s.plan.Injections {
		acts = append(acts, act{at: injection.At, gist: injection.Text})
	}
	return acts
}

func (s *shownRun) leaderActs() (acts []act) {
	for _, e := range s.events {
		if e.Name == run.EventRaftState && e.Text("state") == "leader" {
			acts = append(acts, act{at: e.T, gist: e.Machine + " leads " + termOf(e)})
		}
	}
	return acts
}

// logActs omits the enabling of defects, which is the change itself and not its effect.
func (s *shownRun) logActs() (acts []act) {
	for _, e := range s.events {
		if notable(e.Name) && e.Name != run.EventFailpointEnabled {
			gist := strings.TrimSpace(e.Machine + " " + e.Name + " " + cmp.Or(e.Text("state"), e.Text("instance")))
			acts = append(acts, act{e.T, e.Machine, gist, s.attributes(e, "state", "instance")})
		}
	}
	return acts
}
