package simtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	executor "muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/search/cases"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/machine"
	"muster/simtest/simtestcore"
)

// Inject injects a fault of package scenarios, or undoes one. Its roles are the names of machines:
//
//	w.Inject(scenarios.ClockOffset("n1", time.Minute))
//	w.Inject(scenarios.Partition(scenarios.Side("n1", "c1"), scenarios.Side(scenarios.Others)))
//	w.Inject(scenarios.ClockReset(scenarios.Victims))
//
// scenarios.Any and Others stand for machines with a program, and Clients for all others. The test's log shows each
// fault, and says so if it had no effect. An invalid fault fails the test.
//
// A TornCrash waits up to two seconds for an append to a file, and is a plain crash if none comes. A program that exits
// while its disk fails or is full does not fail the test.
//
// Zones, load balancers, changes of members and failpoints exist only in scenarios.
func (w *World) Inject(fault scenarios.Fault) {
	w.Helper()
	w.Sim()
	if err := w.injectAny(fault, w.Now()+awaitsWrite); err != nil {
		w.Fatal(err)
	}
}

// Cut drops all packets between two machines, in both directions, until Heal.
func (w *World) Cut(a, b string) {
	w.Helper()
	w.Sim()
	if w.find(a) != w.find(b) {
		w.must(scenarios.Partition(simtestcore.Roles(a), simtestcore.Roles(b)), "cut "+a+" "+b, nil)
	}
}

// Isolate cuts a machine off from all others that run programs; the test's clients still reach it. Heal ends that.
func (w *World) Isolate(name string) {
	w.Helper()
	w.Sim()
	w.find(name)
	w.must(scenarios.Isolate(scenarios.Role(name)), "", nil)
}

// Heal ends all cuts, and all other faults of the network that Inject has made.
func (w *World) Heal() {
	w.Helper()
	w.Sim()
	w.must(scenarios.Heal(), "heal", nil)
}

// The remaining methods of this file need the caller to have its turn.

// must is like inject, but an error ends the test.
func (w *World) must(fault scenarios.Fault, text string, instead func() error) {
	w.Helper()
	if err := w.inject(fault, text, instead); err != nil {
		w.Fatal(err)
	}
}

// injectAny injects a fault of any kind that a program of the user's can have. A torn crash waits for a write until
// the time latest.
func (w *World) injectAny(fault scenarios.Fault, latest time.Duration) error {
	w.Helper()
	for _, name := range (cases.Fault{Fault: fault}).Machines() {
		general := []scenarios.Role{scenarios.Any, scenarios.Others, scenarios.Victims, scenarios.Clients}
		if w.scheduler.sim.Machine(name) == nil && !slices.Contains(general, scenarios.Role(name)) {
			return w.unknown(name)
		}
	}
	switch kind := fault.Kind; {
	case kind.Has(run.DuringWrite | run.ChangesAddress):
		return w.injectOnEach(fault, latest)
	case kind.Has(run.CutsPower) && kind.Has(run.AtCall):
		return w.crashAtCall(fault)
	case kind.Has(run.ChangesBuild):
		return errors.New("upgrade needs a program: call Machine.RestartWith")
	case kind == run.KindZone:
		return errors.New("a test has no zones: use a partition with the clients on its sides")
	case kind == run.KindBlindBalancer:
		return errors.New("a test's clients choose their nodes themselves: use a partition")
	case kind.Family() == run.MembershipFamily || kind.Family() == run.DefectFamily || kind.IsOperation():
		return fmt.Errorf("%s works only with muster's own node: use Boot and your program's API", kind)
	}
	return w.inject(fault, "", nil)
}

// injectOnEach injects a torn crash or a move on one machine after the other.
func (w *World) injectOnEach(fault scenarios.Fault, latest time.Duration) error {
	w.Helper()
	if len(fault.On) == 0 {
		return fmt.Errorf("%s has no target; name a machine", fault.Kind)
	}
	for _, role := range fault.On {
		m := w.program(string(role))
		if m == nil {
			return fmt.Errorf("%s must name machines with a program, got %q", fault.Kind, role)
		}
		one, instead := scenarios.Fault{Kind: fault.Kind, On: scenarios.Side(role)}, (func() error)(nil)
		if fault.Kind.Has(run.ChangesAddress) {
			instead = func() error { return m.machine.RestartAt(netip.Addr{}) }
		} else if !m.awaitWrite(latest) {
			one.Kind = run.KindCrash
		}
		if err := w.inject(one, "", instead); err != nil {
			return err
		}
	}
	return nil
}

