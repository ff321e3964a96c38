package progress

import (
	"fmt"
	"io"
	"maps"
	"math"
	"strings"
	"sync"
	"time"
)

// meterEvery is the time between two lines of a Meter.
const meterEvery = 10 * time.Second

// waitingAfter is how long a run may be silent while others advance before it counts as waiting. A run waits while
// those that were forked from it are made.
const waitingAfter = time.Second

// Meter follows runs, and estimates how long they will take. It is safe for concurrent use.
type Meter struct {
	total, passes int
	began         time.Time
	// expected is the time that all runs should take, or 0 if unknown.
	expected time.Duration

	// extra holds by how much some names count for more than one run.
	extra map[string]int

	mutex    sync.Mutex
	finished int
	// finishedExtra is the sum of extra for what has finished.
	finishedExtra int
	// heard is the time of the latest report of any run.
	heard   time.Time
	running map[string]*passage
}

// passage is how far a run has got.
type passage struct {
	now, lasts time.Duration
	// pass counts from 0. began and heard are the times of the run's first and latest report.
	pass         int
	began, heard time.Time
}

// NewMeter returns a meter for total runs, each of which is made passes times. With a total of 0 the number of runs is
// unknown: nobody needs to call Finished, and the meter reports only runs that take long.
func NewMeter(total, passes int) *Meter {
	return &Meter{total: total, passes: passes, began: time.Now(), running: map[string]*passage{},
		extra: map[string]int{}}
}

// Total returns the number of runs.
func (m *Meter) Total() int { return m.total }

// Expect sets the time that all runs should take, which is known for runs in real time. Call it before they begin.
func (m *Meter) Expect(total time.Duration) { m.expected = total }

// Weigh makes a name count for several runs in estimates. Call it before the runs begin.
func (m *Meter) Weigh(name string, runs int) { m.extra[name] = runs - 1 }

// Advanced records that a run of length lasts has reached the time now.
func (m *Meter) Advanced(name string, now, lasts time.Duration) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	p := m.running[name]
	if p == nil {
		p = &passage{began: time.Now()}
		m.running[name] = p
	} else if now < p.now {
		p.pass, p.began = p.pass+1, time.Now()
	}
	m.heard = time.Now()
	p.now, p.lasts, p.heard = now, lasts, m.heard
}

// Finished counts a run.
func (m *Meter) Finished(name string) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.finished++
	m.finishedExtra += m.extra[name]
	delete(m.running, name)
}

// Done returns the number of finished runs.
func (m *Meter) Done() int {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.finished
}

func (p *passage) share() float64 { return min(1, float64(p.now)/float64(max(p.lasts, 1))) }

// Share returns how much of the work is done, from 0 to 1. The total must be known.
func (m *Meter) Share() float64 {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	done := float64(m.finished + m.finishedExtra)
	for name, p := range m.running {
		done += min(1, (float64(p.pass)+p.share())/float64(m.passes)) * float64(1+m.extra[name])
	}
	total := m.total
	for _, extra := range m.extra {
		total += extra
	}
	return min(1, done/float64(max(total, 1)))
}

// Estimate returns the time left in words, or "" if there is no basis for it. The total must be known.
func (m *Meter) Estimate() string {
	elapsed := time.Since(m.began)
	if elapsed < m.expected {
		return "about " + Rough(m.expected-elapsed) + " left"
	}
	return estimate(elapsed, m.Share())
}

func estimate(elapsed time.Duration, share float64) string {
	if share <= 0 || share >= 1 {
		return ""
	}
	const longest = float64(math.MaxInt64 / 2)
	return "about " + Rough(time.Duration(min(float64(elapsed)*(1-share)/share, longest))) + " left"
}

// Rough formats a time to wait, such as "80 s" or "3.5 min".
func Rough(d time.Duration) string {
	switch {
	case d < 100*time.Second:
		return fmt.Sprintf("%.0f s", max(d.Seconds(), 1))
	case d < 5*time.Minute:
		return strings.Replace(fmt.Sprintf("%.1f min", d.Minutes()), ".0", "", 1)
	case d < 100*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	case d < 48*time.Hour:
		return fmt.Sprintf("%.1f h", d.Hours())
	}
	return fmt.Sprintf("%.0f days", d.Hours()/24)
}

// line describes the oldest run that is advancing, and the time left. It returns "" if there is nothing to report.
func (m *Meter) line() string {
	m.mutex.Lock()
	if m.total == 0 {
		maps.DeleteFunc(m.running, func(_ string, p *passage) bool {
			return p.now >= p.lasts || time.Since(p.heard) > meterEvery
		})
	}
	name, oldest, finished := "", passage{}, m.finished
	for other, p := range m.running {
		if m.heard.Sub(p.heard) > waitingAfter {
			continue
		}
		if name == "" || p.began.Before(oldest.began) || p.began.Equal(oldest.began) && other < name {
			name, oldest = other, *p
		}
	}
	m.mutex.Unlock()

	var parts []string
	if m.total > 1 {
		parts = append(parts, fmt.Sprintf("%d of %d runs finished", finished, m.total))
	}
	switch {
	case name == "" && m.total <= 1, m.total == 0 && time.Since(oldest.began) < meterEvery:
		return ""
	case name == "":
	case oldest.now >= oldest.lasts:
		parts = append(parts, name+" is being completed and judged")
	default:
		parts = append(parts,
			fmt.Sprintf("%s is at %.1f s of %.0f s", name, oldest.now.Seconds(), oldest.lasts.Seconds()))
	}
	left := estimate(time.Since(oldest.began), oldest.share())
	if m.total > 0 {
		left = m.Estimate()
	}
	if left != "" {
		parts = append(parts, left)
	}
	return fmt.Sprintf("… %v so far: %s", time.Since(m.began).Round(time.Second), strings.Join(parts, "; "))
}

// Report prints a line of progress every 10 s for a minute, and then once a minute, until stop is called.
func (m *Meter) Report(to io.Writer) (stop func()) {
	stopped, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		ticker := time.NewTicker(meterEvery)
		defer ticker.Stop()
		const perMinute = int(time.Minute / meterEvery)
		for due := 0; ; {
			select {
			case <-stopped:
				return
			case <-ticker.C:
			}
			if line := m.line(); line != "" {
				if due++; due <= perMinute || due%perMinute == 0 {
					fmt.Fprintln(to, line)
				}
			}
		}
	}()
	return func() {
		close(stopped)
		<-done
	}
}
