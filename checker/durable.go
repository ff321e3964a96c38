package checker

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// durability judges whether acknowledged persistent writes survive to the end. Each node's last view of an instance
// must show the effect of a write that may have been the last:
//
//	register v1  [---]  acknowledged
//	register v2     [------ - -  no answer
//	register v3           [---]  acknowledged
//	the end                             v2 or v3, by all nodes; v1 and nothing are wrong
//
// All nodes must also agree on which write it was.
func durability(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Durable, Guarantee: fmt.Sprintf(
		"An acknowledged persistent write is never lost: "+
			"%s after the last fault, and %s after the write, every node that answers "+
			"lists what the last write left, and all the same.", bound(in.Bounds.Converge), bound(in.Bounds.Sync))}
	times := timesOf(in)
	persistent := in.record(false)
	writes, ids := persistent.byInstance()
	acknowledged := persistent.acknowledgedWrites()
	if acknowledged == 0 {
		return verdict.undecided("no persistent write was acknowledged: there is nothing to lose")
	}
	last := lastViews(persistent.views)
	observed, _ := byService(persistent.observed())
	judged, lost, unheard := 0, 0, ""
	answered := map[string]bool{}
	for _, id := range ids {
		possible, settled := possiblyLast(writes[id])
		if len(possible) == 0 {
			continue
		}
		from := max(times.settled, settled+in.Bounds.Sync)
		for _, node := range nodes(in) {
			v, ok := last[place{id.service, node}]
			if !ok || v.asked < from {
				continue
			}
			answered[node] = true
			if why := missing(v, id, possible); why != "" {
				lost++
				verdict.Evidence = append(verdict.Evidence,
					v.evidence(id, "%s in the end, but %s", listsAs(id.key, showing(v, id.key)), why))
			}
		}
		// A node that never answers may have lost everything. Silence is excused only if the run ended too soon.
		switch why := unobserved(in, observed[id.service], from); {
		case why == "":
			judged++
		case unheard == "" && from+in.Bounds.Sync <= times.end:
			unheard = why
		}
	}
	parted := disagreements(persistent, times, in.Bounds)
	verdict.Evidence = append(verdict.Evidence, parted...)
	switch {
	case lost == 0 && len(parted) > 0:
		return verdict.violated(
			"nodes disagree on persistent instances %s, each for longer than %s, with all faults and writes over",
			counted(len(parted), "time"), in.Bounds.Sync)
	case lost > 0:
		return verdict.violated("in the end nodes contradict acknowledged writes, in %s", counted(lost, "case"))
	case unheard != "":
		return verdict.undecided("%s", unheard)
	case judged == 0:
		return verdict.undecided(
			"nothing was left alone for long enough: "+
				"the run ended at %s; want it to go on for %s after the last fault, and %s after the last write",
			seconds(times.end), in.Bounds.Converge, in.Bounds.Sync)
	}
	return verdict.holds("%s acknowledged; %s stand in the end as their last writes left them, at %s",
		counted(acknowledged, "write"), counted(judged, "instance"),
		strings.Join(sortedKeys(answered, strings.Compare), ", "))
}

// disagreements returns evidence of nodes that kept listing an instance differently, with no fault or write in
// progress. An unanswered write may take effect at any time, but must do so at all nodes.
func disagreements(persistent record, t times, bounds Bounds) []Evidence {
	observed := slices.DeleteFunc(persistent.observed(), func(v view) bool { return v.asked < t.settled })
	var evidence []Evidence
	brief := func(d difference) bool { return d.span.length() <= bounds.Sync }
	for _, d := range oddOneLast(slices.DeleteFunc(differences(observed, persistent.actions, 0, showing), brief)) {
		evidence = append(evidence, d.evidence())
	}
	return evidence
}

// place identifies a service at a node.
type place struct {
	service model.Service
	node    string
}

// lastViews returns each node's last list of each service.
func lastViews(views []view) map[place]view {
	last := map[place]view{}
	for _, v := range views {
		at := place{v.service, v.node}
		if before, ok := last[at]; !ok || v.asked > before.asked {
			last[at] = v
		}
	}
	return last
}

// possiblyLast returns the writes of an instance that no acknowledged write certainly followed, and when the last of
// them returned. It returns none if nothing was acknowledged, or if an Update made the listed content unknown.
func possiblyLast(actions []action) (possible []action, settled time.Duration) {
	acknowledged, latest := false, time.Duration(0) // when the last acknowledged one was invoked
	for _, a := range actions {
		if a.call != model.Register && a.call != model.Deregister {
			return nil, 0
		}
		if a.acknowledged() {
			acknowledged, latest = true, a.invoked
		}
	}
	if !acknowledged {
		return nil, 0
	}
	for _, a := range actions {
		if a.effective() >= latest {
			possible = append(possible, a)
			settled = max(settled, a.returned)
		}
	}
	return possible, settled
}

// missing explains why a view cannot be what the possible last writes left, "" if it can.
func missing(v view, id instanceID, possible []action) string {
	var wanted []string
	for _, a := range possible {
		w := model.NewWrite(a.call, a.instance)
		if w.Shows() == showing(v, id.key) {
			return ""
		}
		wanted = append(wanted, fmt.Sprintf("%s by %s was %s at %s", w, a.client, outcomeOf(a), seconds(a.returned)))
	}
	return strings.Join(wanted, " and ")
}

func outcomeOf(a action) string {
	if a.acknowledged() {
		return "acknowledged"
	}
	return "left open"
}

// showing returns what a view shows of an instance, in the format of model.Write.Shows.
func showing(v view, key model.InstanceKey) string { return model.NewListing(v.listed).Shows(key) }
