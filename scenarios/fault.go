package scenarios

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"muster/model/run"
)

// Fault is something that befalls machines, as a scenario states it: with roles. Build one with the functions of the
// files fault_*.go, one file for each family; which fields count depends on the kind.
type Fault struct {
	Kind run.Kind `json:"kind"`
	// On is whom it strikes; empty for the kinds that have sides and for a heal.
	On []Role `json:"on,omitempty"`
	// Sides of a partition. A cut and what befalls a link have two: from whom, to whom.
	Sides [][]Role `json:"sides,omitempty"`
	Measures
}

// Measures say how much of a fault there is. Which of them count depends on its kind.
type Measures struct {
	// Offset of a clock-offset, a clock-jump or a clock-strobe.
	Offset time.Duration `json:"offset_ns,omitempty"`
	// Drift of a clock-drift in parts per million: at 1000 a clock gains a millisecond a second.
	Drift float64 `json:"drift_ppm,omitempty"`
	// Delay of a slow-link and of a long-tail, each way, on top of the link's own; of a slow-disk, on top of each
	// fsync.
	Delay time.Duration `json:"delay_ns,omitempty"`
	// Share of the packets that a long-tail delays, or that a link loses, duplicates or reorders; of the calls that
	// fail with disk-errors; of the processor that a slow-cpu leaves.
	Share float64 `json:"share,omitempty"`
	// Rate of a narrow-link in bytes a second, each way.
	Rate int64 `json:"rate_bytes_per_second,omitempty"`
	// Room is how many bytes more a full-disk takes.
	Room int64 `json:"room_bytes,omitempty"`
	// Bits is how many bits a bit-rot turns over on each disk.
	Bits int `json:"bits,omitempty"`
	// Period of a clock-strobe, and of a cut that comes and goes (see Flapping): half of it the fault is there, half of
	// it not.
	Period time.Duration `json:"period_ns,omitempty"`
	// Rejects: a cut answers what it stops with a reset, as a firewall does. Other cuts swallow it.
	Rejects bool `json:"rejects,omitempty"`
	// Failpoint is the defect that a failpoint switches on, by its name: "liveness/neverExpire"; Term is what it does,
	// in the words of pingcap/failpoint: "return(true)".
	Failpoint string `json:"failpoint,omitempty"`
	Term      string `json:"term,omitempty"`
}

// roles returns all roles that a fault names.
func (f Fault) roles() []Role {
	all := slices.Clone(f.On)
	for _, side := range f.Sides {
		all = append(all, side...)
	}
	return all
}

// validate returns what is wrong with the fault in a cluster of so many nodes and spares.
func (f Fault) validate(nodes, spares int) error {
	kind := f.Kind.Fault()
	if kind.Kind == "" {
		return fmt.Errorf("unknown kind of fault %q: %s", f.Kind, meant(f.Kind, run.Kinds()))
	}
	if err := f.validateNames(kind.Names); err != nil {
		return err
	}
	if err := f.validateMeasures(kind); err != nil {
		return err
	}
	if nodes < kind.Nodes {
		return fmt.Errorf("%s of %d nodes: want %d at least", f.Kind, nodes, kind.Nodes)
	}
	for _, role := range f.roles() {
		if err := role.validate(nodes + spares); err != nil {
			return fmt.Errorf("%s: %w", f.Kind, err)
		}
		if role == Victims && !f.Kind.Ends() {
			return fmt.Errorf("%s(%s): only what undoes a fault can name its victims", f.Kind, Victims)
		}
	}
	return nil
}

