package explore

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/search"
	"muster/model/run"
	"muster/scenarios"
)

// Generator draws and varies cases for a caller that runs them itself, such as a comparison of two builds. Unlike the
// variations of a Search, its cases do not rely on the timing of one run, so they suit any seed and any build.
type Generator struct {
	space Space
	roles []scenarios.Role
}

// NewGenerator returns a generator of the cases that the nodes support, and the flags and parts of the API that they
// lack. It runs the nodes to find out. They may be an earlier version of muster's node.
func NewGenerator(ctx context.Context, programs *simulated.Programs, space Space) (*Generator, []string, error) {
	err := space.Validate()
	if space.Applications != nil {
		return &Generator{space: space}, nil, err
	}
	space.otherNode = !programs.OwnNode()
	if err == nil && space.system().Server.Is(system.AnyNode) {
		space.lacks, err = lacking(ctx, programs)
	}
	if err != nil {
		return nil, nil, err
	}
	logsLeader := true
	if programs.OwnNode() {
		var missing []string
		missing, err = unoffered(ctx, programs)
		space.lacks = append(space.lacks, missing...)
	} else {
		var calm Entry
		trial := Search{programs: programs, options: Options{Space: space}, corpus: newCorpus()}
		calm, err = trial.Try(ctx, space.draw(rand.New(rand.NewPCG(1, 1))))
		logsLeader = slices.Contains(calm.Features, search.Event{Label: elected}.Feature())
	}
	g := &Generator{space, []scenarios.Role{scenarios.Any}}
	if logsLeader {
		g.roles = append(g.roles, scenarios.Leader, scenarios.Leader, scenarios.Follower)
	}
	return g, space.lacks, err
}

// Draw returns a new case.
func (g *Generator) Draw(random *rand.Rand) Case {
	if g.space.Applications != nil {
		return g.space.drawApplications(random.IntN(1<<20), random)
	}
	c := g.cheap(random)
	return g.space.preempt(g.space.planner(c, g.roles, random).finish(c.from()), random)
}

// Next returns the new case with a number, from 0. It is a special case as often as in a Search, and otherwise that
// of Draw.
func (g *Generator) Next(number int, random *rand.Rand) Case {
	if g.space.Applications != nil {
		return g.space.drawApplications(number, random)
	}
	s := g.search()
	if t := s.turnOf(number); t.kind == specialRound {
		return s.special(t.number, random)
	}
	return g.Draw(random)
}

// search returns a search that has no runs, for drawing special cases.
func (g *Generator) search() *Search {
	return &Search{options: Options{Space: g.space}, corpus: newCorpus(), roles: g.roles}
}

// cheap returns a case without faults. It prefers cheap ones, because a comparison may repeat a case twenty times.
func (g *Generator) cheap(random *rand.Rand) Case {
	c, other := g.space.draw(random), g.space.draw(random)
	if other.replaces(c) {
		return other
	}
	return c
}

// Around returns a variation of a case in whose run something of interest happened at a time. It keeps either the
// faults that led there, or their kinds. It adds the clients that show an effect without hiding any. The parts
// of a special case depend on each other, so its variation is another of its kind.
func (g *Generator) Around(parent Case, at time.Duration, random *rand.Rand) Case {
	if parent.Special == applicationCase {
		parent.Seed = 1 + random.Uint64N(999_999)
		return parent
	}
	if parent.Special != "" {
		return g.search().specialNamed(parent.Special, random)
	}
	c := g.vary(parent, at, random)
	c.Scenario.Expect = maps.Clone(c.Scenario.Expect)
	for _, u := range usages {
		isSpared := slices.Contains(u.needs, subscriptions) && g.space.mustNotSubscribe(&c)
		if u.witness && c.Allowed == nil && g.space.has(u.needs...) && !isSpared {
			u.add(&c, random)
		}
	}
	c.dropUnpromised()
	fit.AddedClients(g.space.system(), &c.Scenario)
	g.space.ignore(&c)
	g.space.expectUnder(&c, c.Scenario.Plan) // the added clients expect more
	return c
}

func (g *Generator) vary(parent Case, at time.Duration, random *rand.Rand) Case {
	at = min(max(at, parent.from()), parent.Until).Truncate(time.Millisecond)
	var kinds []run.Kind
	led := parent.before(at)
	for _, step := range led.foreground() {
		if scenarios.ClassOf(step.Fault.Kind) != "" {
			kinds = append(kinds, step.Fault.Kind)
		}
	}
	parent.Seed = 1 + random.Uint64N(999_999)
	switch way := random.IntN(4); {
	case way == 0 && at < parent.Until && !parent.Single: // other faults follow
		return g.space.planner(parent.before(at), g.roles, random).finish(at + time.Millisecond)
	case way == 1 && at > parent.from() && at < parent.load().Stop && parent.variety().QuietFor == 0:
		// No later write hides what happened.
		parent.load().Stop = max(parent.from(), at-time.Second)
		parent.schedule(g.space.system())
		return parent
	case way == 2:
		parent = g.similar(parent, random)
	}
	return g.withKinds(parent.before(0), kinds, random)
}

// similar returns a case without faults that has most usages of another.
func (g *Generator) similar(to Case, random *rand.Rand) (best Case) {
	const draws = 16
	wanted, fewest := to.uses(), len(usages)+1
	for range draws {
		c := g.cheap(random)
		uses := c.uses()
		missing := slices.DeleteFunc(slices.Clone(wanted), func(u string) bool { return slices.Contains(uses, u) })
		if len(missing) < fewest {
			best, fewest = c, len(missing)
		}
	}
	return best
}

// withKinds draws a case's faults mostly from some kinds. Only a swarm tells which kinds suit the case, so it draws
// many.
func (g *Generator) withKinds(c Case, kinds []run.Kind, random *rand.Rand) Case {
	const draws = 64
	p := g.space.planner(c, g.roles, random)
	var kept []run.Kind
	for range draws {
		for _, kind := range g.space.planner(c, g.roles, random).Kinds {
			if slices.Contains(kinds, kind) && !slices.Contains(kept, kind) {
				kept = append(kept, kind)
			}
		}
	}
	if len(kept) > 0 {
		p.Kinds = append(kept[:1+random.IntN(len(kept))], p.Kinds[:random.IntN(2)]...)
	}
	return p.finish(c.from())
}
