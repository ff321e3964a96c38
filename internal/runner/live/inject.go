package live

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/network"
)

// Cannot returns why the live stage never supports a kind, or "" if it does on a suitable host.
func Cannot(kind run.Kind) string { return fit.NeverLive(kind, scenarios.Parameters{}) }

// injected is the record of an injected fault, from which its evidence is computed.
type injected struct {
	injection execution.Injection
	// lostBefore and trafficBefore are the packet counters at the time of the injection.
	lostBefore    uint64
	trafficBefore traffic
	// ran reports whether a target program was running.
	ran bool
	// holds has the baselines of paused or throttled programs.
	holds map[string]hold
	// lifted is set while a flapping cut is lifted.
	lifted bool
	// done counts immediate effects: bits flipped, members listed, files replaced or sockets destroyed.
	done int
	// final is the evidence of a fault that lasted to the end. It is taken while the programs still run.
	final *execution.Evidence
}

// Inject injects a fault and returns the true time at which it took effect. The error wraps execution.ErrUnsupported if
// this host cannot inject it.
func (s *Stage) Inject(ctx context.Context, injection execution.Injection) (time.Duration, error) {
	if why := fit.NeverLive(injection.Kind, injection.Parameters); why != "" {
		return 0, fmt.Errorf("%w: %s", execution.ErrUnsupported, why)
	}
	if injection.Kind.IsOperation() {
		return s.Now(), s.operate(injection)
	}
	upgrades := injection.Kind.Has(run.ChangesBuild) && s.options.NextRelease != nil
	if err := fit.Takes(injection.Kind); err != nil && !s.system.Server.Is(system.AnyNode) && !upgrades {
		return 0, err
	}
	now := &injected{injection: injection}
	var err error
	if now.lostBefore, err = s.host.dropped(ctx); err != nil {
		return 0, fmt.Errorf("%s: reading the count of dropped packets: %w", injection.Kind, err)
	}
	for _, name := range injection.Machines {
		p := s.processes[name]
		if p == nil {
			return 0, fmt.Errorf("%s: there is no machine %q on this stage", injection.Kind, name)
		}
		now.ran = now.ran || p.running()
	}
	now.holds = s.note(injection)
	before := s.inForce
	s.injected[injection.Number] = now
	s.inForce = injection.Remaining(slices.Clone(before))
	if injection.Kind.Lasts() {
		s.inForce = append(s.inForce, injection)
	}
	if err := s.apply(ctx, now); err != nil {
		delete(s.injected, injection.Number)
		s.inForce = before
		if fit.NeedsRelay(injection.Kind, injection.Parameters) {
			err = errors.Join(err, s.reshape(ctx)) // roll back a partial change
		}
		return 0, err
	}
	if s.system.Can.AwaitNodes && injection.Kind.Ends() && !slices.ContainsFunc(s.inForce, s.hindersNodes) {
		if err := s.recover(ctx); err != nil {
			return 0, fmt.Errorf("%s: %w", injection.Kind, err)
		}
	}
	return s.Now(), nil
}

// recover waits until all running nodes are ready; only then is the last fault over. Some registries take longer to
// start than the rest of a scenario. A node that never recovers is left to the checkers.
func (s *Stage) recover(ctx context.Context) error {
	began := s.Now()
	for _, name := range sortedNames(s.processes) {
		if p := s.processes[name]; s.isNode(name) && p.running() {
			if err := p.awaitReady(ctx); err != nil && ctx.Err() != nil {
				return err
			}
		}
	}
	s.waited += s.Now() - began
	return nil
}

// apply does to the processes and their network what a fault declares. It refuses a set of effects that has no case
// here or in applyToProcess.
func (s *Stage) apply(ctx context.Context, now *injected) (err error) {
	switch fault := now.injection; {
	case fit.NeedsRelay(fault.Kind, fault.Parameters):
		err = s.reshape(ctx)
		now.trafficBefore = s.host.traffic()
	case fault.Kind.HasOnly(run.BlocksPackets):
		return s.host.cut(ctx, s.cuts())
	case fault.Kind.HasOnly(run.ResetsConnections):
		now.done, err = s.host.reset(ctx, fault.Links)
	case fault.Kind.HasOnly(run.HealsNetwork):
		return errors.Join(s.host.cut(ctx, s.cuts()), s.reshape(ctx))
	case fault.Kind.HasOnly(run.ChangesMembers):
		return s.changeMembers(now)
	case fault.Kind.Family() == run.ClockFamily:
		return s.changeClocks(fault)
	case fault.Kind.Fault().Names == run.NamesNobody:
		return execution.Refusal(fault.Kind)
	default:
		for _, name := range fault.Machines {
			if err := s.applyToProcess(now, s.processes[name]); err != nil {
				return fmt.Errorf("%s %s: %w", fault.Kind, name, err)
			}
		}
	}
	return err
}

