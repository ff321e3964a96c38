package timing

import (
	"fmt"
	"slices"
)

// Seconds is the unit of a Row that names none.
const Seconds = "s"

// Key identifies a measurement.
type Key struct {
	// Experiment is its name: "isolate-leader-20s".
	Experiment string `json:"experiment"`
	// Quantity is what was measured. Times count from the fault, unless a prefix such as "after the heal:" says
	// otherwise.
	Quantity string `json:"quantity"`
	// At is the node at or through which it was measured.
	At string `json:"at"`
}

// String returns the key in one line.
func (k Key) String() string { return k.Experiment + ": " + k.Quantity + ", " + k.At }

// Samples are the values of one quantity over several runs, nodes or instances.
type Samples struct {
	// Values are in the row's unit.
	Values []float64 `json:"values,omitempty"`
	// Never counts the samples in which the event was not observed.
	Never int `json:"never,omitempty"`
	// Spread replaces Values if only a summary is known.
	Spread *Spread `json:"spread,omitempty"`
}

// Spread summarizes samples.
type Spread struct {
	N        int     `json:"n"`
	Least    float64 `json:"least"`
	Median   float64 `json:"median"`
	Greatest float64 `json:"greatest"`
}

// Count returns how many samples there are, including the samples in Never.
func (s Samples) Count() int { return s.Summary().N + s.Never }

// Summary returns the spread of the values, or zero if there are none.
func (s Samples) Summary() Spread {
	if s.Spread != nil {
		return *s.Spread
	}
	n := len(s.Values)
	if n == 0 {
		return Spread{}
	}
	sorted := slices.Sorted(slices.Values(s.Values))
	return Spread{N: n, Least: sorted[0], Median: (sorted[(n-1)/2] + sorted[n/2]) / 2, Greatest: sorted[n-1]}
}

// String returns "least / median / greatest (n=…)".
func (s Samples) String() string {
	if s.Count() == 0 {
		return "–"
	}
	all := s.Summary()
	if all.N == 0 {
		return fmt.Sprintf("never (n=%d)", s.Never)
	}
	text := fmt.Sprintf("%.2f / %.2f / %.2f (n=%d", all.Least, all.Median, all.Greatest, s.Count())
	if s.Never > 0 {
		text += fmt.Sprintf(", %d never", s.Never)
	}
	return text + ")"
}

// Row compares one quantity between a simulated cluster and a real one.
type Row struct {
	Key
	// Unit is the unit of the values. Empty means Seconds.
	Unit      string  `json:"unit,omitempty"`
	Measured  Samples `json:"measured"`
	Simulated Samples `json:"simulated"`
	// Reason explains a difference. It is empty if there is none or the cause is unknown.
	Reason string `json:"reason,omitempty"`
	// Kind classifies Reason.
	Kind Kind `json:"kind,omitempty"`
}

// Kind classifies a difference by its effect on users.
type Kind string

// The kinds.
const (
	// Better means that muster's node is deliberately faster, or does less harm.
	Better Kind = "better on purpose"
	// Slower means that users wait longer.
	Slower Kind = "slower"
	// Different means that the node reaches the same result by other means, or that other clients or machines were
	// measured.
	Different Kind = "different by design or set-up"
)

// Kinds returns all kinds in the order in which reports list them.
func Kinds() []Kind { return []Kind{Better, Slower, Different} }

// Standing is the result of comparing simulated samples with measured ones.
type Standing string

// The possible results; see Criteria.
const (
	Within      Standing = "within"
	PartlyBelow Standing = "partly below"
	PartlyAbove Standing = "partly above"
	Below       Standing = "below"
	Above       Standing = "above"
	// Happens: the event occurs only in simulation. Misses: it occurs only on the real cluster.
	Happens Standing = "happens here only"
	Misses  Standing = "never here"
	// Unmeasured: one of the two has no samples.
	Unmeasured Standing = "nothing to compare"
)

// Ranges are widened by slack seconds and by slackShare, because both sides were polled and the real cluster ran on a
// busy machine. A simulated range is only used if it has at least spreadCount samples.
const (
	slack       = 0.2
	slackShare  = 0.05
	spreadCount = 5
)

// Criteria explains to the reader of a report how rows are judged.
const Criteria = "A figure is \"within\" if the median (p50) of each side lies in the other side's spread, from " +
	"minimum to maximum. It is \"below\" or \"above\" if the simulated median lies outside the measured spread. " +
	"It is \"partly below\" or \"partly above\" if the simulated median lies inside, but the measured median is " +
	"above or below all simulated values. Spreads are widened by 0.2 s and 5 %, and a simulated spread needs at " +
	"least 5 values. Worst values are shown but not judged, because they grow with the number of runs."

// Standing applies Criteria. It compares medians, not extremes, because the two sides differ widely in sample count.
func (r Row) Standing() Standing {
	there, here := r.Measured.Summary(), r.Simulated.Summary()
	switch {
	case r.Measured.Count() == 0 || r.Simulated.Count() == 0:
		return Unmeasured
	case there.N == 0 && here.N > r.Simulated.Never:
		return Happens
	case there.N == 0:
		return Within
	case r.Measured.Never == 0 && here.N < r.Simulated.Never, here.N == 0 && there.N > r.Measured.Never:
		return Misses
	case here.N == 0:
		return Within
	}
	switch side := r.beside(here.Median, there); {
	case side < 0:
		return Below
	case side > 0:
		return Above
	}
	if here.N < spreadCount {
		return Within
	}
	switch side := r.beside(there.Median, here); {
	case side < 0:
		return PartlyAbove
	case side > 0:
		return PartlyBelow
	}
	return Within
}

// beside returns -1, 0 or 1 for a value below, within or above a spread.
func (r Row) beside(value float64, s Spread) int {
	low, high := s.Least*(1-slackShare), s.Greatest*(1+slackShare)
	if r.Unit == "" {
		low, high = low-slack, high+slack
	}
	switch {
	case value < low:
		return -1
	case value > high:
		return 1
	}
	return 0
}

// Differs reports whether the simulated samples differ from the measured ones.
func (r Row) Differs() bool {
	standing := r.Standing()
	return standing != Within && standing != Unmeasured
}

// Unexplained reports whether the row differs without a Reason.
func (r Row) Unexplained() bool { return r.Differs() && r.Reason == "" }

// Tally counts rows.
type Tally struct {
	// Compared counts the rows with samples on both sides. Within counts the rows that agree.
	Compared, Within int
	// Explained counts the rows that differ with a reason, by kind.
	Explained map[Kind]int
	// Worse counts the rows whose worst simulated value exceeds the worst measured one.
	Worse int
}

// Unexplained returns how many rows differ without a reason.
func (t Tally) Unexplained() int {
	n := t.Compared - t.Within
	for _, explained := range t.Explained {
		n -= explained
	}
	return n
}

// Count returns the tally of rows.
func Count(rows []Row) Tally {
	t := Tally{Explained: map[Kind]int{}}
	for _, r := range rows {
		standing := r.Standing()
		if standing == Unmeasured {
			continue
		}
		t.Compared++
		if r.Measured.Summary().N > 0 && r.beside(r.Simulated.Summary().Greatest, r.Measured.Summary()) > 0 {
			t.Worse++
		}
		switch {
		case standing == Within:
			t.Within++
		case r.Reason != "":
			t.Explained[r.Kind]++
		}
	}
	return t
}