// validateNames returns an error unless the fault names whom its kind needs, and nobody else.
func (f Fault) validateNames(names run.Naming) error {
	sides := len(f.Sides)
	switch names {
	case run.NamesNobody:
		if len(f.roles()) > 0 {
			return fmt.Errorf("%s names %v: it is about everything and names nobody", f.Kind, f.roles())
		}
		return nil
	case "", run.NamesMachines, run.NamesOne:
		switch {
		case len(f.On) == 0:
			return fmt.Errorf("%s strikes nobody: name a role", f.Kind)
		case sides > 0:
			return fmt.Errorf("%s has sides: want roles only", f.Kind)
		case names == run.NamesOne && len(f.On) > 1:
			return fmt.Errorf("%s: over %v: want one role", f.Kind, f.On)
		}
		return nil
	}
	switch {
	case len(f.On) > 0:
		return fmt.Errorf("%s strikes %v: want sides only", f.Kind, f.On)
	case names == run.NamesSides && sides < 2:
		return fmt.Errorf("%s has %d sides: want at least 2", f.Kind, sides)
	case names == run.NamesWay && sides != 2:
		return fmt.Errorf("%s has %d sides: want 2, from whom and to whom", f.Kind, sides)
	case names == run.NamesLinks && sides != 0 && sides != 2:
		return fmt.Errorf("%s has %d sides: want 2, or none for all links", f.Kind, sides)
	}
	for i, side := range f.Sides {
		if len(side) == 0 {
			return fmt.Errorf("%s: side %d is empty: name a role", f.Kind, i+1)
		}
	}
	return nil
}

// validateMeasures returns an error unless the fault has the measures that its kind takes.
func (f Fault) validateMeasures(kind run.Fault) error {
	if f.Period != 0 && !kind.Cuts && !slices.Contains(kind.Measures, run.MeasurePeriod) {
		return fmt.Errorf("%s has a period: only cuts come and go", f.Kind)
	}
	if f.Period < 0 || f.Period%2 != 0 {
		return fmt.Errorf("%s with a period of %v: want an even number of nanoseconds above zero", f.Kind, f.Period)
	}
	if f.Rejects && !kind.Cuts {
		return fmt.Errorf("%s rejects: only cuts do", f.Kind)
	}
	var wrong []error
	for _, measure := range kind.Measures {
		if err := f.check(measure); err != nil {
			wrong = append(wrong, fmt.Errorf("%s: %w", f.Kind, err))
		}
	}
	return errors.Join(wrong...)
}

// failpointName is what a defect is called: the package that has it, and what it does.
var failpointName = regexp.MustCompile(`^[a-z]+/[A-Za-z]+$`)

// check returns what is wrong with one measure.
func (f Fault) check(measure run.Measure) error {
	switch {
	case measure == run.MeasureOffset && f.Offset == 0:
		return errors.New("by nothing: want an offset other than zero")
	case measure == run.MeasureDrift && (f.Drift == 0 || f.Drift <= -1e6):
		return fmt.Errorf("of %v ppm: want a drift other than zero and above -1000000", f.Drift)
	case measure == run.MeasureDelay && f.Delay <= 0:
		return fmt.Errorf("a delay of %v: want one above zero", f.Delay)
	case measure == run.MeasureShare && !(f.Share > 0 && f.Share <= 1):
		return fmt.Errorf("a share of %v: want one above 0, up to 1", f.Share)
	case measure == run.MeasureRate && f.Rate <= 0:
		return fmt.Errorf("%d bytes a second: want more than none", f.Rate)
	case measure == run.MeasureRoom && f.Room < 0:
		return fmt.Errorf("%d bytes of room: want none or some", f.Room)
	case measure == run.MeasureBits && f.Bits <= 0:
		return fmt.Errorf("of %d bits: want one at least", f.Bits)
	case measure == run.MeasurePeriod && f.Period <= 0:
		return fmt.Errorf("a period of %v: want one above zero", f.Period)
	case measure == run.MeasureFailpoint && !failpointName.MatchString(f.Failpoint):
		return fmt.Errorf("of %q: want a name such as liveness/neverExpire", f.Failpoint)
	case measure == run.MeasureTerm && f.Term == "":
		return fmt.Errorf("%s has no term: want one such as return(true)", f.Failpoint)
	}
	return nil
}
