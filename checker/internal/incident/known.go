package incident

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// MarkKnown applies a run's known failures to its unexpected violations, whose incidents must have their Before.
func MarkKnown(in history.Input, verdicts []verdict.Verdict) {
	r := in.Run
	var scenario struct{ Cluster struct{ Disk string } }
	_ = json.Unmarshal(r.Details, &scenario) // a run without a scenario has the default disk
	possible := slices.DeleteFunc(slices.Clone(r.Known.Failures), func(f run.KnownFailure) bool {
		return f.Disk != "" && f.Disk != cmp.Or(scenario.Cluster.Disk, "ext4")
	})
	for n := range verdicts {
		if v := &verdicts[n]; !v.AsExpected() && len(v.Incidents) > 0 {
			markKnown(in, possible, v)
		}
	}
	knownExit := verdict.EndedByKnown(r, verdicts)
	knownOutage := slices.ContainsFunc(verdicts, endsInKnownOutage)
	for n, v := range verdicts {
		endedEarly := knownExit && v.Cause != verdict.CauseCheckerFailed
		gotNoLists := knownOutage && v.Cause == verdict.CauseUnobserved
		if v.Outcome == verdict.Undecided && (endedEarly || gotNoLists) {
			verdicts[n].Known = true
		}
	}
}

// endsInKnownOutage reports whether a verdict says that requests failed to the end, and only by known failures.
func endsInKnownOutage(v verdict.Verdict) bool {
	isStuck := func(i verdict.Incident) bool { return i.Kind == verdict.Stuck }
	return v.Property == verdict.Available && v.Known && slices.ContainsFunc(v.Incidents, isStuck)
}

// markKnown marks the incidents of one verdict. If some remain, the verdict is then about the worst of those, so that
// searches and shrinking follow the new failure.
func markKnown(in history.Input, accepted []run.KnownFailure, v *verdict.Verdict) {
	var known, others []verdict.Incident
	for _, i := range v.Incidents {
		i.Since = narrowestSince(in, i)
		for _, f := range accepted {
			if !isAbout(f, v.Property, i) {
				continue
			}
			why := mismatch(in, f, i)
			if why == "" {
				i.Known, i.Unlike = f.Name, ""
				break
			}
			if i.Unlike == "" && !slices.Contains(in.Run.Known.Released, f.Name) {
				i.Unlike = fmt.Sprintf("It is not the known failure %s, %s.", f.Name, why)
			}
		}
		if i.Known != "" {
			known = append(known, i)
		} else {
			others = append(others, i)
		}
	}
	v.Incidents, v.Known = slices.Concat(others, known), len(others) == 0
	if len(known) > 0 && len(others) > 0 {
		v.Subject, v.Evidence = others[0].Subject, withFirst(v.Evidence, others[0].Evidence)
		v.Reason = "counting known failures too, " + v.Reason
	}
}

// isAbout reports whether a known failure has the property and the subject of an incident.
func isAbout(f run.KnownFailure, property verdict.Property, i verdict.Incident) bool {
	start, isPrefix := strings.CutSuffix(f.Subject, "*")
	matchesPrefix := isPrefix && start != "" && strings.HasPrefix(i.Subject, start)
	sameSubject := f.Subject == i.Subject || matchesPrefix
	return sameSubject && slices.Contains(f.Properties, string(property))
}

// mismatch returns a clause about the first further key of a known failure that an incident does not match, or "".
func mismatch(in history.Input, f run.KnownFailure, i verdict.Incident) string {
	showing := nodesAmong(in.Run, i.Viewers)
	logging := showing
	if len(showing) == 0 {
		logging = in.Run.Nodes()
	}
	preceded := func(kind run.Kind) bool { return slices.Contains(i.Before.Faults, kind) }
	// A subject names the harm itself. Users cannot add symptoms to the entries of released bugs.
	impliesLostWrite := f.Subject != "" || slices.Contains(in.Run.Known.Released, f.Name)
	unlisted := slices.IndexFunc(i.Symptoms, func(s verdict.Symptom) bool {
		if len(f.Symptoms) == 0 {
			return s == verdict.LostWrite && !impliesLostWrite
		}
		return !slices.Contains(f.Symptoms, string(s))
	})
	switch unmet := unmetSince(in, f.Since, i); {
	case f.Kind != string(i.Kind):
		return "which is " + f.Kind
	case unlisted >= 0:
		return fmt.Sprintf("whose symptoms lack %s", i.Symptoms[unlisted])
	case len(f.After) > 0 && !slices.ContainsFunc(f.After, preceded):
		return "whose faults under after did not precede it"
	case unmet != "":
		return fmt.Sprintf("whose since.%s fits no earlier fault", unmet)
	case !logged(in, f.Logged, logging, facts.Span{To: i.To}):
		return "whose text under logged is missing"
	case f.MaxNodes != nil && len(showing) > *f.MaxNodes:
		return fmt.Sprintf("whose max_nodes is %d", *f.MaxNodes)
	case f.AtMost > 0 && i.Lasted() > f.AtMost:
		return fmt.Sprintf("whose at_most of %s is less than its %s", words.Bound(f.AtMost), words.Tenths(i.Lasted()))
	}
	return ""
}
