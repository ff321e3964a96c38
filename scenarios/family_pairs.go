package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/model/run"
	"muster/model/words"
)

// The family every-pair crosses the sorts of faults. Each pair has a run, with a round for each arrangement:
//
//	first    |========|  |====|               |======|  ...
//	second     |====|       |=====|             |==|    ...
//	                              |<- calm ->|              |<- calm ->| old state is used | the leader dies
//
// Each form also has a run in which it outlasts the system's timers. family_pairs_load.go has the clients and the end.

// everyPair returns the family.
func everyPair() Family {
	return Family{
		Name: "every-pair",
		Claim: "The registry keeps its guarantees under every pair of faults at each role, and under each fault that " +
			"outlasts its timers. What is older than the faults still works afterwards.",
		Source: "Alquraan et al., An Analysis of Network-Partitioning Failures in Cloud Systems (OSDI 2018): most " +
			"failures need few events, in a certain order and at a certain role.",
		Limits: []string{
			"Three or more faults at once.",
			"Each form of a fault in each pair. The forms, such as a kill and a power cut, take turns.",
			"Faults in a cluster that begins with more than three nodes.",
		},
		Unit:    "pairs and long faults",
		Members: pairMembers,
	}
}

// faultSort is a class of faults that leave similar state behind.
type faultSort struct {
	// name is part of the claims of trials, and description is for the family's page.
	name, description string
	// forms returns the faults of the sort, the most common one first.
	forms func(target) []Fault
}

// faultSorts returns all sorts. The earlier one of a pair is its first fault, so those that stop nodes come last.
func faultSorts() []faultSort {
	return []faultSort{
		{"a clock ahead", "a clock that jumps ahead", func(t target) []Fault {
			return []Fault{ClockJump(t.node, time.Hour)}
		}},
		{"a clock behind", "a clock that jumps back or stops", func(t target) []Fault {
			return []Fault{ClockJump(t.node, -time.Hour), ClockFreeze(t.node)}
		}},
		{"a slow link", "a slow network link", func(t target) []Fault {
			return []Fault{SlowLink(t.node, Others, 300*time.Millisecond)}
		}},
		{"a cut that drops", "a partition that drops packets", func(t target) []Fault {
			return []Fault{Isolate(t.node), t.cutFrom(t.peer), t.cutFrom(Clients), HalfOpen(Cut(t.node, t.peer))}
		}},
		{"a cut that rejects", "a partition that rejects packets", func(t target) []Fault {
			return []Fault{Rejecting(Isolate(t.node)), Rejecting(t.cutFrom(t.peer)), Rejecting(t.cutFrom(Clients))}
		}},
		{"a pause", "a pause of a process or its disk", func(t target) []Fault {
			return []Fault{Pause(t.node), SlowDisk(t.node, diskStall)}
		}},
		{"a restart", "a restart of one node", func(t target) []Fault {
			return []Fault{Kill(t.node), Terminate(t.node), Crash(t.node)}
		}},
		{"a rejoin", "a restart with an empty disk", func(t target) []Fault { return []Fault{WipeDisk(t.node)} }},
		{"a restart of a majority", "a restart of most or all nodes", func(t target) []Fault {
			return []Fault{Kill(t.rest...), Crash(All), Kill(All)}
		}},
	}
}

// step returns a step with one of the sort's forms. It is optional, since a slow system may have no leader yet.
func (s faultSort) step(t target, form int, from, until time.Duration) Step {
	forms := s.forms(t)
	fault := forms[form%len(forms)]
	fault.Optional = true
	fault.For = until - from
	return At(from, fault)
}

// target is the node at which a fault aims, one other node, and both other nodes.
type target struct {
	node, peer Role
	rest       []Role
}

var (
	atLeader   = target{Leader, Follower, Side(Followers)}
	atFollower = target{Follower, Leader, Side(Leader, Follower)}
)

