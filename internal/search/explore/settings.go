package explore

import (
	"maps"
	"math/rand/v2"
	"time"

	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model/seeded"
	"muster/registries"
	"muster/scenarios"
)

// ranges returns the ranges of the nodes' settings.
func (s Space) ranges() []registries.Range {
	d := s.system()
	lacksLimits := !d.Server.Is(system.AnyRegistry) && !s.has(limitsFlag)
	if s.AsNacos || lacksLimits { // a prediction is about the usual settings
		return nil
	}
	return d.Server.Settings.Ranges
}

// drawSettings gives the nodes of a complete case values from some of their ranges. It moves the bounds that follow
// from those, and lengthens the run for them. An error means that the nodes would refuse the values.
func (s Space) drawSettings(c *Case, random *rand.Rand) error {
	ranges := s.ranges()
	if s.Configure != nil {
		c.drawChecks(ranges, random)
		return c.configure(s.Configure)
	}
	if len(ranges) == 0 {
		return s.fitToDrawn(c)
	}
	// As with usages, few settings hide nothing of each other, and some bugs need many.
	share, settings := seeded.Pick(random, 0, 0.15, 0.4, 0.8), map[string]string{}
	draw := registries.Range.Draw
	if random.IntN(3) == 0 {
		share, draw = 0.8, registries.Range.DrawLarge
	}
	compacts := s.system().Server.Is(system.AnyRegistry) && random.IntN(3) > 0
	for _, r := range ranges {
		goesWithOthers := r.Compacts && compacts
		drawn := random.Float64() < share || r.Always || goesWithOthers
		if r.Retains && c.load().Store != "" {
			continue
		}
		if s.shortLog && r.Compacts {
			settings[r.Setting] = r.Least()
			continue
		}
		// The ballast would take a message for each instance.
		splitsBallast := c.variety().Ballast && r.Setting == limitsFlag[len("--"):]
		if !drawn || splitsBallast {
			continue
		}
		settings[r.Setting] = draw(r, random) // a spare has this value too
		if r.Common || random.IntN(4) == 0 {
			continue
		}
		for number := 2; number <= c.Scenario.Cluster.Nodes; number++ {
			if value := draw(r, random); value != settings[r.Setting] {
				settings[scenarios.NodeName(number)+"/"+r.Setting] = value
			}
		}
	}
	maps.Copy(settings, s.sparingSettings(c))
	if len(settings) > 0 {
		c.Scenario.Cluster.Settings = settings
	}
	return s.fitToDrawn(c)
}

// fitToDrawn moves the bounds that follow from a case's settings, and lengthens the run.
func (s Space) fitToDrawn(c *Case) error {
	cluster := c.Scenario.Cluster
	if len(cluster.Settings) == 0 && cluster.Defaults == "" {
		return nil
	}
	c.schedule(s.system()) // some bounds depend on the number of writes
	return fit.ToSettings(s.system(), &c.Scenario, func(by time.Duration) {
		c.waitLonger(by)
		c.schedule(s.system())
	})
}

// drawChecks draws only the settings that make a server check itself.
func (c *Case) drawChecks(ranges []registries.Range, random *rand.Rand) {
	settings := map[string]string{}
	for _, r := range ranges {
		if r.Checks {
			settings[r.Setting] = r.Draw(random)
		}
	}
	if len(settings) > 0 {
		c.Scenario.Cluster.Settings = settings
	}
}

// configure gives a case the settings and the bounds of an operator's file, and lengthens the run for them.
func (c *Case) configure(configure func(scenarios.Scenario) (scenarios.Scenario, error)) error {
	first, err := configure(c.Scenario)
	if err != nil {
		return err
	}
	c.waitLonger(max(0, first.Bounds.OrDefaults().Converge-c.Scenario.Bounds.OrDefaults().Converge))
	// Some bounds follow the length of the run. The case's own times stay, because its faults are drawn for them.
	lasts, stop := c.Scenario.Lasts, c.load().Stop
	c.Scenario, err = configure(c.Scenario)
	c.Scenario.Lasts, c.load().Stop, c.Scenario.Flags = lasts, stop, nil
	return err
}

// waitLonger postpones what follows the recovery.
func (c *Case) waitLonger(by time.Duration) {
	load := c.load()
	c.Scenario.Lasts += by
	if load.Stop > c.Until+c.stretched(workAfter) {
		load.Stop += by
	}
}
