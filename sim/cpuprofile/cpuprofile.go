// Package cpuprofile records where the programs on simulated machines spend CPU time, in pprof's format.
package cpuprofile

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/google/pprof/profile"

	"muster/sim/machine"
)

// period is the CPU time between two samples. Many kernels have no finer clock for it.
const period = 10 * time.Millisecond

// ErrEmpty means that no program ran long enough to be sampled.
var ErrEmpty = errors.New("no program ran long enough to be sampled, so no profile was written")

// Start checks that a file can be written, and starts to sample. finish stops sampling and writes the profile, in which
// each sample has the label "machine". If there is no sample, it leaves the file as it was and returns ErrEmpty.
func Start(path string) (finish func() error, err error) {
	r := &recorder{
		locations: map[machine.Frame]*profile.Location{},
		profile: &profile.Profile{
			SampleType: []*profile.ValueType{{Type: "samples", Unit: "count"}, {Type: "cpu", Unit: "nanoseconds"}},
			PeriodType: &profile.ValueType{Type: "cpu", Unit: "nanoseconds"},
			Period:     int64(period),
			// This tells pprof not to look for a binary.
			Mapping: []*profile.Mapping{{ID: 1, File: "guests", HasFunctions: true, HasFilenames: true}},
		},
		samples: map[string]*profile.Sample{},
	}
	stop, err := machine.SampleStacks(period, r.add)
	if err != nil {
		return nil, err
	}
	_, statErr := os.Lstat(path)
	existed := statErr == nil
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		stop()
		return nil, err
	}
	began := time.Now()
	return func() error {
		stop()
		r.mutex.Lock()
		defer r.mutex.Unlock()
		_ = file.Close() // nothing was written
		if len(r.samples) == 0 {
			if !existed {
				_ = os.Remove(path)
			}
			return ErrEmpty
		}
		r.profile.TimeNanos, r.profile.DurationNanos = began.UnixNano(), int64(time.Since(began))
		var content bytes.Buffer
		if err := r.profile.Write(&content); err != nil {
			return err
		}
		return os.WriteFile(path, content.Bytes(), 0o666)
	}, nil
}

type recorder struct {
	mutex     sync.Mutex
	profile   *profile.Profile
	locations map[machine.Frame]*profile.Location
	samples   map[string]*profile.Sample // by machine and stack
}

func (r *recorder) add(name string, stack []machine.Frame) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	key := fmt.Appendf(nil, "%q", name)
	var locations []*profile.Location
	for _, frame := range stack {
		l := r.location(frame)
		key, locations = fmt.Append(key, " ", l.ID), append(locations, l)
	}
	s := r.samples[string(key)]
	if s == nil {
		s = &profile.Sample{Location: locations, Value: []int64{0, 0}, Label: map[string][]string{"machine": {name}}}
		r.samples[string(key)], r.profile.Sample = s, append(r.profile.Sample, s)
	}
	s.Value[0]++
	s.Value[1] += int64(period)
}

func (r *recorder) location(frame machine.Frame) *profile.Location {
	if l, ok := r.locations[frame]; ok {
		return l
	}
	p, id := r.profile, uint64(len(r.locations)+1)
	f := &profile.Function{ID: id, Name: frame.Function, Filename: frame.File, StartLine: int64(frame.Line)}
	l := &profile.Location{ID: id, Mapping: p.Mapping[0], Line: []profile.Line{{Function: f, Line: f.StartLine}}}
	r.locations[frame], p.Function, p.Location = l, append(p.Function, f), append(p.Location, l)
	return l
}
