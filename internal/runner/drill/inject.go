package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/runbook"
	"muster/internal/runner/target"
	"muster/model/run"
)

// CommandsLog is the name of the log with the commands and their output, as if it were a machine's.
const CommandsLog = "commands"

// fault is a step that did harm.
type fault struct {
	execution.Injection
	began  time.Duration
	undone bool
}

// Inject runs the commands of a step. A fault begins when its commands start, and ends when the nodes serve again.
//
// No fault is injected into a cluster that should be healthy but is not: a rolling restart would take its majority.
func (s *targetStage) Inject(ctx context.Context, injection execution.Injection) (at time.Duration, err error) {
	due := s.Now()
	defer func() { s.postponed += s.Now() - due }()
	if injection.Kind.Ends() {
		if err := s.injector.Inject(ctx, injection); err != nil {
			return 0, err
		}
		for _, number := range injection.Undone {
			s.faults[number].undone = true
		}
		err := s.awaitServing(ctx, s.Now())
		return s.Now(), err
	}
	if err := s.awaitServing(ctx, due-pollEvery-pollTimeout); err != nil {
		return 0, fmt.Errorf("the cluster is not healthy: %w", err)
	}
	began := s.Now()
	if err := s.injector.Inject(ctx, injection); err != nil {
		s.failed = []run.Injection{{
			At: began, Kind: injection.Kind, Machines: injection.Machines, Evidence: "its command failed",
			Text: fmt.Sprintf("%s %s", injection.Kind, strings.Join(injection.Machines, ", ")),
		}}
		return 0, err
	}
	s.faults[injection.Number] = &fault{Injection: injection, began: began}
	return began, nil
}

// Toggle lifts or restores an intermittent cut.
func (s *targetStage) Toggle(ctx context.Context, number int, active bool) error {
	return s.injector.Toggle(ctx, number, active)
}

// awaitServing waits until every node has served since a time, unless a fault in force may prevent that.
func (s *targetStage) awaitServing(ctx context.Context, since time.Duration) error {
	for _, f := range s.faults {
		kind := f.Kind.Fault()
		if !f.undone && (kind.Stops() || kind.MayCauseExit() || kind.Has(run.SeversLinks)) {
			return nil
		}
	}
	within := s.drill.Commands.ReadyWithin
	for limit := s.Now() + within; ; {
		missing, certain := s.tracker.notServing(since)
		switch failure := s.pollFailure.Load(); {
		case failure != nil:
			return *failure
		case len(missing) == 0:
			return nil
		case s.Now() >= limit && certain: // a poll that is still open may be the only evidence of the fault
			err := fmt.Errorf("%s did not serve within %v (ready_within)", strings.Join(missing, ", "), within)
			s.say("%v", err) // the verdicts follow only after the attempts to empty the namespace
			return err
		}
		if err := s.Target.Advance(ctx, s.Now()+pollEvery/5); err != nil {
			return err
		}
	}
}

// execute runs a command, and records it with its output.
func (s *targetStage) execute(ctx context.Context, c runbook.Command) error {
	record := func(at time.Duration, text string) {
		s.recorder.Printed(CommandsLog, run.LogLine{T: at, Boot: 1, Stream: 1, Text: c.Machine + ": " + text})
	}
	shown, began := "$ "+c.Shown(s.secrets), time.Now()
	s.say("%s: %s", c.Machine, shown)
	record(s.Now(), shown)
	output, err := c.Execute(ctx, s.secrets)
	for line := range strings.Lines(output) {
		record(s.Now(), strings.TrimRight(line, "\r\n"))
	}
	if err != nil {
		s.say("%s: failed: %v", c.Machine, err)
		record(s.Now(), "failed: "+err.Error())
		return err
	}
	record(s.Now(), fmt.Sprintf("succeeded after %.1f s", time.Since(began).Seconds()))
	return nil
}

// Evidence reports what the polls saw of a fault. A command that exits with 0 may have done nothing, or have hit
// another node, so a fault that polls can see has an effect only if they saw it.
func (s *targetStage) Evidence(number int) execution.Evidence {
	f := s.faults[number]
	if f == nil {
		return execution.Evidence{Text: "not injected"}
	}
	stops := f.Kind.Stops()
	var seen []string
	unseen := slices.Clone(f.Machines)
	for _, o := range s.tracker.all() {
		if at := slices.Index(unseen, o.node); at >= 0 && (o.open() || o.until > f.began) && (o.silent || !stops) {
			seen, unseen = append(seen, o.node+" "+o.why), slices.Delete(unseen, at, at+1)
		}
	}
	switch {
	case stops && len(unseen) > 0, len(seen) == 0 && f.Kind == run.KindIsolate && s.showsIsolation():
		return execution.Evidence{Text: fmt.Sprintf("the commands succeeded, but polls saw no change at %s; "+
			"check the commands and the nodes' names", strings.Join(unseen, ", "))}
	case len(seen) == 0:
		return execution.Evidence{HadEffect: true, Text: "the commands succeeded; polls saw no change"}
	}
	return execution.Evidence{HadEffect: true, Text: "the commands succeeded; " + strings.Join(seen, "; ")}
}

// showsIsolation reports whether the status of a node changes when it is isolated. Nacos keeps naming its last leader,
// and an adapter reports an isolated follower like any other.
func (s *targetStage) showsIsolation() bool {
	return !slices.ContainsFunc(s.probes, func(p probe) bool {
		return p.noStatus != nil || p.roles != nil || !p.registry.Facts().Own || !p.registry.Facts().Promises.Leads
	})
}

// undoAll runs the pending undo commands at the end of a run. It then gives the nodes time to return, because the
// clients' instances can be removed only from a cluster that works.
func (s *targetStage) undoAll(ctx context.Context) error {
	s.say("undoing the faults that are still in force")
	if err := s.injector.UndoAll(); err != nil {
		s.say("THE CLUSTER IS NOT RESTORED; repeat the failed commands with: muster live --undo run")
		return fmt.Errorf("undoing the faults: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, s.drill.Commands.ReadyWithin)
	defer cancel()
	var waiting sync.WaitGroup
	for _, p := range s.probes {
		waiting.Go(func() {
			for !closed(s.drill.Hurry) {
				state, err := p.poll(ctx)
				serves := err == nil && state.Serves
				if serves || errors.Is(err, target.ErrAdapterFailed) {
					return
				}
				time.Sleep(pollEvery)
				if ctx.Err() != nil {
					s.say("%s does not serve, although all faults are undone", p.name)
					return
				}
			}
		})
	}
	waiting.Wait()
	return nil
}
