package reports

import (
	"slices"
	"strings"

	"muster/internal/base/nacosrelease"
	"muster/internal/base/words"
	"muster/internal/results/brief"
	"muster/model/run"
)

// imitationPage says how well the imitation of Nacos agrees with the real one.
const imitationPage = "see docs/reference/timings.md"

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

// exaggerations names the imitated defects of some runs that show more often than the real ones, or returns "".
func exaggerations(results ...Result) string {
	var names []string
	for _, s := range nacosrelease.Switches() {
		has := func(r Result) bool { return slices.Contains(r.imitatedRelease().Defects(), s.Name) }
		if s.Rarer != "" && slices.ContainsFunc(results, has) {
			names = append(names, s.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "rarer in real Nacos: " + strings.Join(names, ", ")
}

// imitationNotes returns the caveats of a run that imitated Nacos.
func imitationNotes(r Result) (notes []brief.Note) {
	if imitated := r.imitated(); imitated != "" {
		notes = append(notes, brief.Note{Text: "--as-nacos only imitates " + imitated, Why: imitationPage})
	}
	if text := exaggerations(r); text != "" {
		notes = append(notes, brief.Note{Text: text})
	}
	return notes
}

// imitationLines is imitationNotes for the table of several runs.
func imitationLines(results []Result) (text string) {
	var all []string
	for _, r := range results {
		if imitated := r.imitated(); imitated != "" && !slices.Contains(all, imitated) {
			all = append(all, imitated)
		}
	}
	if len(all) == 0 {
		return ""
	}
	caveat := "--as-nacos only imitates " + words.ListOf(all) + ", and misses some of its failures; " + imitationPage
	for _, line := range []string{caveat, exaggerations(results...)} {
		if line != "" {
			text += strings.Join(words.Wrapped(line, words.Width), "\n") + "\n"
		}
	}
	return text
}
