package execution

import (
	"context"
	"slices"

	"muster/model/run"
)

// Several faults may hold one node. It starts when the last of them has ended:
//
//	pause      |=====================|
//	kill            |======|
//	the node    paused |    down     | runs
//
// The step that ends the kill then starts nothing. Its boot is deferred to the step that ends the pause.

// keepOthers completes a step that undoes only one fault with the other faults that its kind would undo. A node cannot
// be half started, resumed, listed or drained, so such a step leaves out the machines that another fault holds.
func (c *roster) keepOthers(step *Injection, reverted []Injection) {
	isWhole := step.Kind.Has(run.Boots|run.CorrectsMembers) || step.Kind.IsOperation()
	endsPause := len(Having(reverted, run.Pauses)) > 0
	undoes := step.Kind.Undoes()
	for i := range c.InForce {
		s := &c.InForce[i]
		isExit := s.Number == 0
		if isExit || !slices.Contains(undoes, s.Kind) || step.reverts(s) {
			continue
		}
		step.Kept = append(step.Kept, *s)
		if staysPaused := endsPause && s.Kind.Has(run.Pauses); isWhole || staysPaused {
			step.hold(s.Machines)
		}
	}
}

// hold moves those of a step's targets that are among some machines to Held.
func (s *Injection) hold(machines []string) {
	free := without(s.Machines, machines)
	s.Held = append(s.Held, without(s.Machines, free)...)
	s.Machines = free
}

// meetPauses decides what a boot does about the pauses of its targets. A pause holds them if the boot is for one
// fault, or if the pause has an ID by which its own step ends it. Any other has ended with the program that it had
// paused. Later steps must not decide this, because a fork may change them.
func (c *roster) meetPauses(boot *Injection) {
	var ended []Injection
	for _, pause := range Having(c.InForce, run.Pauses) {
		if len(without(pause.Machines, boot.Machines)) == len(pause.Machines) {
			continue
		}
		if boot.Undoes != "" || pause.ID != "" {
			boot.hold(pause.Machines)
		} else {
			ended = append(ended, pause)
		}
	}
	boot.Undone = append(boot.Undone, undone(*boot, ended)...)
}

// dueBoots returns the deferred boots of the nodes that a step releases. It takes the nodes that wait for more than a
// restart out of a step that is only that.
func (c *roster) dueBoots(step *Injection) (boots []Injection) {
	if len(c.Deferred) == 0 || !step.Kind.Has(run.Boots|run.Resumes) {
		return nil
	}
	remaining := step.Remaining(slices.Clone(c.InForce))
	for _, boot := range c.Deferred {
		node := boot.Machines[0]
		holds := func(s Injection) bool { return s.Number != 0 && s.Kind.Stops() && slices.Contains(s.Machines, node) }
		isReplaced := step.Kind.Has(run.Boots) && (boot.Kind.HasOnly(run.Boots) || !step.Kind.HasOnly(run.Boots))
		if !slices.Contains(step.Machines, node) || slices.ContainsFunc(remaining, holds) || isReplaced {
			continue
		}
		if step.Kind.Has(run.Boots) {
			step.hold(boot.Machines)
		}
		boots = append(boots, boot)
	}
	return boots
}

// deferBoots updates the deferred boots after a step. A node waits for at most one, which is no plain restart if it was
// to be moved or upgraded.
func (c *roster) deferBoots(step Injection) {
	kind, held := step.Kind, step.Held
	switch {
	case kind.Has(run.StartsSpares):
		comes, _ := step.Change()
		kind, held = run.KindRestart, without(comes, without(comes, step.Down))
	case !kind.Has(run.Boots):
		return
	}
	c.Deferred = slices.DeleteFunc(slices.Clone(c.Deferred), func(boot Injection) bool {
		node := boot.Machines[0]
		isReplaced := slices.Contains(held, node) && boot.Kind.HasOnly(run.Boots)
		isStarted := step.Kind.Has(run.Boots) && slices.Contains(step.Machines, node)
		return isReplaced || isStarted
	})
	for _, node := range held {
		waits := slices.ContainsFunc(c.Deferred, func(boot Injection) bool { return boot.Machines[0] == node })
		if !waits && c.down(node) {
			c.Deferred = append(c.Deferred, Injection{Number: ownStep, Kind: kind, Machines: []string{node}})
		}
	}
}

// bootDeferred starts the nodes that a step releases, and adds that to its record. It comes before the step, which may
// wait until all nodes serve.
func (e *Execution) bootDeferred(ctx context.Context, step *Injection, record *run.Injection) error {
	var boots []Injection
	e.recorder.withRoster(func(c *roster) { boots = c.dueBoots(step) })
	for _, boot := range boots {
		boot.Down = boot.Machines
		if _, err := e.injectOnStage(ctx, boot); err != nil {
			return err
		}
		e.recorder.withRoster(func(c *roster) { c.injected(boot) })
		record.Deferred = append(record.Deferred,
			run.Injection{Kind: boot.Kind, Text: describe(boot, nil), Machines: boot.Machines})
	}
	record.Machines = step.Machines
	return nil
}
