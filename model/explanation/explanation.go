// Package explanation holds what package diagnose has found out about a failure: the file in the run folder, and its
// sentences for the terminal and the report.
package explanation

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
)

// File holds the explanation of a run's failure. It is written on request.
const File = "explanation.json"

// ReducedSuffix ends the name of the reduced run's folder.
const ReducedSuffix = "-reduced"

// Explanation describes the cause of a failure. Unless a field says otherwise, its times are the reduced run's.
type Explanation struct {
	// TraceHash identifies the run that was explained.
	TraceHash string `json:"trace_hash"`
	Property  string `json:"property"`
	// Original holds the faults of the original run, with its times. That run was repeated once without each.
	Original []Fault `json:"original_faults,omitempty"`
	// Change is nil unless the run passes on a base. Its times are those of the run that it has compared.
	Change *Change `json:"change,omitempty"`
	// Cause is zero unless the nodes imitate Nacos, or the failure is a missed objective.
	Cause Cause `json:"cause,omitzero"`
	// Reduced is the name of the reduced run's folder, beside this one. It is empty if this is the reduced run.
	Reduced string `json:"reduced,omitempty"`
	// Nodes compares the size of the reduced run's cluster with the original's. It is zero for a Go test.
	Nodes Share `json:"nodes,omitzero"`
	// Settings are those that the reduced run has in place of the defaults, as NAME=VALUE or NODE/NAME=VALUE.
	Settings []string `json:"settings,omitempty"`
	// Losses say what the needed faults did to files.
	Losses []string `json:"losses,omitempty"`
	// Shown is when the failure showed, and Symptom how.
	Shown   time.Duration `json:"shown_ns"`
	Symptom string        `json:"symptom"`
	// Blame says what happened and who is at fault, with that program's output, if it is one of a team's applications.
	Blame []string `json:"blame,omitempty"`
	// Faults are those that shrinking has left.
	Faults []Fault `json:"faults"`
	// Moment is nil if it was not found.
	Moment *Moment `json:"moment,omitempty"`
	// Lines has one line of each suspect function, and Logs the suspect log lines. The likeliest come first.
	Lines []Suspect `json:"lines"`
	Logs  []Suspect `json:"logs"`
	// Messages lead to the failure, in the order of sending.
	Messages []run.Message `json:"messages"`
	Check    Check         `json:"check"`
	// Doubts are sentences that say what the inquiry lacked, such as runs or time.
	Doubts []string `json:"doubts"`
	// Runs counts the failing runs among all that were compared.
	Runs Share         `json:"runs"`
	CPU  time.Duration `json:"cpu_ns"`
}

// Change is the first difference between a failing run and the same run on a base, where it passes.
type Change struct {
	Against string `json:"against"`
	// Reduced is set if the reduced run was compared, instead of the original one.
	Reduced bool `json:"reduced,omitempty"`
	// Others names the other checks that the run fails on the base. It then passes only the explained one.
	Others []string `json:"others,omitempty"`
	// Seeds says whether further seeds on both builds confirm that the change causes the failure. It is empty for a
	// deliberate defect.
	Seeds string `json:"seeds,omitempty"`
	difference.Difference
}

// Text introduces the rows of the difference.
func (c Change) Text() string {
	subject := "The original run"
	if c.Reduced {
		subject = "The reduced run"
	}
	text := fmt.Sprintf("%s passes on %s.", subject, c.Against)
	if len(c.Others) > 0 {
		text = fmt.Sprintf("%s passes this check on %s, but fails %s there.", subject, c.Against,
			words.ListOf(c.Others))
	}
	if c.Kind == "" {
		return text
	}
	return fmt.Sprintf("%s The first difference is that %s, %s.", text, c.Kind, c.Where)
}

// Share counts those with some trait among a number of runs or nodes.
type Share struct {
	Count int `json:"count"`
	Of    int `json:"of"`
}

// Add adds a run.
func (s *Share) Add(counts bool) {
	s.Of++
	if counts {
		s.Count++
	}
}

func (s Share) String() string { return fmt.Sprintf("%d of %d", s.Count, s.Of) }

// Fault is a fault, with the results of the runs without it.
type Fault struct {
	Text string `json:"text"`
	// At is when it began. It is 0 for a fault that is part of the load.
	At time.Duration `json:"at_ns"`
	// Without counts the failures among the runs without it.
	Without Share `json:"without"`
}

// Needed reports whether the fault was left out in several runs, and the failure never occurred in them. One
// run may pass by its timing.
func (f Fault) Needed() bool { return f.Without.Of > 1 && f.Without.Count == 0 }

// Moment is when a failure became certain.
type Moment struct {
	// Avoidable is the latest time from which a variation passed. All variations from Certain on failed. Both are 0 if
	// none passed.
	Avoidable time.Duration `json:"avoidable_ns"`
	Certain   time.Duration `json:"certain_ns"`
	// Before and After count the failures among the variations that began before Certain, and among the others.
	Before Share `json:"before"`
	After  Share `json:"after"`
}

// Suspect is a source line or a log line.
type Suspect struct {
	// File is named as in stack traces, and Function is "Type.Method" for a method. A log line has neither.
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty"`
	Function string `json:"function,omitempty"`
	Text     string `json:"text"`
	// At and Machine say where the reduced run executed it nearest to the moment. Machine is empty if it never did.
	At      time.Duration `json:"at_ns"`
	Machine string        `json:"machine,omitempty"`
	// Failing and Passing count the runs that executed it in Period, such as "before the failure".
	Failing Share  `json:"failing"`
	Passing Share  `json:"passing"`
	Period  string `json:"period"`
	// LeftOut describes the runs that lack the period, and are not counted.
	LeftOut string `json:"left_out,omitempty"`
	// Damage is true if the line only reports what had gone wrong already.
	Damage bool `json:"damage,omitempty"`
}

// Check says how to confirm a fix.
type Check struct {
	// Case names what to run, such as "the reduced scenario". Failed counts its failures with new seeds.
	Case   string `json:"case"`
	Failed Share  `json:"failed"`
	// Seeds is how many must pass. It is 0 if none was tried.
	Seeds int `json:"seeds"`
	// Command runs them. It may be empty.
	Command string `json:"command,omitempty"`
}

// Read returns the explanation of the run in a folder. It is nil if the file is missing or is another run's.
func Read(folder run.Folder, r run.Run) (*Explanation, error) {
	var e Explanation
	if err := folder.ReadJSON(File, &e); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w; delete that file, or run muster explain again", err)
	}
	if e.TraceHash == "" || e.TraceHash != r.TraceHash {
		return nil, nil
	}
	return &e, nil
}
