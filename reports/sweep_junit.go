package reports

import (
	"fmt"
	"slices"
	"strconv"

	"muster/checker/exit"
	"muster/model/run"
	"muster/model/words"
)

// junit returns a suite for each scenario, with a case for each property over all seeds and the distributions as its
// properties. Names hold no counts, so that CI can follow a case from sweep to sweep. A case with only known failures
// is skipped. A sweep that is not complete has one more case, which is an error.
func (s *Sweep) junit(unfinished string) junitSuites {
	all := junitSuites{Name: "muster", Time: junitTime(0)}
	for _, scenario := range s.sorted() {
		all.add(scenario.suite(s.Known))
	}
	s.omitted.addTo(&all)
	if unfinished != "" {
		suite := junitSuite{Name: "sweep", Time: junitTime(0)}
		suite.newCase("all planned runs are done").Error = failure(unfinished, string(run.Interrupted), "")
		all.add(suite)
	}
	all.agreeWith(s.count)
	return all
}

func (s *sweptScenario) suite(known run.Known) junitSuite {
	suite := junitSuite{Name: s.title, Time: junitTime(0), Properties: []junitProperty{{"runs", strconv.Itoa(s.Runs)}}}
	for _, name := range sweptTimes {
		if h := s.times[name]; h != nil {
			for i, value := range h.summary() {
				suite.Properties = append(suite.Properties,
					junitProperty{name + "." + summaryNames[i], junitNumber(value)})
			}
		}
	}
	whole := suite.newCase("no run ends early")
	if s.endedEarly.runs > 0 {
		whole.Error = s.endedEarly.result(s.Runs, "ended early")
	} else if s.endedByKnown.runs > 0 {
		whole.Skipped = s.endedByKnown.result(s.Runs, known)
	}
	if s.unchecked > 0 {
		suite.newCase(anyProperty).Error = &junitResult{
			Type:    "undecided",
			Message: fmt.Sprintf("%s in %d of %s", exit.NothingChecked, s.unchecked, words.Counted(s.Runs, "run")),
		}
	}
	for _, property := range propertiesIn(s.verdicts) {
		one, v := suite.newCase(string(property)), s.verdicts[property]
		outcomes := fmt.Sprintf("expected %s; holds in %d, violated in %d, undecided in %d",
			v.Expected, v.Holds, v.Violated, v.Undecided)

		switch {
		case v.refuted:
			one.Failure = v.unexpected.result(s.Runs, outcomes)
		case v.unexpected.runs > 0:
			one.Error = v.unexpected.result(s.Runs, outcomes)
		case v.known.runs > 0:
			one.Skipped = v.known.result(s.Runs, known)
		}
	}
	return suite
}

// newCase adds a case that has passed, and returns it.
func (s *junitSuite) newCase(name string) *junitCase {
	s.Cases = append(s.Cases, junitCase{Name: name, Classname: "muster." + anchor(s.Name), Time: junitTime(0)})
	return &s.Cases[len(s.Cases)-1]
}

func (s occurrences) result(runs int, what string) *junitResult {
	return &junitResult{
		Message: fmt.Sprintf("%d of %s: %s", s.runs, words.Counted(runs, "run"), what),
		Text:    s.shortest.Run.Screen(""),
	}
}

func (a acceptances) result(runs int, known run.Known) *junitResult {
	message := fmt.Sprintf("known: %s, in %d of %s", words.ListOf(a.names), a.runs, words.Counted(runs, "run"))
	result := failure(message, "", "")
	for _, f := range known.Failures {
		if slices.Contains(a.names, f.Name) {
			result.Text += f.Name + ": " + f.Reason + "\n"
		}
	}
	return result
}

// summaryNames name the values of histogram.summary.
var summaryNames = [...]string{"min", "p50", "p90", "p99", "max"}

func (h *histogram) summary() [len(summaryNames)]float64 {
	p := h.quantiles(100)
	return [...]float64{p[0], p[50], p[90], p[99], h.maximum}
}
