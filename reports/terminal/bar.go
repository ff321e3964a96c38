// Package terminal adapts output to whether a person is watching it.
package terminal

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"muster/model/progress"
	"muster/model/words"
)

// Bar shows the progress of runs. On a terminal it is a bar with an estimate. Otherwise it is a line per finished run,
// and periodic lines with an estimate.
type Bar struct {
	// mutex keeps the counts in the lines of finished runs in order.
	mutex sync.Mutex
	lines *Writer
	bars  *mpb.Progress
	bar   *mpb.Bar
	total int
	meter *progress.Meter
	// stop ends the periodic lines. It is nil on a terminal.
	stop func()
}

// barSteps is the resolution of the bar.
const barSteps = 1000

// NewBar returns a display on w for the runs of a meter, whose total must be known.
func NewBar(w io.Writer, meter *progress.Meter) *Bar {
	b := &Bar{lines: NewWriter(w), total: meter.Total(), meter: meter}
	if screen := Screen(w); screen != nil {
		b.draw(screen)
	} else {
		b.stop = b.meter.Report(b.lines)
	}
	return b
}

// draw starts the bar.
func (b *Bar) draw(w io.Writer, options ...mpb.ContainerOption) {
	b.bars = mpb.New(append(options, mpb.WithOutput(w), mpb.WithWidth(40),
		mpb.WithRefreshRate(200*time.Millisecond))...)
	count := func(decor.Statistics) string { return fmt.Sprintf("%d of %d runs", b.meter.Done(), b.total) }
	b.bar = b.bars.AddBar(barSteps+1, // never complete, since a complete bar cannot be aborted
		mpb.PrependDecorators(decor.Any(count, decor.WC{W: 18})),
		mpb.AppendDecorators(decor.Elapsed(decor.ET_STYLE_GO),
			decor.Any(func(decor.Statistics) string { return "  " + b.meter.Estimate() })),
	)
	b.lines = NewWriter(b.bars)
}

// Advanced records that a run of length lasts has reached the time now.
func (b *Bar) Advanced(name string, now, lasts time.Duration) {
	b.meter.Advanced(name, now, lasts)
	b.move()
}

func (b *Bar) move() {
	if b.bar != nil {
		b.bar.SetCurrent(int64(b.meter.Share() * barSteps))
	}
}

// Finished counts a run. It prints a line for each of several runs, but on a terminal only for those that did not pass.
func (b *Bar) Finished(name, outcome string, passed bool) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.meter.Finished(name)
	isNews := b.bar == nil || !passed
	if isNews && b.total > 1 { // the result of a single run follows at once
		fmt.Fprintf(b.lines, "[%*d/%d] %s: %s\n", len(fmt.Sprint(b.total)), b.meter.Done(), b.total, name,
			words.OneLine(outcome))
	}
	b.move()
}

// Announce prints a paragraph at once.
func (b *Bar) Announce(text string) { fmt.Fprint(b.lines, words.Paragraph(text)) }

// Close removes the bar, or ends the periodic lines.
func (b *Bar) Close() {
	if b.bar == nil {
		b.stop()
		return
	}
	b.bar.Abort(true)
	b.bars.Wait()
}
