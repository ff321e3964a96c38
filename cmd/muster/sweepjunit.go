package main

import (
	"bytes"
	"fmt"
	"path/filepath"

	"github.com/google/renameio/v2"

	"muster/reports"
)

// writeSweepJUnit writes the JUnit file of a sweep: a suite for each scenario, and a case for each property over all
// seeds.
func writeSweepJUnit(out string, results []reports.Result) error {
	cut := map[string]int{}
	for _, r := range results {
		if r.Run.Interrupted != "" {
			cut[r.Run.Scenario]++
		}
	}
	var suites []reports.Suite
	for _, s := range reports.NewSet(results).Scenarios {
		suite := reports.Suite{Name: s.Scenario}
		whole := reports.SuiteCase{Name: fmt.Sprintf("all %d runs got to their end", len(s.Seeds))}
		if cut[s.Scenario] > 0 {
			whole.Failure = fmt.Sprintf("%d of them did not", cut[s.Scenario])
		}
		suite.Cases = append(suite.Cases, whole)
		for _, v := range s.Verdicts {
			one := reports.SuiteCase{Name: string(v.Property)}
			if wrong := len(v.UnexpectedSeeds); wrong > 0 {
				one.Failure = fmt.Sprintf("%d of %d runs: expected %s; it holds in %d, is violated in %d, undecided in %d",
					wrong, len(s.Seeds), v.Expected, v.Holds, v.Violated, v.Undecided)
				one.Text = v.Example
			}
			suite.Cases = append(suite.Cases, one)
		}
		suites = append(suites, suite)
	}
	var text bytes.Buffer
	err := reports.WriteSuites(&text, suites)
	if err == nil {
		err = renameio.WriteFile(filepath.Join(out, junitFile), text.Bytes(), 0o666)
	}
	if err != nil {
		return fmt.Errorf("JUnit file: %w", err)
	}
	return nil
}
