package live

import (
	"context"
	"fmt"
	"math"
	"os"
	"runtime"
	"strings"
	"time"

	"muster/model/run"
)

// OptionLoad names the option of a live run that records the host's final load average and its number of processors.
const OptionLoad = "load"

// loadAverage describes the one-minute load average. It returns "" on systems without /proc/loadavg.
func loadAverage() string {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return ""
	}
	average, _, _ := strings.Cut(string(text), " ")
	return fmt.Sprintf("%s on %d processors", average, runtime.NumCPU())
}

const (
	sampleEvery = time.Second
	// peakWindow is the period over which a peak is averaged. It is about as long as a failover.
	peakWindow = 10 * time.Second
	// A host is overloaded if other programs use more than othersLimit of its processors in any peakWindow, or if more
	// than totalLimit of them are busy over the whole run.
	othersLimit = 0.5
	totalLimit  = 0.9
)

// sample holds cumulative processor times at a moment of a run.
type sample struct {
	at time.Duration
	// busy is the time of the whole host, and own the part of the run's processes.
	busy, own  time.Duration
	processors int
}

// meter samples the host's load during a run. The zero value measures nothing.
type meter struct {
	sampling Polls
	samples  []sample
}

// start samples from the end of the warm-up on. Before that, no client is active.
func (m *meter) start(clock *stopwatch, warmUp time.Duration, own []*process) {
	m.sampling.Go(func(ctx context.Context) {
		var used time.Duration
		for pause := warmUp; wait(ctx, pause) == nil; pause = sampleEvery {
			text, err := os.ReadFile("/proc/stat")
			if err != nil {
				return
			}
			now, err := parseHostStat(string(text))
			if err != nil {
				return
			}
			used = max(used, usedBy(own)) // a process that is just exiting is missing from the sum
			now.at, now.own = clock.Now(), used
			m.samples = append(m.samples, now)
		}
	})
}

// end stops sampling. It returns nil if there are too few samples.
func (m *meter) end() *run.HostLoad {
	m.sampling.End()
	return summarize(m.samples)
}

// usedBy returns the processor time of all boots of the processes so far.
func usedBy(processes []*process) (used time.Duration) {
	for _, p := range processes {
		used += p.spent()
		if now, err := p.procStat(); err == nil {
			used += now.used
		}
	}
	return used
}

// parseHostStat returns the busy time and the number of processors in the text of /proc/stat.
func parseHostStat(text string) (sample, error) {
	total, _, _ := strings.Cut(text, "\n")
	const user, nice, system, irq, softirq, steal = 1, 2, 3, 6, 7, 8 // the columns of proc_stat(5)
	busy, err := sumTicks(strings.Fields(total), user, nice, system, irq, softirq, steal)
	processors := strings.Count(text, "\ncpu")
	if err != nil || processors == 0 {
		return sample{}, fmt.Errorf("/proc/stat: unexpected format %q", total)
	}
	return sample{busy: busy, processors: processors}, nil
}

// usage returns how many processors the run and the others used between two samples, to two decimals.
func usage(from, to sample) (own, others float64) {
	per := func(used time.Duration) float64 {
		return math.Round(100*max(0, used.Seconds())/(to.at-from.at).Seconds()) / 100
	}
	return per(to.own - from.own), per(to.busy - from.busy - (to.own - from.own))
}

// summarize returns the load that samples show, or nil if there are fewer than two.
func summarize(samples []sample) *run.HostLoad {
	if len(samples) < 2 {
		return nil
	}
	first, last := samples[0], samples[len(samples)-1]
	load := &run.HostLoad{Processors: last.processors}
	load.Own.Mean, load.Others.Mean = usage(first, last)
	load.Own.Peak, load.Others.Peak = load.Own.Mean, load.Others.Mean
	busiest := [2]sample{first, last}
	from := 0
	for _, to := range samples {
		if to.at-first.at < peakWindow {
			continue
		}
		for to.at-samples[from+1].at >= peakWindow {
			from++
		}
		own, others := usage(samples[from], to)
		load.Own.Peak = max(load.Own.Peak, own)
		if others > othersLimit*float64(load.Processors) {
			load.Overloads = withOverload(load.Overloads, samples[from].at, to.at)
		}
		if others > load.Others.Peak {
			load.Others.Peak, busiest = others, [2]sample{samples[from], to}
		}
	}
	switch processors, total := float64(load.Processors), load.Own.Mean+load.Others.Mean; {
	case load.Others.Peak > othersLimit*processors:
		load.Overloaded = fmt.Sprintf("other processes used %.2f of %d processors from %.0f s to %.0f s",
			load.Others.Peak, load.Processors, busiest[0].at.Seconds(), busiest[1].at.Seconds())
	case total > totalLimit*processors:
		load.Overloaded = fmt.Sprintf("%.2f of %d processors were busy on average, %.2f of them with the run itself",
			total, load.Processors, load.Own.Mean)
	}
	if load.Own.Mean+load.Others.Mean > totalLimit*float64(load.Processors) {
		load.Overloads = nil
	}
	return load
}

// withOverload appends a period, or extends the last one if they overlap.
func withOverload(all []run.Overload, from, to time.Duration) []run.Overload {
	if last := len(all) - 1; last >= 0 && all[last].To >= from {
		all[last].To = to
		return all
	}
	return append(all, run.Overload{From: from, To: to})
}