// applyToProcess does to one target what a fault declares.
func (s *Stage) applyToProcess(now *injected, p *process) error {
	fault := now.injection
	kept := fault.KeptOn(p.name)
	switch fault.Kind.Effects() {
	case run.Kills:
		return p.kill()
	case run.Terminates:
		return p.terminate()
	case run.Boots:
		defer s.throttle(p)
		return p.restart()
	case run.Boots | run.ChangesBuild:
		defer s.throttle(p)
		return s.upgrade(p)
	case run.Pauses:
		p.unthrottle() // its next SIGCONT would end the pause
		return p.pause()
	case run.SlowsCPU:
		s.throttle(p)
	case run.Resumes:
		if len(s.inForceOn(p, run.Pauses)) == 0 {
			p.unthrottle()
			defer s.throttle(p)
			return p.resume()
		}
	case run.EnablesDefect, run.DisablesDefects:
		text := execution.FailpointsFile(s.inForceOn(p, run.EnablesDefect)...)
		if err := replaceFile(s.failpointsFile(p.name), text); err != nil {
			return err
		}
		return p.reread()
	case run.FillsDisk:
		return s.disks[p.name].fill(fault.Room)
	case run.RepairsDisk:
		if len(kept) == 0 { // otherwise another fault keeps it full
			return s.disks[p.name].empty()
		}
	case run.FlipsBits:
		flipped, err := rot(s.dataFolder(p.name), fault.Files, fault.Bits, uint64(fault.Number))
		now.done += flipped
		return err
	case run.CopiesData:
		return s.backUp(now, p)
	case run.Kills | run.ErasesData:
		return s.replaceData(now, p, installed)
	case run.Kills | run.RestoresData:
		return s.replaceData(now, p, backup)
	case run.FalsifiesMembers, run.CorrectsMembers:
		return s.switchMembers(now, p)
	default:
		return execution.Refusal(fault.Kind)
	}
	return nil
}

// throttle limits a process to the share of its latest slow processor, unless it has none or is paused.
func (s *Stage) throttle(p *process) {
	if slow := s.inForceOn(p, run.SlowsCPU); len(slow) > 0 && len(s.inForceOn(p, run.Pauses)) == 0 {
		p.throttle(slow[len(slow)-1].Share)
	}
}

// inForceOn returns the faults in force on a process that have any of some effects.
func (s *Stage) inForceOn(p *process, effects run.Effects) []execution.Injection {
	isElsewhere := func(fault execution.Injection) bool { return !slices.Contains(fault.Machines, p.name) }
	return slices.DeleteFunc(execution.Having(s.inForce, effects), isElsewhere)
}

// upgrade starts a process again with the next build.
func (s *Stage) upgrade(p *process) error {
	if p.upgrade != nil {
		if err := p.upgrade(); err != nil {
			return err
		}
		return p.restart()
	}
	next := s.options.Programs.Next
	if next == "" {
		return fmt.Errorf("%w: there is no next build to upgrade to", execution.ErrUnsupported)
	}
	if at := slices.Index(p.arguments, s.options.Programs.Registry); at >= 0 {
		p.arguments[at] = next
	}
	return p.restart()
}

// Evidence returns the effect of a fault so far.
func (s *Stage) Evidence(number int) execution.Evidence {
	now, known := s.injected[number]
	if !known {
		return execution.Evidence{Text: "not injected"}
	}
	counted := func(count uint64, what string) execution.Evidence {
		return execution.Evidence{HadEffect: count > 0, Text: fmt.Sprintf("%d %s", count, what)}
	}
	runsNow := func(name string) bool { return !now.injection.Kind.Stops() && s.processes[name].running() }
	switch kind := now.injection.Kind; {
	case now.final != nil:
		return *now.final
	case fit.NeedsRelay(kind, now.injection.Parameters):
		return s.host.traffic().since(now.trafficBefore).evidence(kind)
	case kind.Cuts():
		dropped, err := s.host.dropped(context.Background())
		if err != nil {
			return execution.Evidence{Text: "packets were not counted: " + err.Error()}
		}
		return counted(dropped-now.lostBefore, "packets dropped")
	case kind.Has(run.ChangesMembers):
		return counted(uint64(now.done), "nodes in the new member list")
	case doneTexts[kind.Effects()] != "":
		return counted(uint64(now.done), doneTexts[kind.Effects()])
	case kind.Family() == run.ClockFamily:
		return s.skewEvidence(now)
	case len(now.holds) > 0:
		return s.holdEvidence(now)
	case !now.ran && !slices.ContainsFunc(now.injection.Machines, runsNow):
		return execution.Evidence{Text: "no program was running when the fault was injected"}
	case !now.ran:
		return execution.Evidence{HadEffect: true, Text: "the program ran again during the fault"}
	}
	unseen := unseenTexts[now.injection.Kind.Effects()]
	return execution.Evidence{HadEffect: true, Text: "the program was running when the fault was injected" + unseen}
}