// crashAtCall waits for a system call, and cuts the power there. The stage would wait too, but without the test's
// clients.
func (w *World) crashAtCall(fault scenarios.Fault) error {
	w.Helper()
	if len(fault.On) != 1 || w.program(string(fault.On[0])) == nil {
		return fmt.Errorf("%s must name one machine with a program, got %q", fault.Kind, fault.On)
	}
	m, order := w.program(string(fault.On[0])).machine, machine.CallFault{Action: machine.CrashBeforeCall}
	if fault.Kind.Has(run.AfterCall) {
		order.Action = machine.CrashAfterCall
	}
	order.Site.Call, order.Site.Function, order.Site.Stack = fault.CallSite()
	order.Site.Call = cmp.Or(fault.Message(), order.Site.Call)
	id := -1 - len(w.injector.Injections()) // the stage's own are positive
	m.Calls().Order(id, order)
	latest := w.Now() + cmp.Or(fault.Delay, awaitsWrite)
	w.until("call "+m.Name(), latest, func() bool { return m.Status() != sim.Running })
	m.Calls().Cancel(id)
	evidence, crash := executor.Evidence{Text: "there was no " + fault.Call}, m.Crash
	if hit, found := m.Calls().Hit(id); found {
		evidence = executor.Evidence{HadEffect: true, Text: "hit the " + hit.Site.String()}
		crash = func() error { return nil }
	}
	if err := w.inject(fault, "", crash); err != nil {
		return err
	}
	w.stage.evidence[len(w.injector.Injections())] = evidence
	return nil
}

// awaitsWrite is how long a torn crash waits for a write at most.
const awaitsWrite = 2 * time.Second

// awaitWrite waits until the machine has a write that can tear, and reports whether it has. The stage would wait too,
// but without the test's clients.
func (m *Machine) awaitWrite(latest time.Duration) bool {
	const writeTakes = 5 * time.Millisecond
	w, disk := m.world, m.machine.Disk()
	slowBy := func(d time.Duration) {
		faults := disk.Faults()
		faults.SyncTakes = d
		w.unlogged(func() { _ = m.machine.SetDiskFaults(faults) }) // it fails in a closed world only
	}
	if disk.Faults().SyncTakes == 0 { // no fault could fall into a sync that takes no time
		slowBy(writeTakes)
		defer slowBy(0)
	}
	writing := func() bool { return m.machine.Tearable() > 0 }
	return w.until("write "+m.Name(), latest, writing) && writing()
}

// inject injects and logs a fault. text, if not empty, replaces its description in the log. instead, if not nil, is
// called in place of the stage.
func (w *World) inject(fault scenarios.Fault, text string, instead func() error) (err error) {
	w.Helper()
	var nodes, clients []string
	for _, m := range w.scheduler.sim.Machines() {
		if w.program(m.Name()) != nil {
			nodes = append(nodes, m.Name())
		} else {
			clients = append(clients, m.Name())
		}
	}
	w.stage.instead, w.stage.err = instead, nil
	w.unlogged(func() {
		var record run.Injection
		if record, err = w.injector.Inject(context.Background(), fault, nodes, clients); err == nil {
			w.note(cmp.Or(text, record.Text))
		}
	})
	switch {
	case err != nil:
		return cmp.Or(w.stage.err, err)
	case fault.Kind.Ends():
		w.noteIneffective(false)
	case fault.Kind.Cuts() && fault.Period > 0:
		w.flap(w.Now() + fault.Period/2)
	}
	return nil
}

// unlogged calls f, whose changes of the world are not to be logged one by one. What programs print in response is
// logged after what f logs.
func (w *World) unlogged(f func()) {
	w.injecting = true
	defer func() {
		for _, text := range w.held {
			fmt.Fprint(w.Output(), text)
		}
		w.injecting, w.held = false, nil
	}()
	f()
}

// flap switches the intermittent cuts on and off, from a time on until there are none.
func (w *World) flap(next time.Duration) {
	w.Go(func() {
		for more := true; more && w.until("flap", next, nil) && w.inBackground("an intermittent cut"); {
			var err error
			w.unlogged(func() { next, more, err = w.injector.Toggle(context.Background()) })
			if err != nil {
				w.Fatal(err)
			}
		}
	})
}

// stage injects faults as the simulated stage does, and keeps track of the exits that they explain.
type stage struct {
	*simulated.Stage
	world *World
	// instead, if not nil, injects the next fault. err is the error of the last, without the injector's additions.
	instead func() error
	err     error
	// evidence holds, by number, that of the faults that the simulated stage does not know.
	evidence map[int]executor.Evidence
	// single holds the numbers of the faults that delay one goroutine.
	single map[int]bool
}

func (s *stage) Inject(ctx context.Context, injection executor.Injection) (time.Duration, error) {
	targets := slices.DeleteFunc(slices.Clone(s.world.machines), func(m *Machine) bool {
		return injection.Kind.Family() != run.MachineFamily || !slices.Contains(injection.Machines, m.Name())
	})
	for _, m := range targets {
		m.reportFailure() // before a crash or restart erases it
	}
	if injection.Kind.HasOnly(run.DelaysGoroutine) {
		s.single[injection.Number] = true
	}
	if s.instead != nil {
		s.err = s.instead()
	} else {
		_, s.err = s.Stage.Inject(ctx, injection)
	}
	for _, m := range targets {
		if injection.Kind.Has(run.Terminates) {
			m.expected = m.machine.BootNumber()
		}
	}
	return s.Now(), s.err
}

func (s *stage) Evidence(number int) executor.Evidence {
	if own, ok := s.evidence[number]; ok {
		return own
	}
	return s.Stage.Evidence(number)
}
