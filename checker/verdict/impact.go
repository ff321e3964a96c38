package verdict

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"muster/model/words"
)

// Impact is a figure of what clients experienced in a run, as an operator counts it. No bound or tolerance is
// subtracted, and no fault excuses any of it. [Objectives] set limits on impacts.
type Impact struct {
	// Name is its key in Objectives, such as "dead_listed". See also [Property.In].
	Name  Property `json:"name"`
	Value float64  `json:"value"`
	// Unit is "ms" or "count".
	Unit string `json:"unit"`
	// AtLeast is set if Value is a lower bound: it was still growing when the run or the load ended, no call met some
	// fault, or the impact is about lists and nobody could list for a while.
	AtLeast bool `json:"at_least,omitempty"`
	// UpTo, if not 0, is the upper end of a range that begins at Value. Calls were too rare to narrow an outage down.
	UpTo float64 `json:"up_to,omitempty"`
	// NeverRecovered is set for an outage that never ended, at nodes that should recover. Value is then a lower bound.
	NeverRecovered bool `json:"never_recovered,omitempty"`
	// AtNodes and AtSubscribers are the values in the lists of nodes and of subscribers alone. Each is nil if the
	// impact is not about lists, or the run has no such lists.
	AtNodes       *float64 `json:"at_nodes,omitempty"`
	AtSubscribers *float64 `json:"at_subscribers,omitempty"`
	// Worst describes the worst or the first case. It is nil if there is none.
	Worst *Evidence `json:"worst,omitempty"`
	// Began and Ended are the times of that case.
	Began time.Duration `json:"began_ns,omitempty"`
	Ended time.Duration `json:"ended_ns,omitempty"`
	// Path is "raft" or "distro" for the worst outage or latency of a system with both paths.
	Path string `json:"path,omitempty"`
	// Timer is set if a node logged the effect of a timer as that case began or ended.
	Timer *Timer `json:"timer,omitempty"`
}

// Timer is an event that a node has logged with run.TimerAttribute.
type Timer struct {
	T       time.Duration `json:"t"`
	Node    string        `json:"node"`
	Message string        `json:"message"`
	Setting string        `json:"setting"`
}

// String returns a clause: "n2 logged “instance.expired” at 45.0 s, by the timer preserved.ip.delete.timeout".
func (t Timer) String() string {
	return fmt.Sprintf("%s logged “%s” at %s, by the timer %s", t.Node, t.Message, words.Tenths(t.T), t.Setting)
}

// In returns the name of an impact or objective that covers only one zone: "write_outage@east".
func (p Property) In(zone string) Property { return p + "@" + Property(zone) }

// Split reverses [Property.In]. The zone is empty for any other name.
func (p Property) Split() (figure Property, zone string) {
	name, zone, _ := strings.Cut(string(p), "@")
	return Property(name), zone
}

// The units of impacts.
const (
	UnitTime  = "ms"
	UnitCount = "count"
)

// Never stands for the milliseconds of an outage that never ended. It exceeds any measured time, so it ranks as the
// worst. Unlike infinity, it survives arithmetic and JSON. Baselines store it, so it must not change.
const Never = 1e12

// NeverRecovered is what people read in place of Never.
const NeverRecovered = "never recovered"

// IsNever reports whether a value is Never, or a median between a time and Never.
func IsNever(ms float64) bool { return ms >= Never/2 }

// OrNever returns Never if never is set, and otherwise ms.
func OrNever(ms float64, never bool) float64 {
	if never {
		return Never
	}
	return ms
}

// Rank returns the value by which an impact is compared with others of its name.
func Rank(i Impact) float64 { return OrNever(i.Value, i.NeverRecovered) }

// String returns the value with its unit: "181.0 s", "at least 45.0 s", "never recovered", "3".
func (i Impact) String() string {
	if i.NeverRecovered {
		return NeverRecovered
	}
	if i.AtLeast {
		return "at least " + FormatImpact(i.Value, i.Unit)
	}
	if i.UpTo > 0 {
		return FormatImpact(i.Value, i.Unit) + " to " + FormatImpact(i.UpTo, i.Unit)
	}
	return FormatImpact(i.Value, i.Unit)
}

// FormatImpact formats a value or a limit in the unit of an Impact. Times below a second are in milliseconds.
func FormatImpact(value float64, unit string) string {
	switch {
	case unit != UnitTime:
		return strconv.FormatFloat(value, 'f', -1, 64)
	case value == 0:
		return "0 s"
	case value < 999.5:
		return fmt.Sprintf("%.3g ms", value)
	}
	return fmt.Sprintf("%.1f s", value/1000)
}

// Objective is the part of a Verdict that only objectives have.
type Objective struct {
	// Limit is the highest value that meets the objective. Unit is that of the Impact.
	Limit float64 `json:"limit"`
	Unit  string  `json:"unit"`
	// Measured is nil if the run could not show the impact.
	Measured *Impact `json:"measured,omitempty"`
}

// NotMeasurable is what people read of an objective with CauseNotMeasurable. Its reason begins with it, and a colon.
const NotMeasurable = "not measurable"
