package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// A trial adds its steps to those of its survey, and ends with it:
//
//	survey   warm-up |-- steps --|<- afterSteps ->|<- bound ->| steady calls
//	         |<------- its calls are tried ------>|
//	trial                  fault | restart
const (
	// afterSteps is the time in which a survey's nodes recover from its last step.
	afterSteps = 3 * time.Second
	// restartDelay is the time from the fault of a trial to the restart. Later writes would replace the damaged files.
	restartDelay = 100 * time.Millisecond
	// tornWithin is how long a torn crash may wait for a write.
	tornWithin = 2 * time.Second
)

// everyPlace returns the family that cuts the power at each call that changes a disk, and fails that call.
func everyPlace() Family {
	return Family{
		Name: "every-place",
		Claim: "Wherever a node changes its disk, a power cut or an I/O error loses no acknowledged write, and the " +
			"node serves again.",
		Source: "Pillai et al., All File Systems Are Not Created Equal (OSDI 2014); Rebello et al., Can Applications " +
			"Recover from fsync Failures? (USENIX ATC 2020).",
		Limits: []string{
			"Code that a shutdown, a failover, a power cut and a rejoin do not reach, such as the handling of an " +
				"I/O error.",
			"Power cuts that keep some unsynced file names and lose others.",
		},
		Unit:     "places",
		Members:  diskSurveys,
		Branches: atEachPlace,
	}
}

// diskSurveys returns short runs that reach the code for the disk: the first start, elections, snapshots, compaction,
// recovery and a rejoin. The first survey that reaches a place gets it, so those with more data at stake come first.
func diskSurveys() []Trial {
	const from = Forming + 4*time.Second
	return []Trial{
		diskSurvey("a shutdown", At(from, Terminate(Follower)), At(from+2*time.Second, Restart(Victims))),
		diskSurvey("a failover", At(from, Isolate(Leader)), At(from+4*time.Second, Heal())),
		diskSurvey("a power cut", At(from, TornCrash(Leader)), At(from+tornWithin, Crash(Followers)),
			At(from+tornWithin+restartDelay, Restart(Victims))),
		diskSurvey("the rejoin of a node without its data",
			At(from, WipeDisk(Follower)), At(from+restartDelay, Restart(Victims))),
	}
}

// diskSurvey returns a survey with a light load of persistent instances, which stops once the calls have been tried.
func diskSurvey(of string, plan ...Step) Trial {
	triedUntil := plan[len(plan)-1].At + afterSteps
	s := newSurvey(Scenario{
		Claim:    "The cluster loses nothing in " + of + ".",
		Profiles: bothProfiles,
		Load: model.Load{
			PersistentClients: 3, PersistentServices: 1, OperationsPerSecond: 12, ReadShare: 0.2,
			ReadModes: []model.ReadMode{model.ReadLinearizable}, Timeout: time.Second,
			BeatInterval: defaultLoad().BeatInterval, ObserveInterval: time.Second, WarmUp: Forming,
		},
		Plan: append(plan, At(triedUntil, Heal())), // the schedule must leave time for the latest trial
		Bounds: history.Bounds{
			Converge: tightBounds.Converge, Detect: tightBounds.Converge, Sync: 3 * time.Second,
			MinOperations: fewOperations,
		},
		Expect: Expect{
			verdict.Linearizable: verdict.Holds, verdict.Durable: verdict.Holds, verdict.AsWritten: verdict.Holds,
			verdict.Available: verdict.Holds, verdict.Exercised: verdict.Holds,
		},
	}, triedUntil)
	s.Plan = plan
	s.open.lasts = false
	s.Cluster.StartWithin = 0 // a fault cannot wait for a call of a node that has not started
	return Trial{Scenario: s}
}

// latestCalls returns the sites that change a disk by their names, each with the latest time that a trial can hit.
func (s Scenario) latestCalls(sites []Site, timesOf func(Site) []time.Duration) map[string]Site {
	latest := map[string]Site{}
	for _, site := range sites {
		site.Times = slices.DeleteFunc(slices.Clone(timesOf(site)), func(at time.Duration) bool {
			return !s.canAimAt(callOf(site), at)
		})
		if callOf(site) == SendCall || len(site.Times) == 0 {
			continue
		}
		site.Times = site.Times[len(site.Times)-1:]
		if other, isKnown := latest[site.Call]; !isKnown || other.Times[0] < site.Times[0] {
			latest[site.Call] = site
		}
	}
	return latest
}

