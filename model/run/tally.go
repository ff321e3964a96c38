package run

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"muster/model/words"
)

const (
	// TallyFile is in the folder of a family. The run in that folder is its worst trial, or else its first.
	TallyFile = "family.json"
	// TrialsFolder, in the folder of a family, holds the run folders of further failed trials.
	TrialsFolder = "failures"
	// TallyFormat is the version of TallyFile that this code writes.
	TallyFormat = 1
)

// Tally is what came of a family of runs.
type Tally struct {
	Format int    `json:"format"`
	Claim  string `json:"claim"`
	// Unit is what the places are, in the plural.
	Unit string `json:"unit"`
	// Members is a hash of the scenarios from which the family was expanded.
	Members string `json:"members"`
	// Runs counts the trials that were made.
	Runs int `json:"runs"`
	// Stopped is set if the family ended early, after its failures.
	Stopped bool `json:"stopped,omitempty"`
	// Inapplicable counts the members that the system cannot run.
	Inapplicable int `json:"inapplicable,omitempty"`
	// Skipped has the claims of the members that were left out for that reason.
	Skipped []string `json:"skipped,omitempty"`
	// Limits are sentences about what the family never tries.
	Limits []string `json:"limits,omitempty"`
	// FailedSurveys counts the surveys that did not pass. Places lacks what only they would have reached.
	FailedSurveys int           `json:"failed_surveys,omitempty"`
	Places        []Place       `json:"places"`
	Failures      []FailedTrial `json:"failures,omitempty"`
}

// Place is something that a family tries, such as a call site.
type Place struct {
	Name string `json:"name"`
	// Target names in plain words the class of places to which it belongs, and Faults what its trials have done to it.
	// Earlier releases stored neither.
	Target string   `json:"target,omitempty"`
	Faults []string `json:"faults,omitempty"`
	// Source is the file and line of a site, followed by those of its callers.
	Source []string `json:"source,omitempty"`
	// Trials counts its runs, and Made those that were made before the family ended.
	Trials int `json:"trials"`
	Made   int `json:"made"`
	Failed int `json:"failed,omitempty"`
}

// FailedTrial is a trial with a verdict that is unexpected or undecided, or that only a known failure explains.
type FailedTrial struct {
	// Claim says what it has tried.
	Claim string `json:"claim"`
	// Folder is the path of its run from the family's folder.
	Folder string `json:"folder"`
}

// Tried returns the number of places at which every trial was made.
func (t Tally) Tried() int {
	return len(slices.DeleteFunc(slices.Clone(t.Places), func(p Place) bool { return p.Made < p.Trials }))
}

// WhyNotApplicable returns why the family has found nothing to try in its system, or "".
func (t Tally) WhyNotApplicable() string {
	isTried := func(p Place) bool { return p.Made > 0 }
	if len(t.Failures) > 0 || slices.ContainsFunc(t.Places, isTried) {
		return ""
	}
	return fmt.Sprintf("the family has found no %s to try in this system", t.Unit)
}

// String returns a text such as "212 of 212 places tried, in 530 runs".
func (t Tally) String() string {
	text := fmt.Sprintf("%d of %d %s tried, in %s", t.Tried(), len(t.Places), t.Unit, words.Counted(t.Runs, "run"))
	if t.Inapplicable > 0 {
		text += "; " + words.Plural(t.Inapplicable, "run does not apply", "runs do not apply")
	}
	if t.FailedSurveys > 0 {
		text += "; not counted: those of " + words.Counted(t.FailedSurveys, "survey") + " that did not pass"
	}
	switch {
	case t.Stopped && len(t.Failures) > 1:
		text += "; stopped after several failures"
	case t.Stopped:
		text += "; stopped after a failure"
	}
	return text
}

func isFamily(f Folder) bool {
	_, err := os.Stat(f.Path(TallyFile))
	return err == nil
}

// ReadTally reads TallyFile. It returns nil if the folder is not that of a family.
func (f Folder) ReadTally() (*Tally, error) {
	var tally Tally
	if err := f.ReadJSON(TallyFile, &tally); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return &tally, f.CheckFormat(TallyFile, tally.Format, TallyFormat)
}
