// Package progress reports steps that may take long, such as builds. Unlike package terminal it uses no library,
// because users' tests link it.
package progress

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

// A cached build ends within slowAfter and prints nothing. Other builds may take minutes, and report every repeatEvery.
const (
	slowAfter   = time.Second
	repeatEvery = 10 * time.Second
)

// reporters counts the calls of IfSlow that have not been stopped.
var reporters atomic.Int32

// IfSlow prints line unless stop is called within a second, or within ten on the [Stderr] of a test. It then prints
// the elapsed time periodically, followed by the results of details and the progress of any [Track]ed work.
func IfSlow(to io.Writer, line string, details ...func() string) (stop func()) {
	if to == io.Discard {
		return func() {}
	}
	stopped, done := make(chan struct{}), make(chan struct{})
	began := time.Now()
	patience := slowAfter
	if to != io.Writer(os.Stderr) && to == Stderr() { // a test that passes should be silent while builds are cached
		patience = repeatEvery
	}
	reporters.Add(1)
	go func() {
		defer close(done)
		defer reporters.Add(-1)
		select {
		case <-time.After(patience):
			fmt.Fprintln(to, line)
		case <-stopped:
			return
		}
		for {
			select {
			case <-time.After(repeatEvery):
				text := fmt.Sprintf("… %v so far", time.Since(began).Round(time.Second))
				for _, detail := range details {
					text += ": " + detail()
				}
				if work := tracked(); len(work) > 0 {
					text += ": " + strings.Join(work, "; ")
				}
				fmt.Fprintln(to, text)
			case <-stopped:
				return
			}
		}
	}()
	return func() {
		close(stopped)
		<-done
	}
}