// atEachPlace returns the trials at the latest call of each site that changes a disk. To tear a write, it takes the
// latest one that can tear.
func atEachPlace(survey Scenario, sites []Site) (trials []Trial) {
	latest := survey.latestCalls(sites, func(s Site) []time.Duration { return s.Times })
	tearable := survey.latestCalls(sites, func(s Site) []time.Duration { return s.TearableTimes })
	isContinuedAt := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		site := latest[name]
		for _, survives := range survivalsAfter(callOf(site), survey.Cluster.Disk) {
			site := site
			if torn, canTear := tearable[name]; canTear && survives == run.SurviveTorn {
				site = torn
			}
			node := Node(site.Node)
			cut := CrashAfterCall(node, site.Call)
			cut.Delay = restartDelay / 2 // a sync takes some time
			cut.Survives = survives
			what := "loses power, and of its unsynced changes " + survives.Words()
			restart := []Fault{Restart(node)}
			if survives == run.SurviveNothing { // no peer's memory may hide what the disks have lost
				what = "and its peers lose power, and all that they have not synced"
				restart = slices.Concat(survey.crashesOfOthers(site.Node), []Fault{Restart(Victims)})
			}
			trials = append(trials, survey.trialAt(site, what, cut, restart...))
		}
		node := Node(site.Node)
		fail := FailCall(node, site.Call)
		trials = append(trials, survey.trialAt(site, "gets an I/O error and is restarted", fail,
			DiskRepair(node), Kill(node), Restart(node)))
		// A restart would hide that a node is stuck. How it continues depends little on its outer callers.
		if handler := callOf(site) + nearestCallers(site); !isContinuedAt[handler] {
			isContinuedAt[handler] = true
			continued := survey.trialAt(site, "gets an I/O error", fail, DiskRepair(node), Restart(node))
			continued.OutlivesDiskError = true
			trials = append(trials, continued)
		}
	}
	return trials
}

// canAimAt reports whether a trial can hit a call of a survey. It cannot if the call ends within a step.
func (s Scenario) canAimAt(call string, at time.Duration) bool {
	takesTime := call == "sync" && s.Cluster.Disk.Reorders()
	contains := func(step Step) bool {
		if step.Fault.Kind.Has(run.Terminates) { // the program runs until it first waits
			return at == step.At && !takesTime
		}
		return step.Fault.Kind.Has(run.DuringWrite) && step.At <= at && at <= step.At+tornWithin
	}
	return at+restartDelay <= s.lastFault()+afterSteps && !slices.ContainsFunc(s.Plan, contains)
}

// survivalsAfter returns what may survive a power cut just after a call. It leaves out what gives the same disk as a
// cut at an earlier or a later call: only a write can be torn, and only a write or a sync adds to what can be lost.
func survivalsAfter(call string, disk Disk) []run.Survival {
	switch {
	case call == "write":
		return []run.Survival{run.SurviveNothing, run.SurviveTorn}
	case call == "sync":
		return []run.Survival{run.SurviveNothing}
	case !disk.Reorders():
		return []run.Survival{run.SurviveEverything}
	case call == "create":
		return []run.Survival{run.SurviveNames}
	}
	return []run.Survival{run.SurviveNames, run.SurviveEverything}
}

// crashesOfOthers returns the faults that cut the power of all other members.
func (s Scenario) crashesOfOthers(node int) (faults []Fault) {
	for number := 1; number <= s.Cluster.Nodes; number++ {
		if number != node {
			crash := Crash(Node(number))
			crash.Survives = run.SurviveNothing
			faults = append(faults, crash)
		}
	}
	return faults
}

// trialAt returns the survey with a fault at the call of a site, and with the faults that follow it. Of these, the
// crashes come at once. what says what happens to the node.
func (s Scenario) trialAt(site Site, what string, fault Fault, then ...Fault) Trial {
	at := max(site.Times[0]-1, 0).Truncate(time.Microsecond)
	before := len(slices.DeleteFunc(slices.Clone(s.Plan), func(step Step) bool {
		beginsCall := step.At == site.Times[0] && step.Fault.Kind.Has(run.Terminates)
		mustBeArmed := beginsCall && !fault.Kind.Has(run.CutsPower) // a crash would wait for the call
		return step.At > site.Times[0] || mustBeArmed
	}))
	if before > 0 { // a restart makes its first calls at once
		at = max(at, s.Plan[before-1].At)
	}
	var later Plan
	for _, f := range then {
		if f.Kind.Has(run.CutsPower) {
			later = append(later, At(at, f))
		} else {
			later = append(later, At(at+restartDelay, f))
		}
	}
	for _, step := range s.Plan[before:] {
		if step.At == site.Times[0] { // its role would be drawn again, now that it has another position
			step.Fault.On = Side(Node(site.Node))
		}
		later = append(later, step)
	}
	slices.SortStableFunc(later, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	for i := range later {
		later[i].Fault.Optional = !later[i].Fault.Kind.Ends() // its target may be down
	}
	s.Plan = slices.Concat(s.Plan[:before], Plan{At(at, fault)}, later)
	s.Claim = fmt.Sprintf("The cluster recovers if, at the %s in %s, %s %s.", callOf(site), nearestCallers(site),
		NodeName(site.Node), what)
	return Trial{
		Places: []string{site.Call}, Target: diskTargets[callOf(site)], Faults: []string{"the node " + what},
		Site: site, Scenario: s,
	}
}

// diskTargets describes the calls that change a disk.
var diskTargets = map[string]string{
	"create": "creating a file or folder", "write": "writing to a file", "sync": "syncing a file or folder",
	"rename": "renaming a file", "remove": "removing a file", "truncate": "truncating a file",
}

// callOf returns the kind of a site's call, such as "sync".
func callOf(site Site) string {
	call, _, _ := strings.Cut(site.Call, " ")
	return call
}

// nearestCallers returns the innermost functions of a site, with their lines.
func nearestCallers(site Site) string {
	source := site.Source()
	return cmp.Or(strings.Join(source[:min(len(source), 2)], " from "), "the standard library")
}
