package reports

import (
	"slices"
	"strings"

	"muster/model/nacosrelease"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
)

func (r Result) imitatedRelease() nacosrelease.Release {
	return nacosrelease.Release(r.Run.Options[run.OptionNacosRelease])
}

// ReleaseDefects lists the defects that the nodes had because they imitated a release of Nacos. It may be empty.
func (p runPage) ReleaseDefects() string {
	return strings.Join(Result{Run: p.Run}.imitatedRelease().Defects(), ", ")
}

// imitated describes the Nacos that a run imitated: "Nacos 2.2.3 with 7 known defects". It is empty if there is none.
func (r Result) imitated() string {
	if r.Run.Options[run.OptionAsNacos] == "" {
		return ""
	}
	release := r.imitatedRelease()
	if count := len(release.Defects()); count > 0 {
		return release.Name(r.Run.Profile) + " with " + words.Counted(count, "known defect")
	}
	return release.Name(r.Run.Profile)
}

// exaggerated returns the imitated defects of some runs that show more often than the real ones.
func exaggerated(results ...Result) (names []string) {
	for _, s := range nacosrelease.Switches() {
		has := func(r Result) bool { return slices.Contains(r.imitatedRelease().Defects(), s.Name) }
		if s.Rarer != "" && slices.ContainsFunc(results, has) {
			names = append(names, s.Name)
		}
	}
	return names
}

// imitationNotes returns the caveats of the runs that imitated Nacos. Some of the notes are empty.
func imitationNotes(results []Result) []brief.Note {
	var all []string
	for _, r := range results {
		if imitated := r.imitated(); imitated != "" && !slices.Contains(all, imitated) {
			all = append(all, imitated)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return []brief.Note{{
		Text: "--as-nacos only imitates " + words.ListOf(all) + ", and misses some of its failures",
		Why:  "see docs/reference/timings.md",
	}, {Label: "rarer in real Nacos", Text: strings.Join(exaggerated(results...), ", ")}}
}
