package trace

import (
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
)

// Fingerprint summarizes what the machines of a run did to the network and their disks, and which faults hit them.
// Unlike the hash of a trace, it ignores what they printed, and the numbers of lines and goroutines. So it shows
// whether an edit has changed a run, and about when.
type Fingerprint struct {
	// Sums holds the hash of all that happened before Step, 2×Step and so on. The last one is that of the whole run.
	Step time.Duration
	Sums []uint32
}

// A fingerprint's Step begins at firstStep, and doubles whenever there would be more than maxSteps.
const (
	firstStep = time.Millisecond
	maxSteps  = 4096
)

// fingerprinter builds a Fingerprint, whose last sum is still in hash.
type fingerprinter struct {
	Fingerprint
	hash uint64
}

func (f *fingerprinter) add(r *Record) {
	size, sum := uint64(r.Size), r.Sum
	switch r.Kind {
	case Console, Wake, Assert:
		return
	case Exit:
		size = uint64(r.Number)
	case Write, Sync, Disk:
		sum = xxhash.Sum64(r.Content) + 3*xxhash.Sum64String(r.Text) + uint64(r.Number)
	}
	f.Step = max(f.Step, firstStep)
	for r.At/f.Step >= maxSteps {
		var halved []uint32
		for i := 1; i < len(f.Sums); i += 2 {
			halved = append(halved, f.Sums[i])
		}
		f.Step, f.Sums = 2*f.Step, halved
	}
	for len(f.Sums) < int(r.At/f.Step) {
		f.Sums = append(f.Sums, uint32(f.hash))
	}
	for _, field := range [...]uint64{uint64(r.At)<<8 | uint64(r.Kind), xxhash.Sum64String(r.Machine), size, sum} {
		f.hash = (f.hash ^ field) * 0x9e3779b97f4a7c15
		f.hash ^= f.hash >> 32
	}
}

// Fingerprint returns that of all records so far.
func (r *Recorder) Fingerprint() Fingerprint {
	f := r.fingerprint
	return Fingerprint{max(f.Step, firstStep), append(slices.Clone(f.Sums), uint32(f.hash))}
}

// Differs reports whether two runs differ. If so, they are the same before from, and differ before to.
func (f Fingerprint) Differs(other Fingerprint) (from, to time.Duration, differs bool) {
	step := max(f.Step, other.Step)
	for ; from < max(f.end(), other.end()); from += step {
		if f.before(from+step) != other.before(from+step) {
			return from, from + step, true
		}
	}
	return 0, 0, false
}

// AtMost returns the fingerprint with steps so long that it has at most n sums. n must be positive.
func (f Fingerprint) AtMost(n int) Fingerprint {
	short := Fingerprint{Step: f.Step}
	for f.end() > time.Duration(n)*short.Step {
		short.Step *= 2
	}
	for at := time.Duration(0); at < f.end(); at += short.Step {
		short.Sums = append(short.Sums, f.before(at+short.Step))
	}
	return short
}

func (f Fingerprint) end() time.Duration { return time.Duration(len(f.Sums)) * f.Step }

// before returns the hash of what happened before a multiple of Step.
func (f Fingerprint) before(at time.Duration) uint32 {
	return f.Sums[min(int(at/f.Step), len(f.Sums))-1]
}
