package drill

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/live"
	"muster/internal/runner/operated"
	"muster/internal/runner/runbook"
	"muster/internal/runner/stage"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/sleep"
	"muster/model/words"
	"muster/registries"
	"muster/scenarios"
)

// targetStage adds polls, an open end and the operator's commands to the stage of a running cluster.
type targetStage struct {
	*live.Target
	drill Drill
	// jobs are the drill's runs, and scenario is that of this one.
	jobs     []scenarios.Job
	scenario scenarios.Scenario
	secrets  []secret.Secret
	// interrupted is closed at the first Ctrl-C.
	interrupted <-chan struct{}

	probes   []probe
	recorder *execution.Recorder
	tracker  *tracker
	polls    live.Polls
	// pollFailure is set if a poll has failed through no fault of its node, which must not pass for an outage.
	pollFailure atomic.Pointer[error]
	// stopped is when the load was stopped, or 0. reported is when a watch last showed that it is alive.
	stopped, reported time.Duration

	// injector is nil in a watch.
	injector *runbook.Injector
	// faults holds the steps that did harm, by number. failed is the step whose command failed, if any.
	faults    map[int]*fault
	failed    []run.Injection
	postponed time.Duration
}

// reportEvery is how often a watch prints that it is still running.
const reportEvery = 10 * time.Minute

func (s *targetStage) watches() bool { return s.injector == nil }

// say prints a line of progress with both clocks, since reports show true time and the cluster's logs the time of day.
func (s *targetStage) say(format string, arguments ...any) {
	fmt.Fprintf(s.drill.Log, "%s %7.1f s  %s\n", time.Now().Format(time.TimeOnly), s.Now().Seconds(),
		words.OneLine(fmt.Sprintf(format, arguments...)))
}

// Boot starts the clients and the polls.
func (s *targetStage) Boot(
	ctx context.Context, deployment execution.Deployment, recorder *execution.Recorder,
) ([]run.Machine, error) {
	isThisRun := func(j scenarios.Job) bool { return j.Scenario.Name == deployment.Scenario }
	s.scenario = s.jobs[slices.IndexFunc(s.jobs, isThisRun)].Scenario
	var names, nodes []string
	for _, p := range s.probes {
		names, nodes = append(names, p.name), append(nodes, p.name+" is "+p.address)
	}
	s.recorder, s.tracker = recorder, newTracker(names, s.say)
	if slices.ContainsFunc(s.probes, func(p probe) bool { return p.noStatus != nil }) {
		s.Listen(s.trackObservers)
	}
	deployment.Load.Stop = 0 // see Advance
	machines, err := s.Target.Boot(ctx, deployment, recorder)
	if err != nil {
		return nil, err
	}
	s.say("%s", strings.Join(nodes, ", "))
	if s.watches() {
		s.say("watching for up to %v; work on the cluster now, and press Ctrl-C when you are done", s.stopAt())
	}
	for _, p := range s.probes {
		s.polls.Go(func(ctx context.Context) { s.poll(ctx, p) })
		if fit.SetsClocks(s.scenario) {
			s.polls.Go(func(ctx context.Context) { s.pollClock(ctx, p) })
		}
	}
	return machines, nil
}

// poll polls a node until ctx ends. It logs changes of the node's role as muster's own node would, since roles and
// reports are derived from these events.
func (s *targetStage) poll(ctx context.Context, p probe) {
	var members []registries.Member
	for _, other := range s.probes {
		member := other.member()
		member.Name = other.name // as the run calls it
		members = append(members, member)
	}
	var last *registries.State // nil while the node does not answer
	for {
		asked := s.Now()
		state, err := p.poll(ctx)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, target.ErrAdapterFailed) {
			s.pollFailure.Store(&err)
			return
		}
		if err != nil {
			last = nil
		}
		answered := s.Now()
		s.tracker.polled(p.name, poll{asked, answered, state, err})
		if err == nil && (last != nil || state.Serves) {
			log := func(text string) {
				s.recorder.Printed(p.name, run.LogLine{T: answered, Boot: 1, Stream: 2, Text: text})
			}
			if last == nil {
				log(stage.Ready(p.address))
			}
			changed := last == nil || state.Leads != last.Leads || state.Term != last.Term
			if changed && p.noStatus == nil && p.registry.Facts().Promises.Leads {
				log(stage.Role(p.address, state))
			}
			if voters, ok := stage.Voters(p.address, state, members); ok {
				if changed || state.Voters != last.Voters {
					log(voters)
				}
			}
			last = &state
		}
		sleep.For(ctx, pollEvery)
	}
}

