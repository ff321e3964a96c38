package reports

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// The elements of a JUnit file, as in junit-10.xsd of Jenkins's xUnit plug-in, which refuses anything else.
type (
	junitSuites struct {
		XMLName  xml.Name     `xml:"testsuites"`
		Name     string       `xml:"name,attr"`
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Time     string       `xml:"time,attr"`
		Suites   []junitSuite `xml:"testsuite"`
		// uses counts the cases of each class and name.
		uses map[[2]string]*int
	}
	junitSuite struct {
		Name       string          `xml:"name,attr"`
		Tests      int             `xml:"tests,attr"`
		Failures   int             `xml:"failures,attr"`
		Errors     int             `xml:"errors,attr"`
		Skipped    int             `xml:"skipped,attr"`
		Time       string          `xml:"time,attr"`
		Properties []junitProperty `xml:"properties>property"`
		Cases      []junitCase     `xml:"testcase"`
	}
	junitCase struct {
		Name      string       `xml:"name,attr"`
		Classname string       `xml:"classname,attr"`
		Time      string       `xml:"time,attr"`
		Skipped   *junitResult `xml:"skipped"`
		Error     *junitResult `xml:"error"`
		Failure   *junitResult `xml:"failure"`
		// Output holds lines of NAME: VALUE, since the schema gives properties only to suites.
		Output string `xml:"system-out,omitempty"`
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitResult struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// failure returns the result of a case that has not passed. CI systems show its message in one line, so that is
// shortened. Its text has the rest.
func failure(message, kind, text string) *junitResult {
	const longestMessage = 160
	return &junitResult{Message: words.Elided(message, longestMessage), Type: kind, Text: text}
}

// anyProperty names the test case of runs that checked no property.
const anyProperty = "any property"

// WriteJUnit writes a test suite for each scenario and a test case for each property of each run. An unexpected verdict
// is a failure, or an error if it is Undecided. An Undecided verdict without an expectation is skipped. So is a
// known failure, and whatever the runs left out, in a suite of its own.
//
// It also has what is missing from the folders of runs in outs, which may hold none yet. A gap there is an
// error. So the file has a failure or an error exactly if the runs do not earn the exit code 0.
func WriteJUnit(w io.Writer, folders []run.Folder, outs ...string) error {
	results, err := ReadResults(folders)
	if err != nil {
		return err
	}
	count, omitted, err := overviewOf(results, outs...)
	if err != nil {
		return err
	}
	all := junitSuites{Name: "muster"}
	var total time.Duration
	for _, g := range groups(results) {
		suite := junitSuite{Name: g.title()}
		var seeds []uint64
		var wall time.Duration
		for i, r := range g.results {
			seeds = append(seeds, r.Run.Seed)
			wall += r.Run.Cost.Wall
			suite.addRun(r, g, g.label(i))
		}
		suite.Time = junitTime(wall)
		suite.Properties = []junitProperty{
			{"claim", g.claim}, {"stage", g.stage}, junitProperty(g.results[0].subject()), {"seeds", seedList(seeds)},
		}
		if g.protocol != "" {
			suite.Properties = append(suite.Properties, junitProperty{"protocol", g.protocol})
		}
		total += wall
		all.add(suite)
	}
	omitted.addTo(&all)
	all.agreeWith(count)
	all.Time = junitTime(total)
	return writeJUnit(w, all)
}

// agreeWith adds an error if the runs do not pass together, although no case says so.
func (s *junitSuites) agreeWith(count runCount) {
	if count.Code() != exit.OK && s.Failures+s.Errors == 0 {
		headline, _ := count.headline()
		suite := junitSuite{Name: "all runs", Time: junitTime(0)}
		suite.newCase("something was tested").Error = failure(headline, string(run.Undecided), "")
		s.add(suite)
	}
}

// add appends a suite, and counts its cases in it and in the totals. It numbers the cases whose class and name are
// taken, because some viewers show only the first.
func (s *junitSuites) add(suite junitSuite) {
	suite.Tests = len(suite.Cases)
	for i, c := range suite.Cases {
		uses := entryOf(&s.uses, [2]string{c.Classname, c.Name})
		if *uses++; *uses > 1 {
			suite.Cases[i].Name += fmt.Sprintf(" #%d", *uses)
		}
		switch {
		case c.Failure != nil:
			suite.Failures++
		case c.Error != nil:
			suite.Errors++
		case c.Skipped != nil:
			suite.Skipped++
		}
	}
	s.Tests += suite.Tests
	s.Failures += suite.Failures
	s.Errors += suite.Errors
	s.Suites = append(s.Suites, suite)
}

// addRun appends the cases of a run of a group. label tells it from the others of the suite.
func (s *junitSuite) addRun(r Result, g group, label string) {
	if why := r.WhyNotApplicable(); why != "" {
		r.Verdicts = []verdict.Verdict{{
			Property: verdict.Exercised, Outcome: verdict.Undecided, Expected: verdict.Holds,
			Cause: verdict.CauseNotApplicable, Reason: why,
		}}
	} else if r.AsExpected() && r.ExitCode() != exit.OK {
		r.Verdicts = append(slices.Clip(r.Verdicts), verdict.Verdict{
			Property: anyProperty, Outcome: verdict.Undecided, Expected: verdict.Holds,
			Reason: cmp.Or(r.EndedEarly(), exit.NothingChecked),
		})
	}
	for _, v := range r.Verdicts {
		s.add(r, v, g.className(), label)
	}
}

// className returns the group's scenario, followed by its stage, profile and protocol unless they are the defaults.
func (g group) className() string {
	name := "muster." + strings.ReplaceAll(g.scenario, ".", "-")
	for _, part := range []string{g.stage, g.profile, g.protocol} {
		if part != "" && part != defaultStage && part != defaultProfile {
			name += "-" + strings.ReplaceAll(part, ".", "-")
		}
	}
	return name
}

// add appends the case of a verdict.
func (s *junitSuite) add(r Result, v verdict.Verdict, className, label string) {
	one := junitCase{
		Name:      fmt.Sprintf("%s (seed %s)", v.Property, label),
		Classname: className,
		// A run's time is divided evenly, so that the cases of a suite add up to it.
		Time: junitTime(r.Run.Cost.Wall / time.Duration(len(r.Verdicts))),
		Output: fmt.Sprintf("seed: %d\noutcome: %s\nexpected: %s\nreplay: %s\nfolder: %s\n",
			r.Run.Seed, v.Outcome, v.Expected, portable(r.Run.Replay), r.Folder),
	}
	if nodes := r.Nodes(); nodes != "" {
		one.Name += " [" + nodes + "]"
	}
	if defects := r.Defects(); defects != "" {
		one.Output += "defects: " + defects + "\n"
	}
	if o := v.Objective; o != nil {
		one.Output += fmt.Sprintf("limit: %s\nunit: %s\n", junitNumber(o.Limit), o.Unit)
		if o.Measured != nil && o.Measured.NeverRecovered {
			one.Output += fmt.Sprintf("measured: %s\n", o.Measured)
		} else if o.Measured != nil {
			one.Output += fmt.Sprintf("measured: %s\n", junitNumber(o.Measured.Value))
		}
	}
	message := v.WordAndExpected() + ": " + v.Reason
	if len(v.Incidents) > 0 {
		message = fmt.Sprintf("%s: %s", v.Incidents[0].Kind, v.Incidents[0].Harm())
	}
	switch {
	case v.Outcome == verdict.Undecided && v.Expected == "":
		one.Skipped = failure(message, "", v.Reason)
	case v.Cause == verdict.CauseNotApplicable:
		one.Skipped = failure(verdict.NotApplicable+": "+v.Reason, "", v.Reason)
	case v.Known:
		text := r.briefOf(v).String()
		one.Skipped = failure(text, "", text)
	case v.AsExpected():
	case v.Outcome == verdict.Undecided && r.ExitCode() == exit.OK: // an expected exit has ended the run
		one.Skipped = failure(message, "", v.Reason)
	case v.Outcome == verdict.Undecided:
		one.Error = failure(message, "undecided", explain(r, v))
	default:
		one.Failure = failure(message, v.Word(), explain(r, v))
	}
	s.Cases = append(s.Cases, one)
}

// explain returns the details of a verdict for a reader who sees only the CI page.
func explain(r Result, v verdict.Verdict) string {
	text := r.screen(r.title(), r.briefOf(v))
	for _, e := range v.Evidence {
		if e.Stack != "" {
			text += fmt.Sprintf("\n%s\n%s\n", e.Text, e.Stack)
		}
	}
	return text
}

// junitNumber formats a figure for programs, with at most three decimals and no exponent.
func junitNumber(value float64) string {
	return strconv.FormatFloat(math.Round(value*1e3)/1e3, 'f', -1, 64)
}

func junitTime(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', 3, 64) }
