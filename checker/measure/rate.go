package measure

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// MissedRate says that the clients never came close to the load's operations_per_second.
type MissedRate struct {
	// Asked and Peak are in operations per second. Peak is the rate of the busiest period.
	Asked float64 `json:"asked_per_second"`
	Peak  float64 `json:"peak_per_second"`
}

// String describes the shortfall and its remedy in a sentence without a full stop.
func (r MissedRate) String() string {
	return fmt.Sprintf("load.operations_per_second is %.10g, but the clients reached at most %.0f; each waits for its "+
		"answer, so more clients make more calls", r.Asked, r.Peak)
}

const (
	// rateSample is how many operations a period must be long enough for, so that chance does not decide its rate.
	rateSample = 100
	// rateReached is the share of the rate that counts as reaching it.
	rateReached = 0.7
)

// paced matches the clients that operations_per_second applies to.
var paced = regexp.MustCompile(`^[ep][0-9]+$`)

// MissedRateOf returns nil if the rate was reached in some period, or if the run is too short to measure it. Faults
// slow clients down, so the mean would say little.
func MissedRateOf(in history.Input) *MissedRate {
	load, ok := in.Load()
	asked := load.OperationsPerSecond
	busy := min(cmp.Or(load.Stop, in.End()), in.End()) - load.WarmUp
	if !ok || in.Run.Interrupted != "" || load.EphemeralClients+load.PersistentClients == 0 ||
		asked*busy.Seconds() < rateSample {
		return nil
	}
	var invoked []time.Duration
	registered := map[facts.InstanceID]map[string]string{}
	for _, o := range in.Operations() {
		r := &o.Invoked
		if kind, ok := facts.KindOf(*r); !ok || kind == facts.Heartbeat || !paced.MatchString(r.Client) {
			continue
		}
		// First registrations, their repetitions and the departures at the stop come in bursts, whatever the rate.
		if r.Ephemeral && r.Instance != nil && r.Call != model.Deregister {
			id := facts.InstanceID{Service: r.Service, Key: r.Instance.Key()}
			before, again := registered[id]
			registered[id] = r.Instance.Metadata
			if !again || history.SameMetadata(before, r.Instance.Metadata) {
				continue
			}
		}
		if r.Call != model.Deregister || r.T < cmp.Or(load.Stop, facts.Never) {
			invoked = append(invoked, r.T)
		}
	}
	slices.Sort(invoked)
	period, maximum, first := min(busy, max(time.Second, time.Duration(rateSample/asked*float64(time.Second)))), 0, 0
	for last, at := range invoked {
		for invoked[first] <= at-period {
			first++
		}
		maximum = max(maximum, last-first+1)
	}
	if peak := float64(maximum) / period.Seconds(); peak < rateReached*asked {
		return &MissedRate{Asked: asked, Peak: peak}
	}
	return nil
}
