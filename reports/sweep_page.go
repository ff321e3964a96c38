package reports

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"muster/model/markdown"
	"muster/model/run"
)

// SweepRefresh is how often the page of a running sweep reloads.
const SweepRefresh = 20 * time.Second

// Write writes index.html, junit.xml and summary.md into out, each atomically. progress is the status of a running
// sweep, and empty at the end. folderOf returns a run's folder in out, or "" if it has none.
func (s *Sweep) Write(out, progress string, folderOf func(run.Run) run.Folder) error {
	shown := s.page(progress, folderOf)
	var junit bytes.Buffer
	if err := writeJUnit(&junit, s.junit(shown.Progress)); err != nil {
		return err
	}
	return errors.Join(
		run.Folder(out).WriteFile("junit.xml", junit.Bytes()),
		run.Folder(out).WriteFile("summary.md", sweepSummary(shown)),
		shown.write(out),
	)
}

func (s *Sweep) page(progress string, folderOf func(run.Run) run.Folder) indexPage {
	p := indexPage{IsSweep: true, Notes: s.notes()}
	p.Headline, p.Mood = s.count.headline()
	if progress != "" {
		p.Progress, p.Refresh = "Running: "+progress+".", SweepRefresh.Seconds()
	} else if s.Runs < s.Planned {
		p.Progress = fmt.Sprintf("Stopped after %d of %d runs.", s.Runs, s.Planned)
	}
	p.Failures = showFailures(s.Failures(), func(r Result) string {
		if folder := folderOf(r.Run); folder != "" {
			return filepath.Base(string(folder)) + "/" + run.ReportFile
		}
		return ""
	})
	var rows []matrixRow
	for _, scenario := range s.sorted() {
		rows = append(rows, scenario.matrixRow())
	}
	p.Matrix = newMatrix(rows)
	return p
}

// sweepSummary returns a sweep's page as the summary for a CI job.
func sweepSummary(p indexPage) []byte {
	var rows []string
	for _, f := range p.Failures {
		rows = append(rows, markdown.Row(f.Runs, cell(f.Says), codeCell(f.Command)))
	}
	header := markdown.Header("runs:", "what went wrong", "the shortest run")
	return []byte("## muster sweep: " + p.Headline + "\n\n" + strings.TrimLeft(p.Progress+"\n\n", "\n") +
		firstItems(header, rows, "failure") + p.Notes.markdown())
}