// trackObservers passes the outcomes of the observers' lists to the tracker, for the nodes that have no status.
func (s *targetStage) trackObservers(line run.LogLine) {
	var record struct {
		Phase       model.Phase
		Call        model.Call
		Node, Error string
	}
	err := json.Unmarshal([]byte(line.Text), &record)
	if err != nil || record.Call != model.Observe || record.Phase == model.Invoke {
		return
	}
	if slices.ContainsFunc(s.probes, func(p probe) bool { return p.name == record.Node && p.noStatus != nil }) {
		s.tracker.observed(record.Node, line.T, record.Error)
	}
}

// stopAt returns when the load stops unless the user interrupts it, or 0 for never.
func (s *targetStage) stopAt() time.Duration {
	switch {
	case s.watches():
		return cmp.Or(s.drill.For, MaxWatch)
	case s.scenario.Load.Stop == 0:
		return 0
	}
	return s.scenario.Load.Stop + s.postponed
}

// Advance sleeps until a true time. It also stops the load, because the clients cannot know that time in advance.
func (s *targetStage) Advance(ctx context.Context, until time.Duration) error {
	if err := s.Target.Advance(ctx, until); err != nil {
		return err
	}
	if failure := s.pollFailure.Load(); failure != nil {
		return *failure
	}
	now, watches := s.Now(), s.watches()
	switch {
	case watches && closed(s.drill.Hurry):
		return ErrHurried
	case s.stopped > 0:
	case s.stopAt() > 0 && now >= s.stopAt() || watches && closed(s.interrupted):
		s.stopped = now
		if watches {
			s.say("the load has stopped; waiting %.0f s for the cluster to settle (a second Ctrl-C skips that)",
				(settled(s.scenario, now, s.tracker.all()) - now).Seconds())
		}
		return s.StopLoad()
	case watches && now >= s.reported+reportEvery:
		s.reported += reportEvery
		s.say("still watching; outages so far: %d", len(s.Unplanned()))
	}
	return nil
}

func closed(signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
		return false
	}
}

// Postponed returns how long commands and recoveries have taken.
func (s *targetStage) Postponed() time.Duration { return s.postponed }

// Over reports whether the run may end.
func (s *targetStage) Over() bool {
	if s.watches() {
		return s.stopped > 0 && s.Now() >= settled(s.scenario, s.stopped, s.tracker.all())
	}
	return s.Now() >= s.scenario.Lasts+s.postponed
}

// Unplanned returns the outages of a watch. With commands the faults are known, so an outage excuses nothing; only a
// command that failed may have done harm that the plan does not show.
func (s *targetStage) Unplanned() []run.Injection {
	if s.watches() {
		return faultsOf(s.tracker.all())
	}
	return s.failed
}

// Finish undoes all faults, ends the clients and removes what they registered.
func (s *targetStage) Finish(ctx context.Context) (execution.Ending, error) {
	s.polls.End()
	var undone error
	if !s.watches() && s.injector.Pending() {
		if !closed(s.interrupted) { // the plan says that these faults last to the end of the history
			undone = s.EndClients()
		}
		undone = errors.Join(undone, s.undoAll(ctx))
	}
	ending, err := s.Target.Finish(ctx)
	if ending.Options == nil { // the clients never started
		return ending, errors.Join(undone, err)
	}
	if !s.watches() {
		if operated.HasFaults(s.scenario) {
			ending.Flags = append(ending.Flags, "--commands", s.drill.Commands.Path(), "--allow-faults")
		}
		ending.Options[run.OptionCommands] = s.drill.Commands.Path()
		return ending, errors.Join(undone, err)
	}
	ending.Flags = append(ending.Flags, "--watch")
	if s.drill.For > 0 {
		ending.Flags = append(ending.Flags, "--for", s.drill.For.String())
	}
	ending.Options["load-stopped"] = cmp.Or(s.stopped, s.Now()).Round(time.Millisecond).String()
	s.say("outages: %d; judging the run", len(s.Unplanned()))
	return ending, err
}

// Close ends the polls and the clients.
func (s *targetStage) Close() error {
	s.polls.End()
	return s.Target.Close()
}
