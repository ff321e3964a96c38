package live

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/internal/stage/clockfault"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/clock"
)

// clockStep is how often a skewed clock is updated. A drifting or frozen clock moves in steps of this size.
const clockStep = 50 * time.Millisecond

// sharedClock is the reason why clock faults are skipped for other programs.
const sharedClock = "only Java servers take their time from libfaketime; other processes share the host's clock"

// fakeClock is the wall clock of a node that runs under libfaketime. The library reads its skew from a file whenever
// the program asks for the time. The monotonic clock stays the host's.
type fakeClock struct {
	clock.Clock
	file string
	// skew is the value in the file.
	skew time.Duration
	// lied reports whether a skew has been written since the last reset.
	lied bool
}

// fakeTimeLibrary returns the path of the thread-safe libfaketime, or "" if it is not installed.
func fakeTimeLibrary() string {
	folders := []string{"/usr/lib/*/faketime", "/usr/lib*/faketime", "/usr/local/lib/faketime", "/usr/lib*"}
	for _, folder := range folders {
		if found, _ := filepath.Glob(filepath.Join(folder, "libfaketimeMT.so.1")); len(found) > 0 {
			return found[0]
		}
	}
	return ""
}

// fakeClocks runs Java servers under libfaketime. It slows them down, so only plans with clock faults get it.
func (s *Stage) fakeClocks(nodes []string, faults []run.Kind) error {
	library := fakeTimeLibrary()
	planned := slices.ContainsFunc(faults, func(kind run.Kind) bool { return kind.Family() == run.ClockFamily })
	if !planned || library == "" || !s.options.Release.java() {
		return nil
	}
	for _, name := range nodes {
		c := &fakeClock{Clock: clock.New(0), file: filepath.Join(s.mark.Folder, name+".clock")}
		if err := c.write(0); err != nil {
			return err
		}
		s.clocks[name] = c
		p := s.processes[name]
		p.environment = append(p.environment, "LD_PRELOAD="+library, "FAKETIME_TIMESTAMP_FILE="+c.file,
			"FAKETIME_NO_CACHE=1", "FAKETIME_DONT_FAKE_MONOTONIC=1",
			"FAKETIME_FORCE_MONOTONIC_FIX=0") // with that fix, Java's timed waits return at once
	}
	return nil
}

// write sets the skew in the file.
func (c *fakeClock) write(skew time.Duration) error {
	c.skew, c.lied = skew, c.lied || skew != 0
	return replaceFile(c.file, fmt.Sprintf("%+.3f\n", skew.Seconds()))
}

// setClocks writes the skews that have changed.
func (s *Stage) setClocks() error {
	var err error
	for _, c := range s.clocks {
		if skew := c.Skew(int64(s.Now())); skew != c.skew {
			err = cmp.Or(err, c.write(skew))
		}
	}
	return err
}

// skewing implements the clock faults.
var skewing = translation{
	whole: func(_ context.Context, s *Stage, now *injected) error {
		for _, name := range now.injection.Machines {
			if s.clocks[name] != nil {
				continue
			}
			why := sharedClock
			if s.options.Release.java() && len(s.clocks) == 0 {
				why = "libfaketime is missing; install it with apt-get install libfaketime"
			}
			return fmt.Errorf("%w: %s", scenarios.ErrUnsupported, why)
		}
		for _, name := range now.injection.Machines {
			if err := s.clocks[name].inject(s.Now(), name, now.injection); err != nil {
				return err
			}
		}
		return s.setClocks()
	},
	evidence: func(s *Stage, now *injected) scenarios.Evidence {
		var texts []string
		lied := false
		for _, name := range now.injection.Machines {
			c := s.clocks[name]
			lied = lied || c.lied
			skew := c.skew.Round(time.Millisecond)
			texts = append(texts, fmt.Sprintf("the wall clock of %s was off by %v", name, skew))
		}
		return scenarios.Evidence{Bit: now.ran && lied, Text: strings.Join(texts, ", ")}
	},
}

// inject applies a step to the clock of a node.
func (c *fakeClock) inject(now time.Duration, node string, injection scenarios.Injection) (err error) {
	if injection.Kind != run.KindClockReset {
		return clockfault.Apply(&c.Clock, now, injection)
	}
	kept := injection.KeptOn(node)
	c.lied = c.lied && len(kept) > 0
	c.Clock, err = clockfault.Replay(kept)
	return err
}

// Clocks returns the wall clock skew of each node under libfaketime. Other processes share the host's clock.
func (s *Stage) Clocks() []run.ClockSample {
	var samples []run.ClockSample
	for _, name := range sortedNames(s.clocks) {
		samples = append(samples, run.ClockSample{T: s.Now(), Machine: name, Offset: s.clocks[name].skew})
	}
	return samples
}
