// Package terminal adapts output to whether a person is watching it.
package terminal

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

// Is reports whether w is a terminal.
func Is(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && isatty.IsTerminal(file.Fd())
}

// Bar shows the progress of many runs: a bar on a terminal, and otherwise a line per finished run.
type Bar struct {
	mutex sync.Mutex
	lines io.Writer
	bars  *mpb.Progress
	bar   *mpb.Bar
	total int
	done  int
}

// NewBar returns a display on w for total runs.
func NewBar(w io.Writer, total int) *Bar {
	b := &Bar{lines: w, total: total}
	if Is(w) {
		b.draw(w)
	}
	return b
}

// draw starts the bar.
func (b *Bar) draw(w io.Writer, options ...mpb.ContainerOption) {
	b.bars = mpb.New(append(options, mpb.WithOutput(w), mpb.WithWidth(40),
		mpb.WithRefreshRate(200*time.Millisecond))...)
	b.bar = b.bars.AddBar(int64(b.total),
		mpb.BarRemoveOnComplete(), // Close could not: a complete bar cannot be aborted
		mpb.PrependDecorators(decor.CountersNoUnit("%d of %d runs", decor.WC{W: 18})),
		mpb.AppendDecorators(decor.Elapsed(decor.ET_STYLE_GO), decor.Name("  remaining "),
			decor.AverageETA(decor.ET_STYLE_GO)),
	)
	b.lines = b.bars
}

// Finished counts a run. On a terminal it prints a line only if the run did not pass.
func (b *Bar) Finished(name, outcome string, passed bool) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.done++
	if b.bar == nil || !passed {
		fmt.Fprintf(b.lines, "[%*d/%d] %s: %s\n", len(fmt.Sprint(b.total)), b.done, b.total, name, outcome)
	}
	if b.bar != nil {
		b.bar.Increment()
	}
}

// Close removes the bar.
func (b *Bar) Close() {
	if b.bar == nil {
		return
	}
	b.bar.Abort(true)
	b.bars.Wait()
}
