package generate

import (
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

type (
	fault  = scenarios.Fault
	faults = []scenarios.Fault
)

// families lists the functions that draw an episode, each with its weight. They return false if the fault that they
// have drawn does not suit the cluster or the load.
var families = []struct {
	weight int
	draw   func(target) (episode, bool)
}{
	{11, target.cut}, {9, target.link}, {1, target.reset}, {1, target.resolver}, {5, target.clock}, {10, target.stop},
	{3, target.stall}, {2, target.goroutines}, {3, target.call}, {3, target.disk}, {3, target.dataLoss},
	{4, target.membership}, {1, target.failpoint}, {4, target.operation},
}

func (d *draft) drawEpisode(t target) episode {
	total := 0
	for _, family := range families {
		total += family.weight
	}
	for {
		i := 0
		for rest := d.random.IntN(total); rest >= families[i].weight; i++ {
			rest -= families[i].weight
		}
		// A second change of voters could take the majority for good.
		if e, suits := families[i].draw(t); suits && !(e.changesVoter && d.changesVoter) {
			return e
		}
	}
}

// undoneBy returns the episode of one fault.
func undoneBy(f fault, remedies ...run.Kind) episode {
	e := episode{begin: faults{f}}
	for _, kind := range remedies {
		remedy := fault{Kind: kind}
		if kind != run.KindHeal {
			remedy.On = roles{scenarios.Victims}
		}
		e.end = append(e.end, remedy)
	}
	return e
}

func (t target) cut() (episode, bool) {
	chosen, minority := t.part()
	f := fault{Kind: pick(t.dice, run.KindIsolate, run.KindIsolate, run.KindZone, run.KindPartition, run.KindPartition,
		run.KindBlindBalancer, run.KindBridge, run.KindMajorityRing, run.KindCut, run.KindCut)}
	nodes, overlapping := 2, false
	switch f.Kind {
	case run.KindPartition:
		f.Sides = scenarios.Between(chosen, roles{scenarios.Others})
		if t.members() > 2 && t.chance(0.25) { // three sides, or two and nodes that reach both
			pair := t.numbered(2)
			f.Sides, minority = scenarios.Between(pair[:1], pair[1:]), false
			if t.chance(0.5) {
				f.Sides = append(f.Sides, roles{scenarios.Others})
			}
		}
	case run.KindCut:
		f.Sides, minority = t.links()
		if t.chance(0.5) {
			slices.Reverse(f.Sides)
		}
	case run.KindBridge:
		f.On, nodes, minority, overlapping = roles{t.one()}, 3, false, true
	case run.KindMajorityRing:
		nodes, minority, overlapping = 4, false, true
	default:
		f.On = chosen
	}
	betweenNodes := !slices.Contains(slices.Concat(f.Sides...), scenarios.Clients)
	f.Rejects = t.chance(0.2)
	f.Period = sometimes(t.dice, 0.15, t.scaledDuration(200*time.Millisecond, 20*time.Second))
	f.Port = sometimes(t.dice, 0.12, pick(t.dice, 7848, 9849, 8848))
	if !betweenNodes {
		f.Port = 0
	}
	f.UDP = t.chance(0.08)
	f.HalfOpen = f.Kind == run.KindCut && betweenNodes && !f.UDP && t.chance(0.4)
	e := undoneBy(f, run.KindHeal)
	e.mayStay, e.splits, e.mayIdle = minority && !f.HalfOpen, overlapping, f.Port != 0 || f.UDP || !betweenNodes
	e.separates = minority && betweenNodes && f.Period == 0 && f.Port == 0 && !f.UDP && f.Kind != run.KindCut
	return e, t.members() >= nodes
}

// kindWith draws one of the kinds that have exactly some effects.
func (t target) kindWith(effects run.Effects) run.Kind {
	kinds := slices.DeleteFunc(run.Kinds(), func(kind run.Kind) bool { return kind.Effects() != effects })
	if len(kinds) == 1 {
		return kinds[0]
	}
	return pick(t.dice, kinds...)
}

func (t target) link() (episode, bool) {
	f := fault{Kind: t.kindWith(pick(t.dice, run.DelaysPackets, run.DelaysPackets, run.DelaysPackets, run.LosesPackets,
		run.LosesPackets, run.LosesPackets, run.DelaysSomePackets, run.LimitsBandwidth, run.HoldsPackets,
		run.DuplicatesDatagrams, run.ReordersDatagrams))}
	minority := false
	if t.chance(0.75) || f.Kind.IsOneWay() {
		f.Sides, minority = t.links()
	}
	// A mild fault leaves the links usable, so it may stay on all of them.
	mild, datagrams := false, false
	switch f.Kind.Effects() {
	case run.DelaysPackets:
		f.Delay = t.scaledDuration(time.Millisecond, 2*time.Second)
		mild = f.Delay <= 100*time.Millisecond
	case run.LosesPackets:
		f.Share = t.scaled(0.01, 0.5)
		mild = f.Share <= 0.05
	case run.DelaysSomePackets:
		f.Share, f.Delay = t.scaled(0.01, 0.5), t.scaledDuration(50*time.Millisecond, 2*time.Second)
	case run.LimitsBandwidth:
		f.Rate = int64(t.count(1_000, 100_000))
	case run.DuplicatesDatagrams, run.ReordersDatagrams:
		f.Sides, f.Share, mild, datagrams = nil, t.scaled(0.05, 1), true, true
	}
	e := undoneBy(f, run.KindHeal)
	e.mayStay = minority || mild
	e.mayIdle = datagrams || f.Kind.Has(run.LimitsBandwidth) || f.Share > 0 && f.Share < 0.05 ||
		slices.Contains(slices.Concat(f.Sides...), scenarios.Clients)
	// Only pushes to HTTP subscribers are datagrams.
	return e, !datagrams || t.Load.Subscribers > 0 && t.Load.Protocol != model.GRPC && t.writes()
}

func (t target) reset() (episode, bool) {
	sides, _ := t.links()
	return episode{begin: faults{{Kind: run.KindReset, Sides: sides}}, mayIdle: true}, true
}

// resolver also resets the clients' connections, since only a new connection needs a name.
func (t target) resolver() (episode, bool) {
	clients := roles{scenarios.Clients}
	kind := pick(t.dice, run.KindSilentResolver, run.KindFailingResolver, run.KindStaleResolver)
	e := undoneBy(fault{Kind: kind, On: clients}, run.KindHeal)
	e.begin, e.mayIdle = append(e.begin, scenarios.ResetConnections(clients, roles{scenarios.All})), true
	if kind == run.KindStaleResolver {
		e.begin = append(e.begin, scenarios.Terminate(t.node()), scenarios.Move(scenarios.Victims))
		e.changesVoter = true
		return e, t.Cluster.Nodes >= 3
	}
	return e, true
}

func (t target) clock() (episode, bool) {
	f := fault{Kind: pick(t.dice, run.KindClockOffset, run.KindClockDrift, run.KindClockDrift, run.KindClockJump,
		run.KindClockFreeze, run.KindClockStrobe)}
	f.On, _ = t.some()
	sign := pick(t.dice, 1, -1)
	switch f.Kind {
	case run.KindClockDrift:
		f.Drift = float64(sign) * pick(t.dice, t.scaled(100, 100_000), t.scaled(20_000, 100_000),
			t.scaled(20_000, 100_000), t.scaled(100_000, 500_000))
	case run.KindClockStrobe:
		f.Period = t.scaledDuration(20*time.Millisecond, 10*time.Second)
		fallthrough
	case run.KindClockOffset, run.KindClockJump:
		f.Offset = time.Duration(sign) * t.scaledDuration(100*time.Millisecond, 24*time.Hour)
	}
	e := undoneBy(f, run.KindClockReset)
	e.mayStay = true
	return e, true
}

func (t target) stop() (episode, bool) {
	chosen, minority := t.some()
	kind := pick(t.dice, run.KindCrash, run.KindCrash, run.KindKill, run.KindKill, run.KindTerminate, run.KindTornCrash)
	boot := run.KindRestart
	if t.chance(0.1) {
		boot = run.KindUpgrade
	} else if minority && t.chance(0.2) { // a majority with new addresses needs an operator's --reset-members
		boot = run.KindMove
	}
	f := fault{Kind: kind, On: chosen}
	if kind == run.KindCrash && t.chance(0.3) {
		f.Survives = pick(t.dice, run.Survivals...)
	}
	e := undoneBy(f, boot)
	e.mayStay, e.separates, e.mayIdle = minority, minority, kind == run.KindTornCrash
	e.changesVoter = boot == run.KindMove
	return e, kind != run.KindTornCrash || t.writesPersistent()
}

func (t target) stall() (episode, bool) {
	chosen, minority := t.some()
	f := fault{Kind: run.KindPause, On: chosen}
	if t.chance(0.25) {
		f.Kind, f.Share = run.KindSlowCPU, t.scaled(0.01, 0.5)
	}
	e := undoneBy(f, run.KindResume)
	e.mayStay, e.separates = minority, minority && f.Kind == run.KindPause
	return e, true
}

func (t target) goroutines() (episode, bool) {
	chosen, _ := t.some()
	site := pick(t.dice, "nodes/distro", "nodes/registry", "nodes/consensus", "github.com/hashicorp/raft")
	f := fault{Kind: run.KindDelay, On: chosen}
	if t.chance(0.4) {
		f.Site, f.Delay = site, t.scaledDuration(time.Millisecond, 2*time.Second)
		return episode{begin: faults{f}, mayIdle: true}, true
	}
	f.Kind, f.Site = run.KindPreempt, sometimes(t.dice, 0.4, site)
	f.Share = sometimes(t.dice, 0.5, t.scaled(0.01, 0.3))
	f.Delay = sometimes(t.dice, 0.5, t.scaledDuration(time.Millisecond, 300*time.Millisecond))
	e := undoneBy(f, run.KindPreemptOff)
	e.mayIdle = true
	return e, true
}

func (t target) call() (episode, bool) {
	f := fault{On: roles{t.one()}, Kind: pick(t.dice, run.KindFailSend, run.KindFailCall, run.KindStallCall,
		run.KindCrashBeforeCall, run.KindCrashAfterCall, run.KindLoseAnswer, run.KindHoldMessage)}
	f.Call = pick(t.dice, "sync", "write", "sync in Append", "send")
	var remedies []run.Kind
	switch f.Kind {
	case run.KindHoldMessage:
		f.Delay = t.scaledDuration(time.Millisecond, 5*time.Second)
		fallthrough
	case run.KindFailSend, run.KindLoseAnswer:
		f.Call, remedies = "send", []run.Kind{run.KindHeal}
	case run.KindFailCall:
		f.Call, remedies = pick(t.dice, "sync", "write"), []run.Kind{run.KindDiskRepair, run.KindRestart}
	case run.KindStallCall:
		f.Delay = t.scaledDuration(time.Millisecond, 2*time.Second)
	default:
		f.Delay, remedies = sometimes(t.dice, 0.5, time.Second), []run.Kind{run.KindRestart}
	}
	e := undoneBy(f, remedies...)
	e.mayIdle = true
	return e, f.Call == "send" || t.writesPersistent()
}

func (t target) disk() (episode, bool) {
	chosen, minority := t.some()
	f := fault{On: chosen, Kind: pick(t.dice, run.KindSlowDisk, run.KindDiskErrors, run.KindFullDisk)}
	remedies := []run.Kind{run.KindDiskRepair, run.KindRestart}
	switch f.Kind {
	case run.KindSlowDisk:
		f.Delay, remedies = t.scaledDuration(time.Millisecond, 2*time.Second), remedies[:1]
	case run.KindDiskErrors:
		f.Share = t.scaled(0.05, 1)
	case run.KindFullDisk:
		f.Room = pick[int64](t.dice, 0, 100, 2_000)
	}
	e := undoneBy(f, remedies...)
	e.mayStay, e.mayIdle = minority, true
	return e, t.writesPersistent()
}

// dataLoss takes data from one node, of at least three.
func (t target) dataLoss() (episode, bool) {
	node := t.node()
	e := episode{end: faults{scenarios.Restart(scenarios.Victims)}, changesVoter: true, forgets: true}
	switch t.between(1, 4) {
	case 1:
		e.begin, e.forgets = faults{scenarios.WipeDisk(node)}, false // the node knows that its folder is empty
	case 2:
		e.begin = faults{scenarios.BackUpDisk(node), scenarios.RestoreDisk(node)}
	case 3:
		rot := scenarios.BitRot(node, t.count(1, 50))
		rot.Files = pick(t.dice, "", "log")
		e.begin = faults{scenarios.Kill(node), rot}
	case 4:
		e.begin, e.mayIdle = faults{scenarios.LyingDisk(node), scenarios.Crash(node)}, true
		e.end = append(e.end, scenarios.DiskRepair(scenarios.Victims))
	}
	return e, t.Cluster.Nodes >= 3 && t.writesPersistent()
}

func (t target) membership() (episode, bool) {
	node, spare := t.node(), scenarios.Node(t.Cluster.Nodes+1)
	e := episode{changesVoter: true}
	switch t.between(1, 5) {
	case 1:
		e.begin, e.spare = faults{scenarios.AddNode(spare)}, true
		return e, true
	case 2:
		e.begin, e.shrinks = faults{scenarios.RemoveNode(t.leaver())}, true
	case 3:
		e.begin, e.shrinks, e.spare = faults{scenarios.ReplaceNode(t.leaver(), spare)}, true, true
	case 4:
		e.begin, e.end, e.mayStay = faults{scenarios.UnlistNode(node)}, faults{scenarios.RelistNode(node)}, true
	case 5:
		e.begin, e.end = faults{scenarios.WrongMembers(node)}, faults{scenarios.RightMembers(scenarios.Victims)}
	}
	return e, t.Cluster.Nodes >= 3
}

// failpoint enables a defect in a part of the API that the load does not use, so that the node stays correct.
func (t target) failpoint() (episode, bool) {
	chosen, _ := t.some()
	e := undoneBy(scenarios.Failpoint("openapi/versionTwoStaysLocal", chosen...), run.KindFailpointOff)
	e.mayIdle = true
	return e, t.Load.Variety.NewestAPI <= 1 && len(t.Plan) > 0
}

// operation draws a routine operation. Those on instances come late enough for the client to have registered.
func (t target) operation() (episode, bool) {
	if t.chance(0.3) {
		e := undoneBy(scenarios.DrainNode(t.one()), run.KindUndrainNode)
		e.mayStay = true
		return e, t.members() >= 3
	}
	// The first client deregisters only if it is the only one. The profile nacos1 refuses to update what is gone.
	client := scenarios.Client("e1")
	e := episode{mayIdle: len(t.Load.Silences) > 0 || !t.settled}
	switch t.between(1, 3) {
	case 1:
		e.begin = faults{scenarios.TakeOffline(client), scenarios.BringOnline(client)}
	case 2:
		e.begin = faults{scenarios.SetWeight(pick(t.dice, 0, 0.5, 100), client)}
	case 3:
		e.begin = faults{scenarios.SetThreshold(pick(t.dice, 0, 0.5, 1), client)}
	}
	return e, t.Load.EphemeralClients > 1 && !t.early
}
