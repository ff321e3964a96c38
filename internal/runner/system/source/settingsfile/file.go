// Package settingsfile holds what a run may know of an operator's settings file. cmd/settings reads the file.
//
// The file may be a production system's. So no server ever sees it: only the settings that a driver declares safe are
// passed on, and only with plain values. No other value is returned, or quoted in an error.
package settingsfile

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"muster/model/run"
	"muster/model/words"
)

// File is the result of reading a settings file.
type File struct {
	Path string
	// Safe holds the settings that may be passed on. OfImage names those that are defaults of a container image.
	Safe    map[string]string
	OfImage []string
	// Undecided holds the cause for each safe setting that the file sets, but not to one known value.
	Undecided map[string]Doubt
	// Members is the size of the cluster that the file names, or 0.
	Members int
	// Release is the server's release, from a tag or a version in the file, without a leading v or a suffix. It may be
	// partial, such as "2.12". It is empty if the file names none or several, or if muster cannot tell.
	Release string
	// ReleaseDoubt says why Release is empty, or else on what assumption it rests. It is empty if Release is certain,
	// and for a file without a container.
	ReleaseDoubt string
	// Image is the server's image, with "…" for a private registry. It is empty if the file names none or several, or
	// if the name is not the server's and so could be a secret.
	Image string
	// Notes says what became of the rest.
	Notes []run.Omission
}

// Doubt says why a setting has no known value.
type Doubt struct {
	// What is the setting, with its line if it has only one. Why is the predicate of a sentence about it.
	What, Why string
	// Advice says what to change in or about the file.
	Advice string
}

// Refusal returns the error for some names of Undecided, with one line for each cause.
func (f File) Refusal(names []string) error {
	var causes []Doubt
	settings := map[Doubt][]string{}
	for _, name := range names {
		doubt := f.Undecided[name]
		cause := Doubt{Why: doubt.Why, Advice: doubt.Advice}
		if settings[cause] == nil {
			causes = append(causes, cause)
		}
		settings[cause] = append(settings[cause], doubt.What)
	}
	var all []error
	for _, cause := range causes {
		subject, pronoun := settings[cause][0], "it"
		if len(settings[cause]) > 1 {
			subject = "each of " + words.ListOf(settings[cause])
			pronoun = "them"
		}
		all = append(all, fmt.Errorf("%s: %s %s; %s, or set %s in cluster.settings or with --vary",
			f.Path, subject, cause.Why, cause.Advice, pronoun))
	}
	return errors.Join(all...)
}

// Summary says what became of the file's settings, in a run with some nodes. applied holds those of Safe that the nodes
// have.
func (f File) Summary(applied map[string]string, nodes int) (lines []run.Omission) {
	add := func(kind run.OmissionKind, what, why string) {
		lines = append(lines, run.Omission{Kind: kind, What: what, Why: why})
	}
	for _, name := range slices.Sorted(maps.Keys(applied)) {
		why := "from " + f.Path
		if slices.Contains(f.OfImage, name) {
			why = "the default of the image in " + f.Path
		}
		add(run.Applied, name+"="+applied[name], why)
	}
	if len(applied) == 0 {
		add(run.Applied, "no setting", "none of "+f.Path+" takes effect")
	}
	lines = append(lines, f.Notes...)
	if f.Members > 0 && f.Members != nodes {
		add(run.NotApplied, "the file's "+words.Counted(f.Members, "member"),
			"the scenario has "+words.Counted(nodes, "node")+"; if your cluster has not, set cluster.nodes")
	}
	return lines
}
