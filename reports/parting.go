package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// Parting is a divergence: the first difference between two runs in one respect.
type Parting struct {
	At      time.Duration
	Respect string
	// A and B are what each run did there.
	A, B string
}

// act is one step of an actor in a run. Runs are compared by each actor's sequence of acts. Times are ignored, because
// any change to a program shifts them.
type act struct {
	at    time.Duration
	actor string
	// gist is compared. detail is only shown.
	gist, detail string
}

// respects lists the aspects in which two runs are compared.
var respects = []struct {
	name string
	acts func(*shownRun) []act
}{
	{"faults", (*shownRun).faultActs},
	{"leadership", (*shownRun).leaderActs},
	{"node logs", (*shownRun).logActs},
	{"client requests and responses", (*shownRun).clientActs},
	{"failed operations", (*shownRun).failureActs},
}

// firstParting returns the earliest act that differs or is missing in the other run.
func firstParting(a, b []act) (first Parting, parted bool) {
	byActor := map[string][2][]act{}
	for side, acts := range [][]act{a, b} {
		for _, one := range acts {
			both := byActor[one.actor]
			both[side] = append(both[side], one)
			byActor[one.actor] = both
		}
	}
	for _, actor := range slices.Sorted(maps.Keys(byActor)) {
		both, i := byActor[actor], 0
		for i < len(both[0]) && i < len(both[1]) && both[0][i].gist == both[1][i].gist {
			i++
		}
		var times []time.Duration
		said := [2]string{"nothing more", "nothing more"}
		for side, acts := range both {
			if i < len(acts) {
				times = append(times, acts[i].at)
				said[side] = strings.TrimSpace(words.Seconds(acts[i].at) + ": " + acts[i].gist + " " + acts[i].detail)
			}
		}
		if len(times) > 0 && (!parted || slices.Min(times) < first.At) {
			first, parted = Parting{At: slices.Min(times), A: said[0], B: said[1]}, true
		}
	}
	return first, parted
}

// unsharedEvents returns the first of each kind of event that one run logs and the other never does.
func unsharedEvents(a, b *shownRun) (partings []Parting) {
	for side, both := range [][2]*shownRun{{a, b}, {b, a}} {
		known := map[string]bool{run.EventFailpointEnabled: true}
		for _, e := range both[1].events {
			known[e.Name] = true
		}
		for _, e := range both[0].events {
			if notable(e.Name) && !known[e.Name] {
				said := [2]string{"never", "never"}
				said[side], known[e.Name] = e.Machine+" "+e.Name+" "+both[0].attributes(e), true
				partings = append(partings, Parting{e.T, "an event in only one run", said[0], said[1]})
			}
		}
	}
	return partings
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

func (s *shownRun) clientActs() (acts []act) {
	for _, o := range s.operations() {
		acts = append(acts, actOf(o))
	}
	return acts
}

func (s *shownRun) failureActs() (acts []act) {
	for _, o := range s.operations() {
		if o.Completed.Phase != model.OK {
			acts = append(acts, actOf(o))
		}
	}
	return acts
}

func actOf(o model.Operation) act {
	asked := o.Invoked
	gist := fmt.Sprintf("%s %s %s", asked.Client, asked.Call, collectionOf(asked))
	if asked.Instance != nil {
		gist += " " + asked.Instance.Address()
	} else if asked.Data != nil && asked.Data.Key != "" {
		gist += " " + asked.Data.Key
	}
	gist += fmt.Sprintf(" at %s: %s", cmp.Or(o.Completed.Node, asked.Node, "any node"), o.Completed.Phase)
	listed := listedBy(o.Completed)
	if listed != nil {
		gist += fmt.Sprintf(", lists %d", len(listed))
	}
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		gist += "; " + name + " " + listed[name]
	}
	return act{o.Completed.T, asked.Client, gist, o.Completed.Error}
}

// collectionOf returns the name of the service or store that was asked about.
func collectionOf(asked model.Record) string {
	if asked.Data != nil {
		return cmp.Or(asked.Data.Store, "store")
	}
	return asked.Service.Name
}

// listedBy maps an answer's instances or entries to their content. It returns nil if the answer is not a list.
func listedBy(answer model.Record) map[string]string {
	if answer.Instances == nil && (answer.Data == nil || answer.Data.Entries == nil) {
		return nil
	}
	listed := map[string]string{}
	for _, i := range answer.Instances {
		listed[i.Address()] = model.NewWrite(model.Register, i).Shows()
		if !i.Healthy {
			listed[i.Address()] += " unhealthy"
		}
	}
	if answer.Data != nil {
		for _, e := range answer.Data.Entries {
			listed[e.Key+"="+e.Value] = fmt.Sprint("revision ", e.Revision)
		}
	}
	return listed
}
