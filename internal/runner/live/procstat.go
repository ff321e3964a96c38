package live

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
)

// procStat is the state of a process as the kernel reports it.
type procStat struct {
	// stopped is set after SIGSTOP.
	stopped bool
	// used is the CPU time since the process started.
	used time.Duration
}

// procStat reads the state of the process. It fails if there is no /proc or the program is not running.
func (p *process) procStat() (procStat, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !p.runningLocked() {
		return procStat{}, fmt.Errorf("%s is not running", p.name)
	}
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.command.Process.Pid))
	if err != nil {
		return procStat{}, err
	}
	return parseProcStat(string(text))
}

// Fields of /proc/PID/stat (proc_pid_stat(5)). They are counted from the state, since the name before it may contain
// spaces.
const (
	statState  = 0
	statUser   = 11
	statSystem = 12
	// statTick is the unit of the times (USER_HZ), whatever the kernel's tick is.
	statTick = 10 * time.Millisecond
)

func parseProcStat(text string) (procStat, error) {
	fields := strings.Fields(text[strings.LastIndexByte(text, ')')+1:])
	used, err := sumTicks(fields, statUser, statSystem)
	if err != nil {
		return procStat{}, fmt.Errorf("/proc/PID/stat %q: %w", text, err)
	}
	return procStat{stopped: fields[statState] == "T", used: used}, nil
}

// sumTicks adds the processor times in some columns of a line from /proc. prometheus/procfs could read these files, but
// every user would have to compile it before the first simulation.
func sumTicks(fields []string, columns ...int) (sum time.Duration, _ error) {
	for _, column := range columns {
		if column >= len(fields) {
			return 0, fmt.Errorf("must have at least %d fields, got %d", column+1, len(fields))
		}
		ticks, err := strconv.ParseInt(fields[column], 10, 64)
		if err != nil {
			return 0, err
		}
		sum += time.Duration(ticks) * statTick
	}
	return sum, nil
}

// hold is the baseline of a program's counters when it is paused or throttled.
type hold struct {
	at    time.Duration
	used  time.Duration
	stops int64
}

// note returns the baselines of the programs that a fault pauses or throttles.
func (s *Stage) note(injection execution.Injection) map[string]hold {
	if !injection.Kind.Has(run.Pauses | run.SlowsCPU) {
		return nil
	}
	holds := map[string]hold{}
	for _, name := range injection.Machines {
		p := s.processes[name]
		if now, err := p.procStat(); err == nil {
			holds[name] = hold{s.Now(), now.used, p.stops.Load()}
		}
	}
	return holds
}

// holdEvidence reports whether paused or throttled programs were really stopped, and how much CPU time they got.
func (s *Stage) holdEvidence(now *injected) execution.Evidence {
	var evidence execution.Evidence
	var said []string
	for _, name := range now.injection.Machines {
		before, noted := now.holds[name]
		stat, err := s.processes[name].procStat()
		if err != nil || !noted {
			evidence.HadEffect = evidence.HadEffect || noted
			said = append(said, name+" did not run for all of that time")
			continue
		}
		if stat.used < before.used {
			before.used = 0 // it was started again since
		}
		got := fmt.Sprintf("%v of CPU time in %v",
			stat.used-before.used, (s.Now() - before.at).Round(time.Millisecond))
		if now.injection.Kind.Has(run.SlowsCPU) {
			stops := s.processes[name].stops.Load() - before.stops
			evidence.HadEffect = evidence.HadEffect || stops > 0
			said = append(said, fmt.Sprintf("%s was stopped %d times and got %s", name, stops, got))
			continue
		}
		evidence.HadEffect = evidence.HadEffect || stat.stopped
		how := "is not paused"
		if stat.stopped {
			how = "is paused"
		}
		said = append(said, fmt.Sprintf("%s %s and got %s", name, how, got))
	}
	evidence.Text = strings.Join(said, "; ")
	return evidence
}
