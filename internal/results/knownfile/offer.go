package knownfile

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/model/run"
)

// Offer returns the entries that would accept the incidents which fail a run, as YAML. It returns "" if there are none.
// Their names differ from those that the run has.
func Offer(r run.Run, verdicts []checker.Verdict) string {
	var entries []run.KnownFailure
	for _, v := range verdicts {
		for _, i := range v.Incidents {
			if !v.AsExpected() && i.Known == "" {
				entries = cover(entries, v.Property, i)
			}
		}
	}
	taken := map[string]bool{}
	for _, f := range r.Known.Failures {
		taken[f.Name] = true
	}
	var text strings.Builder
	for _, f := range entries {
		stem := f.Kind + "-" + f.Properties[0]
		f.Name, f.Reason = stem, fmt.Sprintf("Not fixed yet. Seen in %s with seed %d.", r.Scenario, r.Seed)
		for n := 2; taken[f.Name]; n++ {
			f.Name = fmt.Sprint(stem, "-", n)
		}
		taken[f.Name] = true
		text.WriteString(format(f))
	}
	return text.String()
}

// cover widens the entry for incidents like i so that it accepts i, or adds one.
func cover(entries []run.KnownFailure, property checker.Property, i checker.Incident) []run.KnownFailure {
	after := i.Before.Faults[:min(len(i.Before.Faults), 1)] // the most disruptive
	at := slices.IndexFunc(entries, func(f run.KnownFailure) bool {
		return f.Kind == string(i.Kind) && f.Subject == i.Subject && slices.Equal(f.After, after)
	})
	if at < 0 {
		at = len(entries)
		entries = append(entries, run.KnownFailure{Kind: string(i.Kind), Subject: i.Subject, After: after})
	}
	f := &entries[at]
	if !slices.Contains(f.Properties, string(property)) {
		f.Properties = append(f.Properties, string(property))
	}
	if i.Kind == checker.Late { // another seed may take a little longer
		f.AtMost = max(f.AtMost, (i.Lasted()*5/4).Truncate(time.Second)+time.Second)
	}
	return entries
}

// format returns an entry of cover as YAML, which has the escapes of Go's quoted strings.
func format(f run.KnownFailure) string {
	text := fmt.Sprintf("- name: %s\n  reason: %q\n  kind: %s\n  properties: [%s]\n",
		f.Name, f.Reason, f.Kind, strings.Join(f.Properties, ", "))
	if f.Subject != "" {
		text += fmt.Sprintf("  subject: %q\n", f.Subject)
	}
	if len(f.After) > 0 {
		text += fmt.Sprintf("  after: [%s]\n", f.After[0])
	}
	if f.Subject == "" && len(f.After) == 0 && f.AtMost == 0 {
		text += "  # This accepts every such incident. Narrow it with since, logged, disk, max_nodes or at_most.\n"
	}
	if f.AtMost > 0 {
		text += fmt.Sprintf("  at_most: %.0fs\n", f.AtMost.Seconds())
	}
	return text
}