// doneTexts says what injected.done counts.
var doneTexts = map[run.Effects]string{
	run.ResetsConnections:        "sockets were destroyed",
	run.FlipsBits:                "bits flipped",
	run.CopiesData:               "files copied",
	run.Kills | run.ErasesData:   "files deleted",
	run.Kills | run.RestoresData: "files changed",
	run.FalsifiesMembers:         "nodes got the list",
}

// unseenTexts says what the stage cannot observe of some effects.
var unseenTexts = map[run.Effects]string{
	run.Pauses:        ", and was sent SIGSTOP; this host does not report its state",
	run.SlowsCPU:      ", and was throttled from then on; this host does not report how much CPU time it lost",
	run.FillsDisk:     ", and its disk was filled; it is unknown whether a write failed",
	run.EnablesDefect: ", and was asked to enable the defect; it is unknown whether the defect was triggered",
}

// reshape gives each directed link the combined shape of its zones and the faults in force.
func (s *Stage) reshape(ctx context.Context) error {
	shapes := map[execution.Link]shape{}
	for _, distance := range s.distances {
		shapes[distance.Link] = shape{Link: network.Link{Latency: network.Latency{Min: distance.Delay}}}
	}
	for _, fault := range s.inForce {
		if !fit.NeedsRelay(fault.Kind, fault.Parameters) || s.injected[fault.Number].lifted {
			continue
		}
		for _, link := range fault.Links {
			degraded := shapes[link]
			if fault.HalfOpen {
				degraded.isHalfOpen = true
			} else if err := stage.DegradeLink(&degraded.Link, fault); err != nil {
				return err
			}
			shapes[link] = degraded
		}
	}
	return s.host.shape(ctx, shapes)
}

// cuts returns the directed links that are cut now. It omits flapping cuts that are lifted.
func (s *Stage) cuts() []execution.Link {
	var cuts []execution.Link
	for _, fault := range execution.Having(s.inForce, run.BlocksPackets) {
		if !fault.HalfOpen && !s.injected[fault.Number].lifted {
			cuts = append(cuts, fault.Links...)
		}
	}
	return cuts
}

// Toggle lifts or restores a flapping cut.
func (s *Stage) Toggle(ctx context.Context, number int, active bool) error {
	now := s.injected[number]
	if now == nil || !now.injection.Kind.Cuts() {
		return fmt.Errorf("cannot toggle fault %d: it is not an active cut", number)
	}
	now.lifted = !active
	if now.injection.HalfOpen {
		return s.reshape(ctx)
	}
	return s.host.cut(ctx, s.cuts())
}

// changeMembers updates the member list, terminates the leaving nodes and starts the joining ones.
func (s *Stage) changeMembers(now *injected) error {
	comes, goes := now.injection.Change()
	members := now.injection.Members(s.members, s.host.address)
	if err := s.list(members); err != nil {
		return err
	}
	now.done = len(members)
	if now.injection.Kind.OnlyLists() {
		return nil
	}
	for _, name := range goes {
		if p := s.processes[name]; p.running() {
			if err := p.terminate(); err != nil {
				return err
			}
		}
	}
	for _, name := range comes {
		if slices.Contains(now.injection.Down, name) { // it starts when its faults have ended
			continue
		}
		if err := s.processes[name].start(); err != nil {
			return err
		}
	}
	return nil
}

// switchMembers gives a node a wrong member list, or the right one again.
func (s *Stage) switchMembers(now *injected, p *process) error {
	now.done++
	restarts := p.running() && !slices.Contains(now.injection.Down, p.name)
	if restarts {
		if err := p.kill(); err != nil {
			return err
		}
	}
	delete(s.misled, p.name)
	if now.injection.Kind.Has(run.FalsifiesMembers) {
		for _, name := range now.injection.Machines {
			s.misled[p.name] = append(s.misled[p.name], s.host.address(name))
		}
	}
	if err := s.writeMembers(p.name); err != nil || !restarts {
		return err
	}
	defer s.throttle(p)
	return p.start()
}

// writeMembers writes a node's member list, which may be a wrong one.
func (s *Stage) writeMembers(node string) error {
	members, misled := s.misled[node]
	if !misled {
		members = s.members
	}
	if err := replaceFile(s.membersFile(node), strings.Join(members, "\n")+"\n"); err != nil {
		return fmt.Errorf("live stage: writing the member list: %w", err)
	}
	return nil
}

// list writes the member list. If it has changed, running nodes reload it.
func (s *Stage) list(members []string) error {
	changed := !slices.Equal(members, s.members)
	s.members = members
	for _, name := range sortedNames(s.processes) {
		if !s.isNode(name) {
			continue
		}
		if err := s.writeMembers(name); err != nil {
			return err
		}
		if !changed {
			continue
		}
		if err := s.processes[name].reread(); err != nil {
			return err
		}
	}
	return nil
}