// atNode returns a target that stays the same whoever leads. The nodes take turns.
func atNode(turn int) target {
	after := func(steps int) Role { return Node((turn+steps)%pairNodes + 1) }
	return target{after(0), after(1), Side(after(1), after(2))}
}

func (t target) cutFrom(other Role) Fault { return Partition(Side(t.node), Side(other)) }

// arrangement says where and when the first and the second fault of a pair come, in seconds since its round began.
type arrangement [2]struct {
	target
	from, until time.Duration
}

// arrangements returns the ways in which two faults meet. They need no role for the owner of an instance or the node of
// a client, because every node is both in each of them.
func arrangements(turn int) []arrangement {
	return []arrangement{
		{{atLeader, 0, 13}, {atLeader, 4, 10}},        // at the leader, or at its successor
		{{atFollower, 0, 5}, {atLeader, 4, 11}},       // a node that lags returns for the election
		{{atLeader, 0, 12}, {atFollower, 4, 8}},       // at two nodes
		{{atNode(turn), 3, 10}, {atNode(turn), 0, 5}}, // at one node, the other way round
	}
}

const (
	pairNodes = 3
	// diskStall is how long a stalled disk takes for a sync. Only the most patient clients wait longer.
	diskStall = 8 * time.Second
	// pairFrom is when the first fault comes. All nodes know the first writes by then.
	pairFrom = warmUp + 6*time.Second
	// pairWatch is the time between two rounds, and that for which lists are watched once they must have converged.
	pairWatch = pairObserveInterval + time.Second
)

