package clock

import (
	"fmt"
	"math"
	"time"
)

// Epoch is what a true wall clock shows when a world begins.
var Epoch = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// Never is the time of an event that does not happen.
const Never int64 = math.MaxInt64

// started is the monotonic time at boot. Go's runtime treats 0 as a broken clock.
const started = int64(time.Second)

// Clock is the clock of a machine. True times are nanoseconds since the world began. Use New.
type Clock struct {
	base int64 // the true time at which the clocks showed:
	mono int64 // nanoseconds
	wall int64 // nanoseconds since 1970
	ppb  int64 // how much faster than true time they run, in parts per billion

	error  int64 // see SetError
	frozen bool  // the wall clock is frozen
	strobe strobe

	reboots int
}

// strobe adds amplitude to the wall clock during every other interval from the true time begin.
type strobe struct {
	begin, interval int64 // an interval of 0 means no strobe
	amplitude       int64
}

func (s strobe) at(now int64) int64 {
	if s.interval == 0 || (now-s.begin)/s.interval%2 == 1 {
		return 0
	}
	return s.amplitude
}

// New returns the clock of a machine that starts now, with a correct wall clock.
func New(now int64) Clock {
	return Clock{base: now, mono: started, wall: trueWall(now)}
}

func trueWall(now int64) int64 { return Epoch.UnixNano() + now }

// rebase moves the base to now, so that a change does not affect the past.
func (c *Clock) rebase(now int64) {
	c.mono, c.wall, c.base = c.Mono(now), c.steadyWall(now), now
}

// elapsed returns what the clocks count from the base to the true time now.
func (c *Clock) elapsed(now int64) int64 {
	d := now - c.base
	if c.ppb == 0 {
		return d
	}
	// d*ppb/1e9 in two parts, since the product overflows after some seconds.
	return d + d/1e9*c.ppb + d%1e9*c.ppb/1e9
}

// Mono returns what the monotonic clock shows, in nanoseconds.
func (c *Clock) Mono(now int64) int64 { return c.mono + c.elapsed(now) }

// Wall returns what the wall clock shows, in nanoseconds since 1970.
func (c *Clock) Wall(now int64) int64 { return c.steadyWall(now) + c.strobe.at(now) + c.error }

// steadyWall returns the wall time without the strobe.
func (c *Clock) steadyWall(now int64) int64 {
	if c.frozen {
		return c.wall
	}
	return c.wall + c.elapsed(now)
}

// Skew returns how far the wall clock is ahead of the true time, apart from its error.
func (c *Clock) Skew(now int64) time.Duration {
	return time.Duration(c.Wall(now) - c.error - trueWall(now))
}

// SetError sets how far the wall clock is ahead of the true time when it is correct, as after Reset.
func (c *Clock) SetError(ahead time.Duration) { c.error = int64(ahead) }

// AddUptime advances the monotonic clock alone.
func (c *Clock) AddUptime(d time.Duration) { c.mono += int64(d) }

// WhenMono returns the first true time from now on at which the monotonic clock shows at least mono, or Never.
func (c *Clock) WhenMono(now, mono int64) int64 {
	missing := mono - c.Mono(now)
	if missing <= 0 {
		return now
	}
	if c.ppb == 0 {
		return now + min(missing, Never-now)
	}
	rate := 1 + float64(c.ppb)/1e9
	if rate <= 0 {
		return Never
	}
	if float64(missing)/rate > math.MaxInt64/4 {
		return Never
	}
	late := now + int64(float64(missing)/rate)
	for c.Mono(late) < mono { // rounding made it too early
		late += late - now + 1
	}
	early := now // the clock shows less than mono at early, and enough at late
	for late-early > 1 {
		middle := early + (late-early)/2
		if c.Mono(middle) < mono {
			early = middle
		} else {
			late = middle
		}
	}
	return late
}

// CatchUp advances both clocks until the monotonic one shows at least mono, a value that the program has already seen.
// Monotonic time thus never goes back, even if the clock was slowed meanwhile.
func (c *Clock) CatchUp(now, mono int64) {
	behind := mono - c.Mono(now)
	if behind <= 0 {
		return
	}
	c.rebase(now)
	c.mono += behind
	if !c.frozen {
		c.wall += behind
	}
}

// SetSkew sets the wall clock so that it is ahead of the true time by skew, besides what Strobe adds.
func (c *Clock) SetSkew(now int64, skew time.Duration) {
	c.rebase(now)
	c.wall = trueWall(now) + int64(skew)
}

// Jump moves the wall clock.
func (c *Clock) Jump(now int64, by time.Duration) {
	c.rebase(now)
	c.wall += int64(by)
}

// Freeze stops the wall clock. The monotonic clock keeps running.
func (c *Clock) Freeze(now int64) {
	c.rebase(now)
	c.frozen = true
}

// Unfreeze restarts the wall clock from the time it shows.
func (c *Clock) Unfreeze(now int64) {
	c.rebase(now)
	c.frozen = false
}

// Frozen reports whether the wall clock is stopped.
func (c *Clock) Frozen() bool { return c.frozen }

// Strobe makes the wall clock jump by amplitude now, and then back and forth every interval. It replaces an earlier
// strobe. An amplitude of 0 ends it.
func (c *Clock) Strobe(now int64, amplitude, interval time.Duration) error {
	switch {
	case amplitude == 0:
		c.strobe = strobe{}
		return nil
	case interval <= 0:
		return fmt.Errorf("strobe interval must be positive, got %v", interval)
	}
	c.strobe = strobe{begin: now, interval: int64(interval), amplitude: int64(amplitude)}
	return nil
}

// SlowestDrift stops a clock; FastestDrift makes it run at twice the speed. Both in parts per million.
const (
	SlowestDrift = -1e6
	FastestDrift = 1e6
)

// SetDrift makes the clocks run ppm parts per million fast, or slow if ppm is negative.
func (c *Clock) SetDrift(now int64, ppm float64) error {
	if !(SlowestDrift <= ppm && ppm <= FastestDrift) {
		return fmt.Errorf("clock drift of %v ppm: must be between %d (stopped) and %d (twice the speed)",
			ppm, int(SlowestDrift), int(FastestDrift))
	}
	c.rebase(now)
	c.ppb = int64(math.Round(ppm * 1000))
	return nil
}

// Drift returns how many parts per million faster than the true time the clocks run.
func (c *Clock) Drift() float64 { return float64(c.ppb) / 1000 }

// Reset corrects the wall clock and ends drift, freeze and strobe.
func (c *Clock) Reset(now int64) {
	c.rebase(now)
	c.ppb, c.wall, c.frozen, c.strobe = 0, trueWall(now), false, strobe{}
}

// Reboot restarts the monotonic clock. The battery-backed wall clock keeps running.
func (c *Clock) Reboot(now int64) {
	c.rebase(now)
	c.mono = started
	c.reboots++
}

// Reboots counts the calls of Reboot.
func (c *Clock) Reboots() int { return c.reboots }
