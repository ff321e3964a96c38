package reports

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/model/markdown"
	"muster/model/run"
	"muster/reports/plots"
)

// SweepRefresh is how often the page of a running sweep reloads.
const SweepRefresh = 20 * time.Second

// Write writes index.html, junit.xml and summary.md into out, each atomically. progress is the status of a running
// sweep, and empty at the end. folderOf returns a run's folder in out, or "" if it has none.
func (s *Sweep) Write(ctx context.Context, out, progress string, folderOf func(run.Run) run.Folder) error {
	shown := s.page(progress, folderOf)
	var junit bytes.Buffer
	if err := writeJUnit(&junit, s.junit(shown.Progress)); err != nil {
		return err
	}
	return errors.Join(
		run.Folder(out).WriteFile("junit.xml", junit.Bytes()),
		run.Folder(out).WriteFile("summary.md", shown.markdown()),
		writeIndex(ctx, out, "sweep.html", shown, shown.Pictures),
	)
}

// sweepPage is what the template sweep.html and the Markdown summary show.
type sweepPage struct {
	Headline, Mood string
	// Progress is empty once all runs are done. Refresh is in seconds, and zero once the sweep has ended.
	Progress  string
	Refresh   float64
	Omitted   []string
	Matrix    matrix
	Failures  []shownFailure
	Scenarios []sweepSection
	Pictures  []shownPicture
}

type sweepSection struct {
	Title, Anchor, Headline, Mood string
	Times                         []sweepTime
}

// sweepTime is the distribution of a figure. Values are its minimum, median, 90th and 99th percentile and maximum.
type sweepTime struct {
	Name   string
	Runs   int
	Values []string
	Seed   uint64
}

func (s *Sweep) page(progress string, folderOf func(run.Run) run.Folder) sweepPage {
	p := sweepPage{Pictures: distributions(s.samplesOf, everyPercentile), Omitted: s.Omissions()}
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
		p.Scenarios, rows = append(p.Scenarios, scenario.section()), append(rows, scenario.matrixRow())
	}
	p.Matrix = newMatrix(rows)
	return p
}

func (s *sweptScenario) section() sweepSection {
	one := sweepSection{Title: s.title, Anchor: anchor(s.title)}
	one.Headline, one.Mood = s.headline()
	for _, name := range sweptTimes {
		if h := s.times[name]; h != nil {
			row := sweepTime{Name: figureName(name), Runs: h.runs, Seed: h.seed}
			for _, value := range h.summary() {
				row.Values = append(row.Values, roundedTime(value))
			}
			one.Times = append(one.Times, row)
		}
	}
	return one
}

// roundedTime formats milliseconds to the three digits that a histogram keeps.
func roundedTime(ms float64) string {
	switch ms = threeDigits(ms); {
	case verdict.IsNever(ms):
		return verdict.NeverRecovered
	case ms >= 100_000:
		return fmt.Sprintf("%.0f\u00a0s", ms/1000)
	case ms >= 10_000:
		return fmt.Sprintf("%.1f\u00a0s", ms/1000)
	}
	return milliseconds(ms)
}

// summaryNames name the values of histogram.summary.
var summaryNames = [...]string{"min", "p50", "p90", "p99", "max"}

func (h *histogram) summary() [len(summaryNames)]float64 {
	p := h.quantiles(100)
	return [...]float64{p[0], p[50], p[90], p[99], h.maximum}
}

const everyPercentile = everyRun + " With more than 100 runs, one run per percentile is shown."

// samplesOf returns a figure of all scenarios that measured it, in seconds.
func (s *Sweep) samplesOf(name string) []plots.Sample {
	var samples []plots.Sample
	for _, scenario := range s.sorted() {
		if h := scenario.times[name]; h != nil {
			values := inSeconds(h.quantiles(min(h.runs, 100))[1:])
			sample := plots.Sample{Name: scenario.title, Values: values}
			if h.runs > len(values) {
				sample.Name += ", percentiles"
			}
			samples = append(samples, sample)
		}
	}
	return samples
}

// markdown returns the summary for a CI job. Only the page has the times.
func (p sweepPage) markdown() []byte {
	var rows []string
	for _, f := range p.Failures {
		rows = append(rows, markdown.Row(f.Runs, cell(f.Says), codeCell(f.Command)))
	}
	notes := p.Omitted
	if p.Progress != "" {
		notes = slices.Concat([]string{p.Progress}, notes)
	}
	header := markdown.Header("runs:", "what went wrong", "the shortest run")
	return []byte(summary("muster sweep: "+p.Headline, header, rows, "failure", notes))
}
