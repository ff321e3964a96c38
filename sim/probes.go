package sim

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
	"sync"
	"time"

	"muster/sim/guest/restructure"
	"muster/sim/machine"
)

// Probes are the coverage probes of a program, one in each selected basic block. They are safe for concurrent use.
type Probes struct {
	// Lines holds the source lines of each probe. Do not modify it.
	Lines [][]restructure.Line

	mutex   sync.Mutex
	reached []bool
}

// Reached reports for each probe whether a closed world of this process has reached it. Open worlds count in part.
func (p *Probes) Reached() []bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return slices.Clone(p.reached)
}

// probesOf maps a *machine.Code to its *Probes. An engine keeps its code for ever, too.
var probesOf sync.Map

// WithProbes returns the program with probes in the files that selects accepts; see restructure.Probed. It leaves the
// same traces and has the same SHA256. If nothing is selected, the program is returned as it is.
func (p Program) WithProbes(ctx context.Context, selects func(file, main string) bool) (Program, error) {
	module, err := p.guest.Read()
	if err != nil {
		return p, err
	}
	module, lines, err := restructure.Probed(module, selects)
	if err == nil && module != nil {
		if p.code, err = p.code.Engine().Load(ctx, module); err == nil {
			probesOf.LoadOrStore(p.code, &Probes{Lines: lines, reached: make([]bool, len(lines))})
		}
	}
	if err != nil {
		return p, fmt.Errorf("%s: %w", p.Name, err)
	}
	return p, nil
}

// Probes returns the program's probes, or nil if it has none.
func (p Program) Probes() *Probes {
	found, _ := probesOf.Load(p.code)
	probes, _ := found.(*Probes)
	return probes
}

// Hit is the first time that a world has reached a probe.
type Hit struct {
	// Probe is an index into Probes.Lines.
	Probe   int
	Machine string
	// At is a true time at most 50 ms after the block ran.
	At time.Duration
}

// scanInterval is the time between two looks at a process's flags.
const scanInterval = 50 * time.Millisecond

// Hits returns the probes of a program that the world has reached. A fork inherits them, unless its snapshot was read
// from a file. Call Hits between calls of Run, or after Close.
func (w *World) Hits(p Program) []Hit {
	for _, m := range w.machines {
		m.scanProbes()
	}
	return slices.Clone(w.hits.of(p.Probes()).first)
}

// hitLog is a list with what a world has reached of each program.
type hitLog struct {
	probes *Probes
	flags  []uint64 // the union of all processes' flags
	first  []Hit
	steps  []ProbeStep
	next   *hitLog
}

// of returns the element for a program's probes, or an empty one.
func (l *hitLog) of(probes *Probes) *hitLog {
	for ; l != nil; l = l.next {
		if l.probes == probes {
			return l
		}
	}
	return &hitLog{}
}

func (l *hitLog) clone() *hitLog {
	if l == nil {
		return nil
	}
	return &hitLog{l.probes, slices.Clone(l.flags), slices.Clip(l.first), slices.Clip(l.steps), l.next.clone()}
}

// scanning is the state of the looks at a process's flags.
type scanning struct {
	due, ran time.Duration // the time of the next look, and of the process's last run
	set      int           // how many flags were set at the last look
}

// beforeRun looks at the flags if that is due.
func (m *Machine) beforeRun() {
	now := m.world.Now()
	if now >= m.scanning.due || m.program.stepped {
		m.scanProbes()
		m.scanning.due = now + scanInterval
	}
	m.scanning.ran = now
}

// scanProbes records the probes that the process has reached, and returns its flags.
func (m *Machine) scanProbes() []byte {
	probes := m.program.Probes()
	if probes == nil || m.process == nil {
		return nil
	}
	flags := flagsOf(m.process, probes)
	set := bytes.Count(flags, []byte{1})
	if set == m.scanning.set {
		return flags
	}
	m.scanning.set = set
	log := m.world.hits.of(probes)
	if log.probes == nil {
		*log = hitLog{probes: probes, flags: make([]uint64, len(flags)/8), next: m.world.hits}
		m.world.hits = log
	}
	probes.mutex.Lock()
	defer probes.mutex.Unlock()
	for i, known := range log.flags {
		word := binary.LittleEndian.Uint64(flags[8*i:]) &^ known
		for log.flags[i] |= word; word != 0; word &= word - 1 {
			if probe := 8*i + bits.TrailingZeros64(word)/8; probe < len(probes.reached) {
				log.first, probes.reached[probe] = append(log.first, Hit{probe, m.name, m.scanning.ran}), true
			}
		}
	}
	if m.program.stepped {
		log.steps = append(log.steps, m.takeStep(flags))
	}
	return flags
}

// resetProbes records the process's flags and clears them. Its memory then suits the program with any probes or none.
func (m *Machine) resetProbes() {
	clear(m.scanProbes())
	m.scanning.set = 0
}

// flagsOf returns a process's flags, in whole words.
func flagsOf(process *machine.Process, probes *Probes) []byte {
	return process.Memory(restructure.ProbeAddress, (len(probes.Lines)+7)&^7)
}
