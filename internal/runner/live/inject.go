package live

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/scenarios"
)

// translation implements one kind of fault on processes and their network.
type translation struct {
	// Exactly one of each and whole is set. each is called for every target program, and whole once.
	each  func(s *Stage, now *injected, p *process) error
	whole func(ctx context.Context, s *Stage, now *injected) error
	// evidence reports the fault's effect. If it is nil, the evidence is whether the programs were running.
	evidence func(s *Stage, now *injected) scenarios.Evidence
	// unseen is appended to that default evidence, and states what could not be observed.
	unseen string
}

// translate returns the translation of a fault. Cuts, degraded links, membership changes and clock faults each share
// one.
func translate(injection scenarios.Injection) (translation, bool) {
	kind := injection.Kind
	t, known := translations[kind]
	switch {
	case known:
		return t, true
	case needsRelay(injection):
		return degrading, true
	case kind.Cuts():
		return cutting, true
	case kind.Family() == run.MembershipFamily:
		return changing, true
	case kind.Family() == run.ClockFamily:
		return skewing, true
	}
	return translation{}, false
}

// needsRelay reports whether a fault affects only some of the packets on its links.
func needsRelay(injection scenarios.Injection) bool {
	degrades := injection.Kind.Family() == run.NetworkFamily && !injection.Kind.Cuts()
	return degrades || injection.HalfOpen
}

// cutting drops packets on the links of Stage.cuts.
var cutting = translation{
	whole: func(ctx context.Context, s *Stage, _ *injected) error { return s.host.cut(ctx, s.cuts()) },
	evidence: func(s *Stage, now *injected) scenarios.Evidence {
		dropped, err := s.host.dropped(context.Background())
		if err != nil {
			return scenarios.Evidence{Text: "packets were not counted: " + err.Error()}
		}
		lost := dropped - now.lostBefore
		return scenarios.Evidence{HadEffect: lost > 0, Text: fmt.Sprintf("%d packets dropped", lost)}
	},
}

// degrading degrades links according to Stage.shapes.
var degrading = translation{
	whole: func(ctx context.Context, s *Stage, now *injected) error {
		err := s.host.shape(ctx, s.shapes())
		now.trafficBefore = s.host.traffic()
		return err
	},
	evidence: func(s *Stage, now *injected) scenarios.Evidence {
		return s.host.traffic().since(now.trafficBefore).evidence(now.injection.Kind)
	},
}

// changing adds, removes and replaces nodes.
var changing = translation{whole: changeMembers, evidence: done("%d nodes in the new member list")}

// translations holds the kinds that have a translation of their own.
var translations = map[run.Kind]translation{
	run.KindReset: {
		whole: func(ctx context.Context, s *Stage, now *injected) (err error) {
			now.done, err = s.host.reset(ctx, now.injection.Links)
			return err
		},
		evidence: done("%d sockets were destroyed"),
	},
	run.KindHeal: {whole: func(ctx context.Context, s *Stage, _ *injected) error {
		if err := s.host.cut(ctx, s.cuts()); err != nil {
			return err
		}
		return s.host.shape(ctx, s.shapes())
	}},
	run.KindKill:      {each: simply((*process).kill)},
	run.KindTerminate: {each: simply((*process).terminate)},
	run.KindRestart:   {each: simply((*process).restart)},
	run.KindUpgrade: {each: func(s *Stage, _ *injected, p *process) error {
		if p.upgrade != nil {
			if err := p.upgrade(); err != nil {
				return err
			}
			return p.restart()
		}
		next := s.options.Programs.Next
		if next == "" {
			return fmt.Errorf("%w: there is no next build to upgrade to", scenarios.ErrUnsupported)
		}
		if at := slices.Index(p.arguments, s.options.Programs.Registry); at >= 0 {
			p.arguments[at] = next
		}
		return p.restart()
	}},
	run.KindPause: {
		each: func(_ *Stage, _ *injected, p *process) error {
			p.unthrottle() // its next SIGCONT would end the pause
			return p.pause()
		},
		unseen: ", and was sent SIGSTOP; this host does not report its state",
	},
	run.KindSlowCPU: {
		each: func(s *Stage, now *injected, p *process) error {
			pauses := func(other scenarios.Injection) bool {
				return other.Kind == run.KindPause && slices.Contains(other.Machines, p.name)
			}
			isPaused := slices.Contains(now.injection.Down, p.name) && slices.ContainsFunc(s.inForce, pauses)
			if !isPaused {
				p.throttle(now.injection.Share)
			}
			return nil
		},
		unseen: ", and was throttled from then on; this host does not report how much CPU time it lost",
	},
	run.KindResume: {each: func(_ *Stage, now *injected, p *process) error {
		p.unthrottle()
		kept := now.injection.KeptOn(p.name)
		if slices.ContainsFunc(kept, func(k scenarios.Injection) bool { return k.Kind == run.KindPause }) {
			return nil
		}
		if len(kept) > 0 {
			p.throttle(kept[len(kept)-1].Share)
			return nil
		}
		return p.resume()
	}},
	run.KindFullDisk: {
		each:   func(s *Stage, now *injected, p *process) error { return s.disks[p.name].fill(now.injection.Room) },
		unseen: ", and its disk was filled; it is unknown whether a write failed",
	},
	run.KindDiskRepair: {each: func(s *Stage, now *injected, p *process) error {
		if len(now.injection.KeptOn(p.name)) > 0 { // another full-disk
			return nil
		}
		return s.disks[p.name].empty()
	}},
	run.KindBitRot: {
		each: func(s *Stage, now *injected, p *process) error {
			turned, err := rot(s.dataFolder(p.name), now.injection.Files, now.injection.Bits,
				uint64(now.injection.Number))
			now.done += turned
			return err
		},
		evidence: done("%d bits flipped"),
	},
	run.KindBackUpDisk:   {each: backUp, evidence: done("%d files copied")},
	run.KindWipeDisk:     replaceData(installed, "%d files deleted"),
	run.KindRestoreDisk:  replaceData(backup, "%d files changed"),
	run.KindWrongMembers: {each: mislead, evidence: done("%d nodes got the list")},
	run.KindRightMembers: {each: mislead},
	run.KindFailpoint: {
		each:   switchFailpoints,
		unseen: ", and was asked to enable the defect; it is unknown whether the defect was triggered",
	},
	run.KindFailpointOff: {each: switchFailpoints},
}

