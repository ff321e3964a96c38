package knownfile

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/model/run"
)

// Offer returns the entries that would accept the incidents which fail a run, as YAML. It returns "" if there are none.
// Their names differ from those that the run has.
func Offer(r run.Run, verdicts []verdict.Verdict) string {
	taken := map[string]bool{}
	for _, f := range r.Known.Failures {
		taken[f.Name] = true
	}
	var text strings.Builder
	for _, incidents := range groupIncidents(verdicts) {
		f := covering(r.Nodes(), incidents)
		stem := f.Kind + "-" + f.Properties[0]
		f.Name = stem
		f.Reason = fmt.Sprintf("Not fixed yet. Seen in %s with seed %d.", r.Scenario, r.Seed)
		for n := 2; taken[f.Name]; n++ {
			f.Name = fmt.Sprint(stem, "-", n)
		}
		taken[f.Name] = true
		text.WriteString(format(f))
	}
	return text.String()
}

// groupIncidents groups the incidents that fail a run, so that one entry can accept each group. Each incident has the
// property of its verdict.
func groupIncidents(verdicts []verdict.Verdict) (groups [][]verdict.Incident) {
	for _, v := range verdicts {
		for _, i := range v.Incidents {
			if v.AsExpected() || i.Known != "" {
				continue
			}
			i.Properties = []verdict.Property{v.Property}
			if len(i.Since.Faults) == 0 { // the incident is about the whole run
				i.Before.Faults = i.Before.Faults[:min(len(i.Before.Faults), 1)] // the most disruptive
			} else {
				i.Before.Faults = nil
			}
			at := slices.IndexFunc(groups, func(group []verdict.Incident) bool { return shareEntry(group[0], i) })
			if at < 0 {
				at = len(groups)
				groups = append(groups, nil)
			}
			groups[at] = append(groups[at], i)
		}
	}
	return groups
}

// shareEntry reports whether two incidents belong to one offered entry.
func shareEntry(a, b verdict.Incident) bool {
	sameFault := slices.Equal(a.Since.Faults, b.Since.Faults) && slices.Equal(a.Before.Faults, b.Before.Faults)
	// The nodes and the times of a milder symptom must not widen the entry that accepts lost writes.
	equallyBad := slices.Contains(a.Symptoms, verdict.LostWrite) == slices.Contains(b.Symptoms, verdict.LostWrite)
	return a.Kind == b.Kind && a.Subject == b.Subject && sameFault && equallyBad
}

// covering returns the narrowest entry that accepts a group of groupIncidents, with a margin for its times.
func covering(nodes []string, incidents []verdict.Incident) run.KnownFailure {
	first := incidents[0]
	f := run.KnownFailure{Kind: string(first.Kind), Subject: first.Subject, After: first.Before.Faults}
	f.Since = first.Since
	var showing []string
	var gap, lasted time.Duration
	for _, i := range incidents {
		f.Properties = with(f.Properties, i.Properties...)
		f.Symptoms = with(f.Symptoms, i.Symptoms...)
		atNodes := slices.DeleteFunc(slices.Clone(i.Viewers), func(v string) bool { return !slices.Contains(nodes, v) })
		showing = with(showing, atNodes...)
		if i.Since.ShownBy != f.Since.ShownBy {
			f.Since.ShownBy = ""
		}
		if i.Since.On != f.Since.On {
			f.Since.On = ""
		}
		if i.Since.Within != nil {
			gap = max(gap, *i.Since.Within)
		}
		lasted = max(lasted, i.Lasted())
	}
	if first.Kind == verdict.Late {
		f.AtMost = withMargin(lasted)
		gap += lasted // with another seed, a delay may begin at any time during these
	}
	if len(f.Since.Faults) > 0 {
		f.Since.Within = new(withMargin(gap))
	}
	if f.Subject == "" && len(first.Viewers) > 0 && len(showing) < len(nodes) {
		f.MaxNodes = new(len(showing))
	}
	if f.Subject != "" && slices.Equal(f.Symptoms, []string{string(verdict.OtherSymptom)}) {
		f.Symptoms = nil
	}
	return f
}

// withMargin returns whole seconds that are a little more than a time, since another seed may take longer.
func withMargin(d time.Duration) time.Duration {
	return (d * 5 / 4).Truncate(time.Second) + time.Second
}

// with appends the names that a list lacks.
func with[Name ~string](list []string, names ...Name) []string {
	for _, name := range names {
		if !slices.Contains(list, string(name)) {
			list = append(list, string(name))
		}
	}
	return list
}

// format returns an entry of covering as YAML, which has the escapes of Go's quoted strings.
func format(f run.KnownFailure) string {
	text := fmt.Sprintf("- name: %s\n  reason: %q\n  kind: %s\n  properties: [%s]\n",
		f.Name, f.Reason, f.Kind, strings.Join(f.Properties, ", "))
	if len(f.Symptoms) > 0 {
		text += fmt.Sprintf("  symptoms: [%s]\n", strings.Join(f.Symptoms, ", "))
	}
	if f.Subject != "" {
		text += fmt.Sprintf("  subject: %q\n", f.Subject)
	}
	if len(f.After) > 0 {
		text += fmt.Sprintf("  after: [%s]\n", f.After[0])
	}
	if len(f.Since.Faults) > 0 {
		text += formatSince(f.Since)
	}
	if f.MaxNodes != nil {
		text += fmt.Sprintf("  max_nodes: %d\n", *f.MaxNodes)
	}
	if f.AtMost > 0 {
		text += fmt.Sprintf("  at_most: %.0fs\n", f.AtMost.Seconds())
	}
	if f.Subject == "" && len(f.After)+len(f.Since.Faults) == 0 && f.AtMost == 0 {
		text += "  # This accepts such an incident after any fault. Narrow it with logged, disk or at_most.\n"
	}
	return text
}

func formatSince(since run.EarlierFault) string {
	text := fmt.Sprintf("  since: {faults: [%s]", since.Faults[0])
	if since.On != "" {
		text += ", on: " + since.On
	}
	text += fmt.Sprintf(", within: %.0fs", since.Within.Seconds())
	if since.ShownBy != "" {
		text += ", shown_by: " + since.ShownBy
	}
	return text + "}\n"
}
