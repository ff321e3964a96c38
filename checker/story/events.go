package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// event is a fault or a routine operation.
type event struct {
	account.Fault
	// during is when it may have had an effect.
	during span
	// disturbs is set for a fault that had an effect.
	disturbs bool
}

// Faults describes the faults, the routine operations, the exits and the deaths of clients and servers in a run.
// inForce has those of a period, and others the rest.
func Faults(in Input, period span) (inForce, others []account.Fault) {
	all := slices.Concat(faultEvents(in), requestEvents(in), silences(in), serverDeaths(in))
	for _, exit := range in.Plan.Exits {
		text := fmt.Sprintf("%s exited at %s.", exit.Machine, words.Tenths(exit.At))
		all = append(all, newEvent(account.Exit, span{From: exit.At, To: facts.Never}, text, exit.Machine))
	}
	for _, e := range all {
		continues := e.At < period.From && e.during.To > period.From
		if begins := period.From <= e.At && e.At < period.To; begins || continues {
			inForce = append(inForce, e.Fault)
		} else {
			others = append(others, e.Fault)
		}
	}
	return inForce, others
}

func newEvent(kind run.Kind, during span, sentence string, machines ...string) event {
	fault := account.Fault{Kind: kind, Machines: machines, At: during.From, Text: sentence, Sentence: sentence}
	if during.To != facts.Never {
		fault.Length = during.Length()
	}
	return event{Fault: fault, during: during}
}

// silences describes the clients that fell silent on purpose, with one event for those that did so together.
func silences(in Input) (all []event) {
	clientsFrom := map[time.Duration][]string{}
	for client, periods := range facts.Silences(in.History, in.End) {
		for _, s := range periods {
			if from := s.From.Round(time.Second / 10); !model.IsSteady(client) {
				clientsFrom[from] = append(clientsFrom[from], client)
			}
		}
	}
	for _, at := range slices.Sorted(maps.Keys(clientsFrom)) {
		clients := words.SortedNames(clientsFrom[at])
		subject := "The client "
		if len(clients) > 1 {
			subject = "The clients "
		}
		text := fmt.Sprintf("%s%s fell silent at %s.", subject, words.SomeOf(clients), words.Tenths(at))
		all = append(all, newEvent(account.Silence, span{From: at, To: at}, text))
	}
	return all
}

// serverDeaths describes the servers of persistent instances that stopped listening.
func serverDeaths(in Input) (all []event) {
	for i := range in.History.Records {
		if r := &in.History.Records[i]; r.Call == model.ServerGone && !model.IsSteady(r.Client) {
			text := fmt.Sprintf("The server of a persistent instance stopped at %s.", words.Tenths(r.T))
			all = append(all, newEvent(account.Death, span{From: r.T, To: r.T}, text))
		}
	}
	return all
}

const (
	// maxDelays is how many delays of one fault are events of their own.
	maxDelays = 3
	// delaysAfter is how long before a delay the operation that it affects may have been called.
	delaysAfter = 3 * time.Second
)

