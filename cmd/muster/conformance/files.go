package conformance

import (
	"bytes"
	"encoding/json"
	"fmt"

	"muster/model/run"
	"muster/nodes/golden"
	"muster/reports"
)

// The files that a Check writes into its Out folder.
const (
	TableFile   = "conformance.md"
	JUnitFile   = "junit.xml"
	ResultsFile = "results.json"
)

// writeFiles writes the results as Markdown, JSON and JUnit XML.
func writeFiles(folder run.Folder, results []golden.Result, excused map[string]string) error {
	if err := folder.WriteFile(TableFile, []byte(golden.Markdown(results, excused))); err != nil {
		return err
	}
	text, err := json.MarshalIndent(results, "", " ")
	if err != nil {
		return fmt.Errorf("encoding the results as JSON: %w", err)
	}
	if err := folder.WriteFile(ResultsFile, append(text, '\n')); err != nil {
		return err
	}
	var junit bytes.Buffer
	if err := reports.WriteSuites(&junit, suites(results, excused)); err != nil {
		return err
	}
	return folder.WriteFile(JUnitFile, junit.Bytes())
}

// suites converts results to one JUnit suite per topic. A case fails if a client would notice the difference and it is
// not excused.
func suites(results []golden.Result, excused map[string]string) []reports.Suite {
	var all []reports.Suite
	for _, topic := range golden.Topics {
		suite := reports.Suite{Name: topic}
		for _, r := range results {
			if r.Topic != topic {
				continue
			}
			one := reports.SuiteCase{Name: r.Name() + ": " + r.About}
			reason, listed := excused[r.Name()]
			switch {
			case r.Needs != "":
				one.Skipped = "not applicable: the server does not offer " + r.Needs
			case r.Outcome == golden.Skipped:
				one.Skipped = skipReason
			case r.Outcome == golden.Different && listed:
				one.Skipped = "deliberate difference: " + reason
			case r.Outcome == golden.Different:
				one.Failure = r.Worst()
				for _, d := range r.Differences {
					one.Text += d.Text + "\n"
				}
			}
			suite.Cases = append(suite.Cases, one)
		}
		if len(suite.Cases) > 0 {
			all = append(all, suite)
		}
	}
	return all
}
