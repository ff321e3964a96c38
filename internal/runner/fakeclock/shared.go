package fakeclock

import (
	"fmt"
	"math"
	"os"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"muster/sim/clock"
)

// fileVariable names the file of the page. A program without it has the host's clock.
const fileVariable = "MUSTER_CLOCK_FILE"

// page is the memory that muster shares with the Go programs of a machine. runtime.go.txt has the same layout, and
// computes the time from it. All times are in nanoseconds.
type page struct {
	// version is odd while muster changes the fields below readers. A reader starts again if it has changed.
	version atomic.Int64
	// readers counts the processes that have mapped the page.
	readers atomic.Int64
	// base is a reading of the host's monotonic clock. From then on, both clocks gain drift parts per billion.
	base, drift atomic.Int64
	// monotonicLead and wallLead are how far the two clocks were ahead of the host's at base, without the strobe.
	monotonicLead, wallLead atomic.Int64
	// frozenAt is what a frozen wall clock shows, since 1970. It is 0 if the clock runs.
	frozenAt atomic.Int64
	// These are the fields of strobe.
	strobeBegin, strobeInterval, strobeAmplitude atomic.Int64
}

// shared is a page in a mapped file.
type shared struct {
	*page
	file   string
	memory []byte
	// wallOrigin is what the host's wall clock showed at state.origin, since 1970.
	wallOrigin int64
}

// ForGo returns a clock for the programs that [Build] builds. It creates the file.
func ForGo(file string) (*Clock, error) {
	const size = int(unsafe.Sizeof(page{}))
	if err := os.WriteFile(file, make([]byte, size), 0o600); err != nil {
		return nil, err
	}
	opened, err := os.OpenFile(file, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer opened.Close()
	memory, err := syscall.Mmap(int(opened.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return nil, fmt.Errorf("mapping %s: %w", file, err)
	}
	return newClock(&shared{
		page: (*page)(unsafe.Pointer(&memory[0])), file: file, memory: memory, wallOrigin: time.Now().UnixNano(),
	})
}

func (p *shared) Environment() []string { return []string{fileVariable + "=" + p.file} }

// change reads the time only after it has stopped the readers. Otherwise one could still use the old rate for a later
// moment, and its monotonic clock would then go back.
func (p *shared) change(s *state, edit func(now int64) error) error {
	p.version.Add(1)
	defer p.version.Add(1)
	hostNow := nanotime()
	if err := edit(hostNow); err != nil {
		return err
	}
	now := hostNow - s.origin
	steady := s.model
	_ = steady.Strobe(now, 0, 0) // ending a strobe cannot fail
	correct := clock.New(0)
	lead := int64(steady.Skew(now))
	p.base.Store(hostNow)
	p.drift.Store(int64(math.Round(steady.Drift() * 1000)))
	p.monotonicLead.Store(steady.Mono(now) - correct.Mono(now))
	p.wallLead.Store(lead)
	p.frozenAt.Store(0)
	if steady.Frozen() {
		p.frozenAt.Store(p.wallOrigin + now + lead)
	}
	p.strobeBegin.Store(s.strobe.begin)
	p.strobeInterval.Store(int64(s.strobe.interval))
	p.strobeAmplitude.Store(int64(s.strobe.amplitude))
	return nil
}

func (*shared) refresh(*state) error { return nil }
func (p *shared) IsRead() bool       { return p.readers.Load() > 0 }
func (p *shared) Close() error       { return syscall.Munmap(p.memory) }
