package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// everyPlace returns the family that cuts the power at, and fails, each call that changes a disk.
func everyPlace() Family {
	return Family{
		Name: "every-place",
		Claim: "Wherever a node changes its disk, a power cut or an I/O error loses no acknowledged write, and the " +
			"node serves again after a restart.",
		Source: "Pillai et al., All File Systems Are Not Created Equal (OSDI 2014); Rebello et al., Can Applications " +
			"Recover from fsync Failures? (USENIX ATC 2020).",
		Unit:     "places",
		Members:  diskSurveys,
		Branches: atEachPlace,
	}
}

// diskSurveys returns short runs that reach the code for the disk. The last step of each ends the time in which its
// calls are tried. The first survey that reaches a place gets it, so those with more data at stake come first.
func diskSurveys() []Trial {
	const from = warmUp + 2*time.Second
	survey := func(of string, plan ...Step) Trial {
		load := defaultLoad()
		load.EphemeralClients = 1
		load.EphemeralServices = 1
		load.Leaving = 0
		load.PersistentClients = 3
		load.PersistentServices = 1
		load.OperationsPerSecond = 12
		load.ReadShare = 0.3
		load.ObserveInterval = time.Second
		load.Variety = model.Variety{}
		return Trial{Scenario: withDefaults(Scenario{
			Claim:    "The cluster loses nothing in " + of + ".",
			Profiles: bothProfiles,
			Load:     load,
			Plan:     plan,
			Bounds:   tightBounds,
			Expect:   expectCorrect.Without(verdict.Expiry).Without(verdict.Pushed).Without(verdict.Scoped),
		})}
	}
	end := func(at time.Duration) Step { return At(at, Restart(Victims)) }
	return []Trial{
		survey("a failover",
			At(from, Isolate(Leader)), At(from+4*time.Second, Heal()), end(from+7*time.Second)),
		survey("the recovery from a power cut",
			At(from, TornCrash(Leader)), At(from+2*time.Second, Crash(Followers)),
			At(from+3*time.Second, Restart(Victims)), end(from+7*time.Second)),
		survey("a shutdown",
			At(from, Terminate(Follower)), At(from+3*time.Second, Restart(Victims)), end(from+6*time.Second)),
		survey("the rejoin of a node without data",
			At(from, WipeDisk(Follower)), At(from+time.Second, Restart(Victims)), end(from+5*time.Second)),
		survey("its first start", end(from)),
	}
}

// restartDelay is the time from the fault of a trial to the restart. Later writes would overwrite the damage.
const restartDelay = 100 * time.Millisecond

// atEachPlace returns the trials at the latest call of each site that changes a disk.
func atEachPlace(survey Scenario, sites []Site) (trials []Trial) {
	latest := map[string]Site{}
	for _, site := range sites {
		site.Times = slices.DeleteFunc(slices.Clone(site.Times), func(at time.Duration) bool { return !survey.isFree(at) })
		call, _, _ := Parameters{Call: site.Call}.CallSite()
		if call == SendCall || len(site.Times) == 0 {
			continue
		}
		site.Times = site.Times[len(site.Times)-1:]
		if other, isKnown := latest[site.Call]; !isKnown || other.Times[0] < site.Times[0] {
			latest[site.Call] = site
		}
	}
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		trials = append(trials, atPlace(survey, latest[name])...)
	}
	return trials
}

// isFree reports whether a survey leaves room for the steps of a trial at a time.
func (s Scenario) isFree(at time.Duration) bool {
	waits := func(step Step) bool { // it runs the machines until a write comes
		return step.Fault.Kind.Has(run.DuringWrite) && step.At <= at && at <= step.At+2*time.Second
	}
	return at+restartDelay < s.Plan[len(s.Plan)-1].At && !slices.ContainsFunc(s.Plan, waits)
}

// atPlace returns the trials at one call.
func atPlace(survey Scenario, site Site) (trials []Trial) {
	node := Node(site.Node)
	at := max(site.Times[0]-1, 0).Truncate(time.Microsecond)
	call, _, _ := Parameters{Call: site.Call}.CallSite()
	where := call
	if source := site.Source(); len(source) > 0 {
		where += " in " + strings.Join(source[:min(len(source), 2)], " from ")
	}
	add := func(what string, fault Fault, then ...Fault) {
		steps := Plan{At(at, fault)}
		for _, f := range then {
			steps = append(steps, At(at+restartDelay, f))
		}
		s := survey.withSteps(steps)
		s.Claim = fmt.Sprintf("The cluster recovers if %s, at the %s.", fmt.Sprintf(what, NodeName(site.Node)), where)
		trials = append(trials, Trial{Places: []string{site.Call}, Site: site, Scenario: s})
	}
	cut := CrashAfterCall(node, site.Call)
	cut.Delay = time.Millisecond
	add("%s loses power", cut, Restart(node))
	add("%s gets an I/O error", FailCall(node, site.Call), DiskRepair(node), Kill(node), Restart(node))
	return trials
}

// withSteps returns the scenario with further steps. All faults after the first of them are optional, since their
// targets may be down.
func (s Scenario) withSteps(steps Plan) Scenario {
	s.Plan = slices.Concat(s.Plan, steps)
	slices.SortStableFunc(s.Plan, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	first := slices.IndexFunc(s.Plan, func(step Step) bool { return step.Fault.Call != "" })
	for i := first + 1; i < len(s.Plan); i++ {
		s.Plan[i].Fault.Optional = !s.Plan[i].Fault.Kind.Ends()
	}
	return s
}
