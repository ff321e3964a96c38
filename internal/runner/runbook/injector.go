package runbook

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
)

// grace is how long a command that injects a fault may continue after an interrupt. If it is ended halfway, it may
// still take effect after its undo.
const grace = 5 * time.Second

// Injector runs the commands of faults, and remembers what must be undone. Its methods must not be called concurrently.
type Injector struct {
	File *File
	// Run runs one command. Commands for different nodes run concurrently, unless InOrder is set.
	Run     func(context.Context, Command) error
	InOrder bool
	// Journal, if not nil, holds the pending undo commands.
	Journal *Journal

	// injected holds the steps so far, by number.
	injected map[int]execution.Injection
	mutex    sync.Mutex
	pending  []*action
}

// action is the part of a fault that one command injects.
type action struct {
	number    int
	kind      run.Kind
	run, undo Command
}

// Inject runs the commands of a step of a plan that the file covers. Even if it fails, UndoAll must be called.
func (in *Injector) Inject(ctx context.Context, injection execution.Injection) error {
	if in.injected == nil {
		in.injected = map[int]execution.Injection{}
	}
	in.injected[injection.Number] = injection
	if injection.Kind.Has(run.HealsNetwork) && injection.Undoes != "" {
		return in.heal(injection.Undone)
	}
	in.handOver(injection)
	ends := func(a *action) bool {
		isKept := slices.ContainsFunc(injection.Kept, func(k execution.Injection) bool { return k.Number == a.number })
		return !isKept && slices.Contains(injection.Kind.Undoes(), a.kind) &&
			(injection.Kind.Has(run.HealsNetwork) || slices.Contains(injection.Machines, a.run.Machine))
	}
	if onlyUndoes(injection.Kind) {
		return in.undo(func(a *action) bool {
			if a.kind.Has(run.Pauses) && in.isDown(a.run.Machine) { // its undo would fail now, so it follows the start
				return injection.Kind.Has(run.Boots) && slices.Contains(injection.Machines, a.run.Machine)
			}
			return ends(a)
		})
	}
	patient, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	defer stop(nil)
	defer context.AfterFunc(ctx, func() {
		time.AfterFunc(grace, func() { stop(errors.New("was interrupted")) })
	})()
	return in.perNode(slices.DeleteFunc(in.actions(injection), in.isIdle), false, func(a *action) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if len(a.undo.Arguments) > 0 {
			if err := in.remember(a); err != nil {
				return errors.Join(err, in.forget(func(other *action) bool { return other == a }))
			}
		}
		err := in.Run(patient, a.run)
		switch {
		case errors.Is(err, errNotStarted):
			return errors.Join(err, in.forget(func(other *action) bool { return other == a }))
		case err == nil && injection.Kind.Ends(): // an upgrade has started the node
			return in.forget(func(other *action) bool { return other.run.Machine == a.run.Machine && ends(other) })
		}
		return err
	})
}

// isIdle reports whether an action would stop a node that an earlier one has stopped already. Its command would
// probably fail. The earlier action's undo command starts the node once both faults have ended.
func (in *Injector) isIdle(a *action) bool {
	isSame := func(earlier *action) bool { return earlier.run.Machine == a.run.Machine && earlier.kind == a.kind }
	isGone := in.isDown(a.run.Machine) && !a.kind.Has(run.CutsPower)
	return a.kind.Stops() && (isGone || slices.ContainsFunc(in.pending, isSame))
}

// isDown reports whether a pending action has ended a node's program.
func (in *Injector) isDown(node string) bool {
	return slices.ContainsFunc(in.pending, func(a *action) bool { return a.run.Machine == node && a.kind.NeedsBoot() })
}

// handOver leaves an undo command of the faults that a step undoes to a kept fault, if it would end that one too: the
// kept fault has the same undo command, or keeps the node down.
func (in *Injector) handOver(step execution.Injection) {
	for _, a := range in.pending {
		if !slices.Contains(step.Undone, a.number) {
			continue
		}
		isHeld := !step.Kind.Has(run.HealsNetwork) && !slices.Contains(step.Machines, a.run.Machine)
		for _, kept := range step.Kept {
			wouldEnd := func(other *action) bool {
				isOnNode := other.number == kept.Number && other.run.Machine == a.run.Machine
				return isOnNode && (isHeld || slices.Equal(other.undo.Arguments, a.undo.Arguments))
			}
			if slices.ContainsFunc(in.pending, wouldEnd) {
				a.number = kept.Number
			}
		}
	}
}