// Cannot returns why the live stage never supports a kind, or "" if it does on a suitable host.
func Cannot(kind run.Kind) string { return fit.NeverLive(kind, scenarios.Parameters{}) }

// injected is the record of an injected fault, from which its evidence is computed.
type injected struct {
	injection scenarios.Injection
	// lostBefore and trafficBefore are the packet counters at the time of the injection.
	lostBefore    uint64
	trafficBefore traffic
	// ran reports whether all target programs were running.
	ran bool
	// holds has the baselines of paused or throttled programs.
	holds map[string]hold
	// lifted is set while a flapping cut is lifted.
	lifted bool
	// done counts immediate effects: bits flipped, members listed, files replaced or sockets destroyed.
	done int
	// final is the evidence of a fault that lasted to the end. It is taken while the programs still run.
	final *scenarios.Evidence
}

// Inject injects a fault and returns the true time at which it took effect. The error wraps scenarios.ErrUnsupported if
// this host cannot inject it.
func (s *Stage) Inject(ctx context.Context, injection scenarios.Injection) (time.Duration, error) {
	if why := fit.NeverLive(injection.Kind, injection.Parameters); why != "" {
		return 0, fmt.Errorf("%w: %s", scenarios.ErrUnsupported, why)
	}
	if injection.Kind.IsOperation() {
		return s.Now(), s.operate(injection)
	}
	upgrades := injection.Kind == run.KindUpgrade && s.options.NextRelease != nil
	if err := fit.Takes(injection.Kind); err != nil && !s.system.Server.Is(system.AnyNode) && !upgrades {
		return 0, err
	}
	now := &injected{injection: injection, ran: true}
	var err error
	if now.lostBefore, err = s.host.dropped(ctx); err != nil {
		return 0, fmt.Errorf("%s: reading the count of dropped packets: %w", injection.Kind, err)
	}
	for _, name := range injection.Machines {
		p := s.processes[name]
		if p == nil {
			return 0, fmt.Errorf("%s: there is no machine %q on this stage", injection.Kind, name)
		}
		now.ran = now.ran && p.running()
	}
	now.holds = s.note(injection)
	before := s.inForce
	s.injected[injection.Number] = now
	s.inForce = slices.DeleteFunc(slices.Clone(before), func(other scenarios.Injection) bool {
		return slices.Contains(injection.Undone, other.Number)
	})
	if injection.Kind.Lasts() {
		s.inForce = append(s.inForce, injection)
	}
	if err := s.do(ctx, now); err != nil {
		delete(s.injected, injection.Number)
		s.inForce = before
		if needsRelay(injection) {
			// Roll back a partial change.
			err = errors.Join(err, s.host.shape(ctx, s.shapes()))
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

// do applies the translation of the fault's kind.
func (s *Stage) do(ctx context.Context, now *injected) error {
	t, known := translate(now.injection)
	if !known {
		return fmt.Errorf("%w: %s is unknown to the live stage", scenarios.ErrUnsupported, now.injection.Kind)
	}
	if t.whole != nil {
		return t.whole(ctx, s, now)
	}
	for _, name := range now.injection.Machines {
		if err := t.each(s, now, s.processes[name]); err != nil {
			return fmt.Errorf("%s %s: %w", now.injection.Kind, name, err)
		}
	}
	return nil
}

// Evidence returns the effect of a fault so far.
func (s *Stage) Evidence(number int) scenarios.Evidence {
	now, known := s.injected[number]
	if !known {
		return scenarios.Evidence{Text: "not injected"}
	}
	t, _ := translate(now.injection)
	switch {
	case now.final != nil:
		return *now.final
	case t.evidence != nil:
		return t.evidence(s, now)
	case !now.ran:
		return scenarios.Evidence{Text: "a program was not running when the fault was injected"}
	case len(now.holds) > 0:
		return s.holdEvidence(now)
	}
	return scenarios.Evidence{HadEffect: true, Text: "the program was running when the fault was injected" + t.unseen}
}

// done returns an evidence function that formats injected.done with text.
func done(text string) func(*Stage, *injected) scenarios.Evidence {
	return func(_ *Stage, now *injected) scenarios.Evidence {
		return scenarios.Evidence{HadEffect: now.done > 0, Text: fmt.Sprintf(text, now.done)}
	}
}

// simply adapts a method of process to translation.each.
func simply(do func(*process) error) func(*Stage, *injected, *process) error {
	return func(_ *Stage, _ *injected, p *process) error { return do(p) }
}

// shapes returns the combined shape of each directed link, from its zones and the faults in force.
func (s *Stage) shapes() map[scenarios.Link]shape {
	shapes := map[scenarios.Link]shape{}
	for _, distance := range s.distances {
		shapes[distance.Link] = shape{delay: distance.Delay}
	}
	for _, injection := range s.inForce {
		if !needsRelay(injection) || s.injected[injection.Number].lifted {
			continue
		}
		for _, link := range injection.Links {
			bad := shapes[link]
			bad.degrade(injection)
			shapes[link] = bad
		}
	}
	return shapes
}

// cuts returns the directed links that are cut now. It omits flapping cuts that are lifted.
func (s *Stage) cuts() []scenarios.Link {
	var cuts []scenarios.Link
	for _, injection := range s.inForce {
		if injection.Kind.Cuts() && !needsRelay(injection) && !s.injected[injection.Number].lifted {
			cuts = append(cuts, injection.Links...)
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
	if needsRelay(now.injection) {
		return s.host.shape(ctx, s.shapes())
	}
	return s.host.cut(ctx, s.cuts())
}

// switchFailpoints writes the failpoints in force to a node's file and makes the node reload it.
func switchFailpoints(s *Stage, _ *injected, p *process) error {
	text := ""
	for _, injection := range s.inForce {
		if injection.Kind == run.KindFailpoint && slices.Contains(injection.Machines, p.name) {
			text += injection.Failpoint + "=" + injection.Term + "\n"
		}
	}
	if err := replaceFile(s.failpointsFile(p.name), text); err != nil {
		return err
	}
	return p.reread()
}

// changeMembers updates the member list, terminates the leaving nodes and starts the joining ones.
func changeMembers(_ context.Context, s *Stage, now *injected) error {
	comes, goes := now.injection.Change()
	members := slices.Clone(s.members)
	for _, name := range goes {
		members = slices.DeleteFunc(members, func(member string) bool { return member == s.host.address(name) })
	}
	for _, name := range comes {
		members = append(members, s.host.address(name))
	}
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
		if err := s.processes[name].start(); err != nil {
			return err
		}
	}
	return nil
}

// mislead gives a node a wrong member list, or the right one again.
func mislead(s *Stage, now *injected, p *process) error {
	now.done++
	restarts := p.running() && !slices.Contains(now.injection.Down, p.name)
	if restarts {
		if err := p.kill(); err != nil {
			return err
		}
	}
	delete(s.misled, p.name)
	if now.injection.Kind == run.KindWrongMembers {
		for _, name := range now.injection.Machines {
			s.misled[p.name] = append(s.misled[p.name], s.host.address(name))
		}
	}
	if err := s.writeMembers(p.name); err != nil || !restarts {
		return err
	}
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
