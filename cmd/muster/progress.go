package main

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"
)

// progress shows the progress of a batch: a bar on a terminal, and otherwise a line per finished run.
type progress struct {
	mutex sync.Mutex
	lines io.Writer
	bars  *mpb.Progress
	bar   *mpb.Bar
	total int
	done  int
}

// newProgress returns a progress display on w for total runs.
func newProgress(w io.Writer, total int) *progress {
	p := &progress{lines: w, total: total}
	if isTerminal(w) {
		p.draw(w)
	}
	return p
}

// draw starts the bar.
func (p *progress) draw(w io.Writer, options ...mpb.ContainerOption) {
	p.bars = mpb.New(append(options, mpb.WithOutput(w), mpb.WithWidth(40),
		mpb.WithRefreshRate(200*time.Millisecond))...)
	p.bar = p.bars.AddBar(int64(p.total),
		mpb.BarRemoveOnComplete(), // close could not: a complete bar cannot be aborted
		mpb.PrependDecorators(decor.CountersNoUnit("%d of %d runs", decor.WC{W: 18})),
		mpb.AppendDecorators(decor.Elapsed(decor.ET_STYLE_GO), decor.Name("  to go "),
			decor.AverageETA(decor.ET_STYLE_GO)),
	)
	p.lines = p.bars
}

// finished counts a run. On a terminal it prints a line only if the run is not fine.
func (p *progress) finished(name, outcome string, fine bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.done++
	if p.bar == nil || !fine {
		fmt.Fprintf(p.lines, "[%*d/%d] %s: %s\n", len(fmt.Sprint(p.total)), p.done, p.total, name, outcome)
	}
	if p.bar != nil {
		p.bar.Increment()
	}
}

// close removes the bar.
func (p *progress) close() {
	if p.bar == nil {
		return
	}
	p.bar.Abort(true)
	p.bars.Wait()
}

// isTerminal reports whether w is a terminal.
func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && isatty.IsTerminal(file.Fd())
}
