package reports

import (
	"encoding/xml"
	"fmt"
	"io"

	"muster/model/words"
)

// Suite is a JUnit test suite that does not come from run folders.
type Suite struct {
	Name  string
	Cases []SuiteCase
}

// SuiteCase is a test of a suite. It passed if it was neither skipped nor failed.
type SuiteCase struct {
	Name string
	// Skipped is the reason for skipping. Failure is a one-line error, and Text its details.
	Skipped, Failure, Text string
}

// WriteSuites writes suites as a JUnit file.
func WriteSuites(w io.Writer, suites []Suite) error {
	all := junitSuites{Name: "muster", Time: junitTime(0)}
	for _, s := range suites {
		suite := junitSuite{Name: s.Name, Time: junitTime(0)}
		for _, c := range s.Cases {
			one := junitCase{Name: c.Name, Classname: "muster." + s.Name, Time: junitTime(0)}
			switch {
			case c.Failure != "":
				one.Failure = &junitResult{Message: c.Failure, Text: c.Text}
			case c.Skipped != "":
				one.Skipped = &junitResult{Message: c.Skipped}
			}
			suite.Cases = append(suite.Cases, one)
		}
		all.add(suite)
	}
	return writeJUnit(w, all)
}

func writeJUnit(w io.Writer, all junitSuites) error {
	text, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		return fmt.Errorf("JUnit: %w", err)
	}
	_, err = io.WriteString(w, xml.Header+words.Visible(string(text))+"\n")
	return err
}
