package compared

import (
	"cmp"
	"slices"
	"time"

	"muster/checker"
	"muster/model"
	"muster/model/run"
)

// Outage is what the clients of one run went through.
type Outage struct {
	// Registering and Reading hold each client's longest period of unsuccessful attempts, in ascending order. A client
	// without such a period has 0.
	Registering, Reading []time.Duration
	// Dead is how long after its last sign of life a dead client's instance was still listed somewhere, for each node
	// that was seen to drop it; sorted.
	Dead []time.Duration
	// Lingered is the longest time from a client's death to a node's final list that still had its instance, or 0.
	Lingered time.Duration
	// Returned counts the dead clients' instances that a node dropped and then listed again.
	Returned int
	// Missing are how many living instances some node did not list, and for how long at most.
	Missing     int
	MissingTime time.Duration
	// Lost is the outcome of checker.Durable; empty if it was not judged.
	Lost checker.Outcome
	// Back counts those of the Reads that showed an older version of an instance than the same client had read before.
	Back, Reads int
}

// Measure reads what a judged run left.
func Measure(folder run.Folder) (Outage, error) {
	history, err := folder.ReadHistory()
	if err != nil {
		return Outage{}, err
	}
	figures, err := checker.ReadFigures(folder)
	if err != nil {
		return Outage{}, err
	}
	verdicts, err := checker.ReadVerdicts(folder)
	if err != nil {
		return Outage{}, err
	}
	operations := history.Operations()
	outage := Outage{
		Registering: inVain(operations, checker.EphemeralWrite), Reading: inVain(operations, checker.EphemeralRead),
	}
	outage.Lingered, outage.Returned = afterDeath(history, operations)
	outage.Back, outage.Reads = wentBack(operations)
	for _, expiry := range figures.Expiries {
		if expiry.Removed != nil {
			outage.Dead = append(outage.Dead, milliseconds(*expiry.Removed))
		}
	}
	slices.Sort(outage.Dead)
	for _, node := range figures.Missing {
		outage.Missing = max(outage.Missing, node.Instances)
		outage.MissingTime = max(outage.MissingTime, milliseconds(node.Longest))
	}
	for _, verdict := range verdicts {
		if verdict.Property == checker.Durable {
			outage.Lost = verdict.Outcome
		}
	}
	return outage, nil
}

func milliseconds(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

// inVain returns for how long each client tried an operation of a kind in vain at a time, at most: from the first that
// failed, or was slow, to the next that succeeded, or the last that it tried.
func inVain(operations []model.Operation, kind checker.Kind) []time.Duration {
	type client struct {
		longest, since time.Duration
		trying         bool
	}
	clients := map[string]*client{}
	for _, o := range operations {
		if of, counts := checker.KindOf(o.Invoked); !counts || of != kind {
			continue
		}
		c := clients[o.Invoked.Client]
		if c == nil {
			c = &client{}
			clients[o.Invoked.Client] = c
		}
		if !c.trying {
			c.since = o.Invoked.T
		}
		succeeded := o.Completed.Phase == model.OK
		if c.trying || !succeeded || o.Completed.T-o.Invoked.T >= noticeable {
			c.longest = max(c.longest, o.Completed.T-c.since)
		}
		c.trying = !succeeded
	}
	var longest []time.Duration
	for _, c := range clients {
		longest = append(longest, c.longest)
	}
	slices.Sort(longest)
	return longest
}

// noticeable is how long an operation may take before waiting for it counts.
const noticeable = time.Second

// wentBack counts the reads that showed an instance as it was before what the same client had read earlier.
func wentBack(operations []model.Operation) (back, reads int) {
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

// versionKey of the metadata tells one write of an instance from every other.
const versionKey = "v"

// version is what one write left of an instance.
type version struct{ service, address, text string }

// writes numbers what was written, in the order in which its one writer asked for it.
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