// Toggle lifts or restores the intermittent cut with a number.
func (in *Injector) Toggle(ctx context.Context, number int, active bool) error {
	if active {
		return in.Inject(ctx, in.injected[number])
	}
	return in.heal([]int{number})
}

// heal undoes the network faults with some numbers, and keeps all others.
func (in *Injector) heal(numbers []int) error {
	step := execution.Injection{Kind: run.KindHeal, Undone: numbers}
	for _, a := range in.pending {
		if !slices.Contains(numbers, a.number) {
			step.Kept = append(step.Kept, in.injected[a.number])
		}
	}
	in.handOver(step)
	return in.undo(func(a *action) bool { return slices.Contains(numbers, a.number) })
}

// Pending reports whether anything is left to undo.
func (in *Injector) Pending() bool { return len(in.pending) > 0 }

// UndoAll runs all pending undo commands. A command that fails stays in the journal.
func (in *Injector) UndoAll() error { return in.undo(func(*action) bool { return true }) }

// undo runs the selected undo commands, starting with the latest fault. Only its time limit ends a command, and a
// failed command does not stop the others.
func (in *Injector) undo(selects func(*action) bool) error {
	byFault := map[int][]*action{}
	for _, a := range slices.Backward(in.pending) {
		if selects(a) {
			byFault[a.number] = append(byFault[a.number], a)
		}
	}
	var failed []error
	for _, number := range slices.Backward(slices.Sorted(maps.Keys(byFault))) {
		failed = append(failed, in.perNode(byFault[number], true, func(a *action) error {
			if err := in.Run(context.Background(), a.undo); err != nil {
				return err
			}
			return in.forget(func(other *action) bool { return other == a })
		}))
	}
	return errors.Join(failed...)
}

// actions returns a step's commands: one for each node, or for each directed link if the command names a peer.
func (in *Injector) actions(injection execution.Injection) (actions []*action) {
	nodes := map[string]Node{}
	for i, n := range in.File.Nodes {
		nodes[scenarios.NodeName(i+1)] = n
	}
	e := in.File.Faults[injection.Kind]
	links := injection.Links
	if !e.Run.usesPeer() {
		links = nil
		for _, machine := range injection.Machines {
			links = append(links, execution.Link{From: machine, To: machine})
		}
	}
	for _, link := range links {
		node, isNode := nodes[link.From]
		peer, isPeer := nodes[link.To]
		if !isNode || !isPeer { // a fault of all links also names the clients
			continue
		}
		command := func(t template) Command {
			values := valuesOf(injection, node, peer)
			return Command{
				Machine: link.From, Arguments: t.expand(values), Masked: t.masked().expand(values),
				Folder: in.File.folder, Timeout: cmp.Or(e.Timeout, in.File.Timeout),
			}
		}
		actions = append(actions, &action{injection.Number, injection.Kind, command(e.Run), command(e.Undo)})
	}
	return actions
}

// perNode calls do for the actions of each node in order. After a failure it skips that node's remaining actions,
// unless persists is set.
func (in *Injector) perNode(actions []*action, persists bool, do func(*action) error) error {
	failed := make([]error, len(in.File.Nodes))
	var working sync.WaitGroup
	for i := range in.File.Nodes {
		working.Go(func() {
			for _, a := range actions {
				if a.run.Machine == scenarios.NodeName(i+1) && (persists || failed[i] == nil) {
					failed[i] = errors.Join(failed[i], do(a))
				}
			}
		})
		if in.InOrder {
			working.Wait()
		}
	}
	working.Wait()
	return errors.Join(failed...)
}

func (in *Injector) remember(a *action) error {
	in.mutex.Lock()
	defer in.mutex.Unlock()
	in.pending = append(in.pending, a)
	return in.save()
}

func (in *Injector) forget(selects func(*action) bool) error {
	in.mutex.Lock()
	defer in.mutex.Unlock()
	in.pending = slices.DeleteFunc(in.pending, selects)
	return in.save()
}

// save writes the journal. The caller holds the mutex.
func (in *Injector) save() error {
	if in.Journal == nil {
		return nil
	}
	in.Journal.Undo = nil
	for _, a := range slices.Backward(in.pending) {
		in.Journal.Undo = append(in.Journal.Undo, a.undo)
	}
	if err := in.Journal.save(); err != nil {
		return fmt.Errorf("writing the journal of undo commands: %w", err)
	}
	return nil
}
