package simulate

import (
	"fmt"
	"slices"
	"time"

	"muster/internal/runner/system"
	"muster/model/progress"
	"muster/scenarios"
)

// overhead is the usual time that a live run takes to start its programs, to end them or clean up, and to be judged.
const overhead = 4 * time.Second

// realTime estimates how long a live run takes.
func realTime(d system.Description, s scenarios.Scenario) time.Duration {
	total := s.Lasts + overhead
	if d.Can.StartNodes {
		total += d.Timers.Restart + d.Timers.StartInterval*time.Duration(s.Cluster.Nodes-1)
	}
	if s.Applications.Any() { // the run ends by waiting for a killed provider's lease
		bounds := s.Bounds.OrDefaults()
		total += bounds.RemovedAfter + bounds.ExpirySlack
	}
	return total
}

// realTime estimates how long the batch takes for some live runs.
func (b Batch) realTime(jobs []scenarios.Job) (total time.Duration) {
	for group := range b.groups(jobs) {
		busyUntil := make([]time.Duration, min(max(b.Runner.Jobs, 1), len(group)))
		for _, j := range group {
			free := slices.Index(busyUntil, slices.Min(busyUntil))
			busyUntil[free] += realTime(b.Runner.System.Description, j.Scenario)
		}
		total += slices.Max(busyUntil)
	}
	return total
}

// announceTime says how long some live runs take, and returns that time.
func (b Batch) announceTime(jobs []scenarios.Job) time.Duration {
	total := b.realTime(jobs)
	subject := fmt.Sprintf("%d runs take", len(jobs))
	if len(jobs) == 1 {
		subject = jobs[0].Scenario.Name + " takes"
	}
	proviso := ""
	if b.Runner.System.Spec.Operated {
		proviso = " plus the time of your commands"
	}
	fmt.Fprintf(b.Stderr, "%s about %s%s\n", subject, progress.Rough(total), proviso)
	return total
}
