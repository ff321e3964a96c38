package reports

import (
	"cmp"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/words"
	"muster/reports/plots"
)

// distributions plots the key times over the seeds. samplesOf returns a figure's samples in seconds. oneRun is the
// sentence that explains the marks.
func distributions(samplesOf func(figure string) []plots.Sample, oneRun string) []shownPicture {
	var all []shownPicture
	show := func(p plots.Picture) { all = append(all, shownPicture{Picture: p}) }
	const failover = "How long a failover takes"
	const counted = "Time from the fault on the leader until a persistent write is acknowledged again, for the runs " +
		"of each scenario that had a failover. "
	samples, never := recovered(samplesOf("failover_ms"))
	if len(samples) > plots.MostCurves {
		shown, note := longest(samples)
		show(plots.Strip("failover", failover, counted+oneRun+note+never, "seconds", shown))
	} else if len(samples) > 0 {
		show(plots.Cumulative("failover", failover,
			counted+"Each curve is a cumulative distribution over the runs."+never, "seconds", samples))
	}
	for _, kind := range facts.Kinds {
		samples, never := recovered(samplesOf(string(kind) + "_unavailable_total_ms"))
		samples = slices.DeleteFunc(samples, func(s plots.Sample) bool { return slices.Max(s.Values) == 0 })
		if len(samples) > 0 {
			shown, note := longest(samples)
			name := kindName(kind)
			show(plots.Strip("unavailable-"+strings.ReplaceAll(name, " ", "-"), "How long "+name+" were unavailable",
				"Total time per run in which some were attempted and none succeeded; scenarios without an outage are "+
					"left out. "+oneRun+note+never,
				"seconds", shown))
		}
	}
	if samples := samplesOf("convergence_ms"); len(samples) > 0 {
		shown, note := longest(samples)
		show(plots.Strip("convergence", "How long the nodes' views took to converge",
			"Measured from the end of the last fault. Differences that are over within bounds.sync count as none, "+
				"although the table shows them. "+oneRun+note, "seconds", shown))
	}
	return all
}

// recovered returns the samples without the outages that never ended, and a note if there were any.
func recovered(samples []plots.Sample) (shown []plots.Sample, note string) {
	var names []string
	for _, s := range samples {
		ended := slices.DeleteFunc(slices.Clone(s.Values), func(seconds float64) bool {
			return verdict.IsNever(1000 * seconds)
		})
		if len(ended) < len(s.Values) {
			names = append(names, s.Name)
		}
		if len(ended) > 0 {
			shown = append(shown, plots.Sample{Name: s.Name, Values: ended})
		}
	}
	if len(names) > 0 {
		note = " Not shown: the runs of " + words.SomeOf(names) + " that never recovered."
	}
	return shown, note
}

const everyRun = "Each triangle is one run; the number after a name is the number of runs."

// maxRows limits the scenarios in one picture.
const maxRows = 20

// longest returns the maxRows samples with the greatest medians, and a note if it left any out.
func longest(samples []plots.Sample) (shown []plots.Sample, note string) {
	slices.SortStableFunc(samples, func(a, b plots.Sample) int { return -cmp.Compare(a.Median(), b.Median()) })
	if len(samples) <= maxRows {
		return samples, ""
	}
	leftOut := words.Plural(len(samples)-maxRows,
		"scenario with shorter times is left out", "scenarios with shorter times are left out")
	return samples[:maxRows], " " + leftOut + "; see the figures above."
}

// samplesOf returns a figure's values for each scenario that measured it, converted from milliseconds to seconds.
func (set Set) samplesOf(name string) []plots.Sample {
	var samples []plots.Sample
	for _, scenario := range set.Scenarios {
		f, _ := scenario.figure(name)
		sample := plots.Sample{Name: scenario.title()}
		for _, v := range f.Values {
			sample.Values = append(sample.Values, v/1000)
		}
		if len(sample.Values) > 0 {
			samples = append(samples, sample)
		}
	}
	return samples
}