// faultEvents describes the injected faults. A step that only ends faults is part of their sentences, but a boot may
// need its own.
func faultEvents(in Input) (all []event) {
	merged := map[int]bool{}
	var steps []run.Injection
	var numbers []int // of each of those in the plan
	for i, step := range in.Plan.Injections {
		for _, s := range step.WithDeferred() {
			steps = append(steps, s)
			numbers = append(numbers, i+1)
		}
	}
	slowRemedies := slices.DeleteFunc(slices.Clone(steps), func(s run.Injection) bool { return !isSlowRemedy(s) })
	delaysOf, _ := facts.Grouped(in.Delays, func(d run.Delay) int { return d.Fault }, cmp.Compare[int])
	leaderAt := leadersOf(in.Events)
	for i, s := range steps {
		startsNodes := s.Kind.Has(run.Boots) && len(s.Machines) > 0
		isImplied := s.Ends() && !startsNodes && !isTroubled(s)
		if s.Skipped != "" || merged[i] || isImplied {
			continue
		}
		stated := asBegun(slowRemedies, s)
		boots := bootsAfter(steps, i)
		e := newEvent(s.Kind, facts.InForce(s), describeStep(in.Run, stated, len(boots) > 0), s.Machines...)
		e.Text = s.Text
		e.disturbs = s.HadEffect && s.Harms()
		if len(boots) == 1 {
			if text, fits := describeReboot(in.Run, stated, asBegun(slowRemedies, steps[boots[0]])); fits {
				merged[boots[0]] = true
				e.Sentence = text
			}
		}
		if isTroubled(s) {
			e.Sentence = describeAttempts(in, s)
		}
		if e.OfLeader = slices.Equal(s.Machines, []string{leaderAt(s.At)}) && len(s.Down) == 0; e.OfLeader {
			e.Sentence = withLeader(e.Fault)
		}
		if len(s.Down) > 0 {
			e.Sentence += fmt.Sprintf(" %s %s already down or paused.", words.ListOf(s.Down), words.Were(len(s.Down)))
		}
		delays := delaysOf[numbers[i]]
		if len(delays) > maxDelays {
			delays = nil
		}
		if !s.Kind.HasOnly(run.DelaysGoroutine) || len(delays) == 0 { // otherwise the delay says it all
			all = append(all, e)
		}
		for _, d := range delays {
			e = newEvent(s.Kind, span{From: d.T - delaysAfter, To: d.T},
				fmt.Sprintf("At %s on %s.", words.Seconds(d.T), d), s.Machines...)
			e.At = d.T
			e.disturbs = true
			all = append(all, e)
		}
	}
	return all
}

// leadersOf returns a function that gives the node that was the last to be elected before a moment, unless it has
// stepped down or started again since.
func leadersOf(events []run.NodeEvent) func(time.Duration) string {
	var changes []time.Duration
	leaders := []string{""} // before each change, and after the last
	for _, e := range events {
		switch {
		case e.Name != run.EventRaftState && e.Name != run.EventNodeStart:
		case e.Text("state") == "leader":
			changes = append(changes, e.T)
			leaders = append(leaders, e.Machine)
		case e.Machine == leaders[len(changes)]:
			changes = append(changes, e.T)
			leaders = append(leaders, "")
		}
	}
	return func(at time.Duration) string {
		before, _ := slices.BinarySearch(changes, at)
		return leaders[before]
	}
}

func isSlowRemedy(s run.Injection) bool { return s.Ends() && s.Began > 0 && !s.Kind.IsOperation() }

// asBegun returns a step with the time at which it began if it is a remedy, or else at which its remedy did. A slow
// restart is recorded only once the node serves again, but the table counts that time as part of the recovery.
func asBegun(slowRemedies []run.Injection, s run.Injection) run.Injection {
	if isSlowRemedy(s) {
		s.At = s.Began
		s.Until = min(s.Until, s.Began)
		return s
	}
	for _, remedy := range slowRemedies {
		if remedy.At == s.Until && remedy.Began >= s.At {
			s.Until = remedy.Began
			break
		}
	}
	return s
}

// bootsAfter returns the indices of the steps that booted the machines which the i-th step took down.
func bootsAfter(steps []run.Injection, i int) (boots []int) {
	s := steps[i]
	if !s.Kind.NeedsBoot() {
		return nil
	}
	down := slices.Clone(s.Machines)
	for j := i + 1; j < len(steps) && len(down) > 0; j++ {
		later := steps[j]
		if later.Skipped != "" || !slices.Contains(s.Kind.UndoneBy(), later.Kind) {
			continue
		}
		had := len(down)
		down = slices.DeleteFunc(down, func(machine string) bool { return slices.Contains(later.Machines, machine) })
		if len(down) < had {
			boots = append(boots, j)
		}
	}
	return boots
}
