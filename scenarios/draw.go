package scenarios

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
)

// Draw generates a plan from the run's seed: kinds, times, targets, strength and duration. Like TigerBeetle's simulator
// it has a safety phase, in which anything may break, and then a liveness phase without faults.
type Draw struct {
	// From is the earliest time of a fault. All faults still in force at Until are undone then.
	From  time.Duration `json:"from_ns"`
	Until time.Duration `json:"until_ns"`
	// Kinds are the candidates. At most one fault of each family is in force at a time.
	Kinds []run.Kind `json:"kinds"`
}

// The range of the pause between two drawn steps. Most faults take seconds to be noticed.
const (
	drawnPauseMin = 2 * time.Second
	drawnPauseMax = 7 * time.Second
)

// drawings generates a fault of each supported kind, at a strength that a registry must withstand. Targets are drawn
// when the fault is injected.
var drawings = map[run.Kind]func(*rand.Rand) Fault{
	run.KindIsolate:   func(*rand.Rand) Fault { return Isolate(Any) },
	run.KindPartition: func(*rand.Rand) Fault { return Partition(Side(Any), Side(Others)) },
	run.KindBridge:    func(*rand.Rand) Fault { return Bridge(Any) },
	run.KindCut: func(random *rand.Rand) Fault {
		cut := Cut(Any, Others)
		if random.IntN(2) == 0 {
			cut = Cut(Others, Any)
		}
		if random.IntN(3) == 0 {
			cut = Rejecting(cut)
		}
		if random.IntN(3) == 0 {
			cut = Flapping(cut, time.Duration(1+random.IntN(4))*time.Second)
		}
		return cut
	},
	run.KindReset:    func(*rand.Rand) Fault { return ResetConnections(Side(Any), Side(Others)) },
	run.KindSlowLink: func(random *rand.Rand) Fault { return SlowLink(Any, Others, milliseconds(random, 20, 400)) },
	run.KindLongTail: func(random *rand.Rand) Fault {
		return LongTail(Everywhere, share(random, 2, 20), milliseconds(random, 50, 1000))
	},
	run.KindCloggedLink: func(*rand.Rand) Fault { return CloggedLink(Between(Side(Any), Side(Others))) },
	run.KindLossyLink:   func(random *rand.Rand) Fault { return LossyLink(Everywhere, share(random, 1, 15)) },
	run.KindClockOffset: func(random *rand.Rand) Fault { return ClockOffset(Any, milliseconds(random, 100, 60_000)) },
	run.KindClockDrift:  func(random *rand.Rand) Fault { return ClockDrift(Any, float64(100+random.IntN(9_900))) },
	run.KindClockJump:   func(random *rand.Rand) Fault { return ClockJump(Any, -milliseconds(random, 1_000, 600_000)) },
	run.KindClockFreeze: func(*rand.Rand) Fault { return ClockFreeze(Any) },
	run.KindClockStrobe: func(random *rand.Rand) Fault {
		return ClockStrobe(Any, milliseconds(random, 100, 30_000), 2*milliseconds(random, 50, 2_000))
	},
	run.KindCrash:    func(*rand.Rand) Fault { return Crash(Any) },
	run.KindKill:     func(*rand.Rand) Fault { return Kill(Any) },
	run.KindPause:    func(*rand.Rand) Fault { return Pause(Any) },
	run.KindSlowDisk: func(random *rand.Rand) Fault { return SlowDisk(Any, milliseconds(random, 5, 300)) },
}

// DrawFault generates a fault as a Draw does. It returns false if a Draw does not support the kind.
func DrawFault(kind run.Kind, random *rand.Rand) (Fault, bool) {
	if draw := drawings[kind]; draw != nil {
		return draw(random), true
	}
	return Fault{}, false
}

func milliseconds(random *rand.Rand, from, to int) time.Duration {
	return time.Duration(from+random.IntN(to-from)) * time.Millisecond
}

// share draws a share between two percentages.
func share(random *rand.Rand, from, to int) float64 { return float64(from+random.IntN(to-from)) / 100 }

// validate checks a draw against the run's length.
func (d Draw) validate(lasts time.Duration) error {
	if d.From < 0 || d.Until <= d.From || d.Until >= lasts {
		return fmt.Errorf("draw from %v until %v: must be a non-empty interval within the run's %v",
			d.From, d.Until, lasts)
	}
	if len(d.Kinds) == 0 {
		return fmt.Errorf("draw must name at least one kind of fault")
	}
	for _, kind := range d.Kinds {
		if drawings[kind] == nil {
			return fmt.Errorf("cannot draw faults of kind %q; choose from %v", kind, slices.Sorted(maps.Keys(drawings)))
		}
	}
	return nil
}

// Drawn returns the scenario with its Draw, if any, replaced by the plan for a seed.
func (s Scenario) Drawn(seed uint64) Scenario {
	if s.Draw == nil {
		return s
	}
	s.Plan, s.Draw = s.Draw.plan(seeding{seed, s.Name}), nil
	return s
}

func (d Draw) plan(seeding seeding) Plan {
	random := seeding.stream("plan")
	var plan Plan
	inForce := map[run.Family]run.Kind{}
	end := func(at time.Duration, family run.Family) {
		if kind, there := inForce[family]; there {
			remedy := Fault{Kind: kind.UndoneBy()[0]}
			if remedy.Kind != run.KindHeal {
				remedy.On = []Role{Victims}
			}
			plan = append(plan, At(at, remedy))
			delete(inForce, family)
		}
	}
	pause := func() time.Duration {
		extra := time.Duration(random.Int64N(int64(drawnPauseMax - drawnPauseMin)))
		return drawnPauseMin + extra.Truncate(time.Millisecond)
	}
	for at := d.From; at < d.Until; at += pause() {
		kind := d.Kinds[random.IntN(len(d.Kinds))]
		if _, there := inForce[kind.Family()]; there {
			end(at, kind.Family())
			continue
		}
		if d.Until-at < drawnPauseMin {
			break // it would hardly be noticed
		}
		plan = append(plan, At(at, drawings[kind](random)))
		if kind.Lasts() {
			inForce[kind.Family()] = kind
		}
	}
	for _, family := range slices.Sorted(maps.Keys(inForce)) {
		end(d.Until, family)
	}
	return slices.Clip(plan)
}
