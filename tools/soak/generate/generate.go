// Package generate writes random scenario files, as users who follow the manual might. A correct node must pass them.
//
// Its ranges and expectations come from docs/reference/fields.md, docs/reference/faults.md and
// docs/reference/properties.md. It shares only the shapes of partial partitions with the draws of the search, and knows
// nothing of how the checkers decide, so that it can test both.
package generate

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"muster/model"
	"muster/scenarios"
)

// File returns the YAML text of a scenario. It depends only on the seed and the number.
func File(seed uint64, number int) string { return draw(seed, number).YAML() }

// draw returns the scenario of a file.
func draw(seed uint64, number int) *draft {
	d := &draft{dice: dice{rand.New(rand.NewPCG(seed, uint64(number)))}}
	d.Name, d.Claim = Name(seed, number), "A correct registry keeps its promises."
	d.Source = fmt.Sprintf("Generated as scenario %d of seed %d.", number, seed)
	d.Seed = new(uint64(d.between(1, 1_000_000)))
	d.omits = drawOmissions(dice{rand.New(rand.NewPCG(seed, ^uint64(number)))})
	d.scale = drawScale(dice{rand.New(rand.NewPCG(^seed, ^uint64(number)))})
	d.tuned = dice{rand.New(rand.NewPCG(uint64(number), seed<<32))}.chance(0.08)
	if d.tuned {
		d.omits.cluster, d.omits.lasts, d.omits.expect = false, true, true
	}
	d.drawCluster()
	d.drawClients()
	d.assumeDefaults()
	if !d.drawPartialPartition(dice{rand.New(rand.NewPCG(^uint64(number), seed<<32))}) {
		d.drawPlan()
	}
	d.drawSchedule()
	d.expect()
	d.drawChoices(dice{rand.New(rand.NewPCG(^seed, uint64(number)))})
	d.addSteadyCalls()
	d.omit()
	return d
}

// Name returns the name of the scenario that File generates. Give it to the file too, whose text may omit it.
func Name(seed uint64, number int) string { return fmt.Sprintf("soak-%d-%04d", seed, number) }

// draft is a scenario while it is generated.
type draft struct {
	scenarios.Scenario
	dice
	consequences
	omits omissions
	// tuned is set if the nodes get settings. These move the bounds, so the length and the expectations are omitted.
	tuned bool
	// scale multiplies the numbers of clients, subscribers and services.
	scale int
}

func (d *draft) drawCluster() {
	d.Profiles = []scenarios.Profile{pick(d.dice, scenarios.Nacos2, scenarios.Nacos2, scenarios.Nacos1)}
	c := &d.Cluster
	c.Nodes = pick(d.dice, 1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7)
	if d.chance(0.015) {
		c.Nodes = 9
	}
	c.Disk = pick(d.dice, "", "", scenarios.Ext4Disk, scenarios.CommonDisk, scenarios.StrictDisk)
	c.Resegment = *d.Seed%5 == 0 // without a draw, which would change the files that tests name
	c.UnsyncedStart = c.Disk == scenarios.StrictDisk && d.chance(0.3)
	if d.chance(0.15) {
		c.Arguments = []string{"--snapshot-every", strconv.Itoa(pick(d.dice, 16, 64, 256))}
	}
	if d.chance(0.04) {
		*c = c.WithAccounts()
	}
}

// drawSchedule sets the length of the run, and the parts of the load whose times depend on the plan.
func (d *draft) drawSchedule() {
	l := &d.Load
	busy := max(d.lastStep, l.WarmUp+20*time.Second)
	last := max(busy, d.drawSilences(busy), d.drawOutages(busy))
	// The manual asks for 30 s after the last fault, and 35 s if it stays. An expiry takes longer.
	tail := d.duration(35*time.Second, 50*time.Second)
	if len(l.Silences) > 0 {
		tail += 10 * time.Second
	}
	d.Lasts = (last + tail + l.Timeout).Round(time.Second)
	switch {
	case d.stays: // the load must run until the survivors are stable, and the run 10 s longer
		l.Stop = d.lastStep + d.duration(30*time.Second, 40*time.Second)
	case d.chance(0.9):
		l.Stop = max(d.lastFault+3*time.Second, busy+d.duration(-5*time.Second, 25*time.Second))
	}
	if l.Stop > 0 {
		d.Lasts = max(d.Lasts, (l.Stop + l.Timeout + 12*time.Second).Round(time.Second))
		if l.EphemeralClients > 1 && d.chance(0.5) {
			l.Leaving = d.between(1, l.EphemeralClients/2)
		}
	}
	d.drawScripts(busy)
	d.drawPhases(busy)
}

// addSteadyCalls gives a complete file what any other gets by default.
func (d *draft) addSteadyCalls() {
	if d.omits != (omissions{}) || d.Load.OnlyScripted() {
		return
	}
	d.Scenario = d.WithSteadyCalls(model.SteadyCalls{}).Scheduled(scenarios.OwnNode())
	d.Lasts = max(d.Lasts, d.Length(scenarios.OwnNode()))
}

func (d *draft) nacos2() bool { return d.Profiles[0] == scenarios.Nacos2 }