// pairRounds returns the two faults of each arrangement of a pair, in order. The first round has the most common forms.
// turn chooses those of the others.
func pairRounds(pair [2]faultSort, turn int, converge time.Duration) (rounds []Plan) {
	from := pairFrom
	for i, places := range arrangements(turn) {
		var round Plan
		for j, place := range places {
			form := min(i, 1) * (turn + i + j)
			round = append(round,
				pair[j].step(place.target, form, from+place.from*time.Second, from+place.until*time.Second))
		}
		slices.SortStableFunc(round, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
		earlier, later := &round[0], &round[1]
		if earlier.Fault.Kind.Has(run.ErasesData) && later.Fault.Kind.Has(run.ErasesData) {
			earlier.Fault.On = Side(atNode(turn + i).node) // no system survives the loss of a majority's disks
			later.Fault.On = earlier.Fault.On
		}
		if i == 0 && earlier.Fault.Kind.Family() == run.ClockFamily {
			later.At = earlier.At // no successor comes, and only this spoils the leases that the leader has just got
		}
		if earlier.Fault.mayHide(later.Fault) { // it then hits them as they recover
			earlier.Fault.For = later.At - earlier.At - time.Second
		}
		rounds = append(rounds, round)
		from = round.expanded().lastTime() + pairWatch
		if i%2 == 1 { // calm is most of a run's length, and the harm to lists outlasts a round
			from += converge
		}
	}
	return rounds
}

// mayHide reports whether a later fault that stops nodes may find that this one has stopped them already.
func (f Fault) mayHide(later Fault) bool {
	hitsSeveral := func(roles []Role) bool { return len(roles) > 1 || roles[0] == All || roles[0] == Followers }
	if !f.Kind.Stops() || !later.Kind.Stops() {
		return false
	}
	return hitsSeveral(f.On) || hitsSeveral(later.On) || f.On[0] == later.On[0]
}

// lastTime returns the time of the last step.
func (p Plan) lastTime() time.Duration { return p[len(p)-1].At }

// pairMembers returns a trial for each pair, for each long fault, and for each sort beside changes of the members.
// These three classes catch different bugs, so they take turns. In each, the sorts that disturb most come first.
func pairMembers() []Trial {
	sorts := faultSorts()
	var pairs, long, ofMembers []Trial
	for distance := len(sorts) - 1; distance >= 0; distance-- {
		for i := range len(sorts) - distance {
			pairs = append(pairs, pairTrial([2]faultSort{sorts[i], sorts[i+distance]}, len(pairs)))
		}
	}
	for turn, sort := range slices.Backward(sorts) {
		for form, fault := range sort.forms(atLeader) {
			if form == 0 || !fault.Kind.Stops() { // all stops look alike later
				long = append(long, longTrial(sort, []target{atLeader, atFollower}[form%2], form))
			}
		}
		ofMembers = append(ofMembers, memberTrial(sort, turn))
	}
	return inTurns(pairs, long, ofMembers)
}

// inTurns returns the first trial of each class, then the second of each, and so on.
func inTurns(classes ...[]Trial) (all []Trial) {
	for i := 0; slices.ContainsFunc(classes, func(class []Trial) bool { return i < len(class) }); i++ {
		for _, class := range classes {
			all = append(all, class[min(i, len(class)):min(i+1, len(class))]...)
		}
	}
	return all
}

// pairTrial returns the trial of a pair. A sort that meets itself also meets all features of the registry, and must
// leak nothing.
func pairTrial(pair [2]faultSort, turn int) Trial {
	place := pair[0].name + " and " + pair[1].name
	isRepeated := pair[0].name == pair[1].name
	if isRepeated {
		place = pair[0].name + " twice"
	}
	const aim = "the leader and a follower, with the faults in pairs"
	return timedTrial(place, aim, pair[:], func(timing Timing) Scenario {
		s := aroundFaults(pairRounds(pair, turn, timing.Converge), timing)
		if isRepeated {
			return withAllFeatures(s, timing)
		}
		return withHabits(s, turn)
	})
}

// longTrial returns the trial in which one form of a sort lasts until the effects of all timers have been seen.
func longTrial(sort faultSort, t target, form int) Trial {
	fault := sort.forms(t)[form]
	var roles []string
	for _, role := range fault.Roles() {
		roles = append(roles, string(role))
	}
	place := fmt.Sprintf("%s (%s of %s), beyond all timers", sort.name, fault.Kind, words.ListOf(roles))
	const aim = "the leader or followers, for longer than the system's timers"
	return timedTrial(place, aim, []faultSort{sort}, func(timing Timing) Scenario {
		step := sort.step(t, form, pairFrom, pairFrom+timing.Longest+2*timing.Converge)
		s := aroundFaults([]Plan{{step}}, timing)
		if fault.Kind.Has(run.Pauses) { // only a silent node makes its clients and peers wait
			return withImpatientClients(s)
		}
		return s
	})
}

// timedTrial returns a trial whose scenario depends on the system's timing.
func timedTrial(place, aim string, sorts []faultSort, build func(Timing) Scenario) Trial {
	timed := func(timing Timing) Scenario {
		timing.Converge = cmp.Or(timing.Converge, tightBounds.Converge)
		s := build(timing)
		s.Claim = fmt.Sprintf("The registry keeps its guarantees under %s.", place)
		return s
	}
	s := timed(Timing{Longest: LongQuiet})
	trial := Trial{Places: []string{place}, Target: aim, Scenario: s, Timed: timed}
	trial.UsualSizes = needsUsualSizes(s.Plan)
	for _, sort := range sorts {
		trial.Faults = append(trial.Faults, sort.description)
	}
	return trial
}

// needsUsualSizes reports whether the smallest sizes do not suit the faults of a member. Over a slow link, a message
// for each client takes longer than the bounds allow. With a wrong clock, they repay their cost only in a restart.
func needsUsualSizes(plan Plan) bool {
	var isSlow, hasWrongClock, restarts bool
	for _, step := range plan {
		kind := step.Fault.Kind
		isSlow = isSlow || kind.Has(run.DelaysPackets)
		hasWrongClock = hasWrongClock || kind.Family() == run.ClockFamily
		isOfPair := step.Fault.Optional
		if isOfPair && kind.NeedsBoot() {
			restarts = true
		}
	}
	onlyMovesClocks := hasWrongClock && !restarts
	return isSlow || onlyMovesClocks
}
