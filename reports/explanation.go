package reports

import (
	"net/url"
	"os"
	"path/filepath"

	"muster/model/explanation"
	"muster/model/run"
)

// shownExplanation is what the template explanation.html shows.
type shownExplanation struct {
	explanation.Explanation
	Diagram diagram
	// Link leads to the report of the reduced run, if that exists.
	Link string
}

// showExplanation returns the section for the result of muster explain, or nil if the run has none.
func showExplanation(folder run.Folder, r run.Run) (*shownExplanation, error) {
	e, err := explanation.Read(folder, r)
	if e == nil {
		return nil, err
	}
	shown := &shownExplanation{Explanation: *e, Diagram: diagramOf(*e)}
	if _, err := os.Stat(folder.Path("..", e.Reduced, run.ReportFile)); err == nil && filepath.IsLocal(e.Reduced) {
		shown.Link = "../" + url.PathEscape(e.Reduced) + "/" + run.ReportFile
	}
	return shown, nil
}
