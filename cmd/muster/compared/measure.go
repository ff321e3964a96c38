package compared

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/records"
	"muster/model/run"
)

// Outage summarizes what the clients of one run experienced.
type Outage struct {
	// Registering and Reading hold each client's longest period of unsuccessful attempts, in ascending order. A client
	// without such a period has 0. A period that never ended is 1e12 ms, as in measure.Figure.
	Registering, Reading []time.Duration
	// Dead is the figure dead_listed.
	Dead verdict.Impact
	// Missing and MissingTime are the instances and the length of the worst harm in which live instances were missing.
	Missing     int
	MissingTime time.Duration
	// Lost is the outcome of verdict.Durable; empty if it was not judged.
	Lost verdict.Outcome
	// Back counts the stale Reads, which showed an older version of an instance than the same client had read before.
	Back, Reads int
}

// Measure computes the Outage of a judged run from its folder.
func Measure(folder run.Folder) (Outage, error) {
	if r, err := folder.ReadRun(); err == nil {
		if err := folder.IntactIfSealed(r); err != nil {
			return Outage{}, err
		}
	}
	history, err := records.Read(folder)
	if err != nil {
		return Outage{}, err
	}
	judged, err := checker.ReadJudged(folder)
	if err != nil {
		return Outage{}, err
	}
	figures, verdicts := judged.Figures, judged.Verdicts
	if figures.Account == nil {
		return Outage{}, fmt.Errorf("%s has no figures; run %s", folder,
			run.CommandLine("muster", "check", string(folder)))
	}
	history.Records = slices.DeleteFunc(history.Records, func(r model.Record) bool {
		return r.Service.IsSteady()
	})
	outage := Outage{
		Registering: longestWaits(figures.Account.WaitsOf(facts.EphemeralWrite)),
		Reading:     longestWaits(figures.Account.WaitsOf(facts.EphemeralRead)),
	}
	outage.Back, outage.Reads = nonMonotonicReads(history.Operations())
	for _, impact := range figures.Impacts {
		if impact.Name == "dead_listed" {
			outage.Dead = impact
		}
	}
	for _, harm := range figures.Account.Harms {
		if harm.Kind == account.Missing && !harm.Worst.Listing.IsPinned && harm.Length > outage.MissingTime {
			outage.Missing = harm.Count
			outage.MissingTime = harm.Length
		}
	}
	for _, v := range verdicts {
		if v.Property == verdict.Durable {
			outage.Lost = v.Outcome
		}
	}
	return outage, nil
}

// longestWaits returns each client's longest outage, in ascending order.
func longestWaits(w account.Waits) []time.Duration {
	return slices.Concat(make([]time.Duration, w.Spared), w.Longest, slices.Repeat([]time.Duration{never}, w.Stuck))
}

// never is the length of an outage that never ended.
const never = verdict.Never * time.Millisecond

// nonMonotonicReads counts the reads that showed an older version of an instance than the same client had read before.
func nonMonotonicReads(operations []model.Operation) (back, reads int) {
	type seen struct{ client, service, address string }
	newest := map[seen]int64{}
	written := writes(operations)
	byEnd := slices.Clone(operations)
	slices.SortStableFunc(byEnd, func(a, b model.Operation) int { return cmp.Compare(a.Completed.T, b.Completed.T) })
	for _, o := range byEnd {
		if o.Invoked.Call != model.Query || o.Completed.Phase != model.OK {
			continue
		}
		reads++
		older := false
		for _, instance := range o.Completed.Instances {
			at := seen{o.Invoked.Client, o.Invoked.Service.String(), instance.Address()}
			number, known := written[version{at.service, at.address, instance.Metadata[versionKey]}]
			if !known {
				continue
			}
			older = older || number < newest[at]
			newest[at] = max(newest[at], number)
		}
		if older {
			back++
		}
	}
	return back, reads
}

// versionKey is the metadata key whose value identifies each write of an instance.
const versionKey = "v"

// version identifies one write of an instance.
type version struct{ service, address, text string }

// writes numbers the versions of each instance, in the order in which its only writer sent them.
func writes(operations []model.Operation) map[version]int64 {
	numbers := map[version]int64{}
	for _, o := range operations {
		if i := o.Invoked.Instance; i != nil && (o.Invoked.Call == model.Register || o.Invoked.Call == model.Update) {
			at := version{o.Invoked.Service.String(), i.Address(), i.Metadata[versionKey]}
			if _, again := numbers[at]; !again {
				numbers[at] = o.Invoked.Op
			}
		}
	}
	return numbers
}
