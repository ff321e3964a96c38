package sim

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Goroutine is a goroutine of a running program.
type Goroutine struct {
	// Number and State are those of a stack trace. A State is "IO wait" or "chan receive", for example.
	Number int64
	State  string
	// Stack holds its frames, the innermost first, without the runtime's frames.
	Stack []Frame
}

// Goroutines returns the goroutines of the machine's program, except the runtime's own. It aborts the program in a fork
// and reads its traceback, so the world is unchanged.
func (m *Machine) Goroutines() ([]Goroutine, error) {
	lines, err := m.traceback()
	if err != nil {
		return nil, m.fail("list the goroutines of", err)
	}
	return parseTraceback(lines), nil
}

func (m *Machine) traceback() (lines []string, err error) {
	if err := m.alive(); err != nil || m.wakeCount == 0 {
		return nil, err
	}
	fork, err := m.world.fork()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, fork.Close()) }()
	fork.SetOutput(func(l Line) {
		if l.Machine == m.name && l.Stream == 2 {
			lines = append(lines, l.Text)
		}
	})
	copied := fork.Machine(m.name)
	copied.process.Abort()
	copied.status, copied.told = Running, true // also if it is paused
	copied.schedule()
	fork.settle()
	for end := fork.Now() + inspectionLasts; copied.process != nil && err == nil; {
		if fork.Now() >= end {
			return nil, fmt.Errorf("the program was still computing after %v", inspectionLasts)
		}
		err = fork.Run(time.Millisecond)
	}
	return lines, err
}

// In a traceback, a header precedes each goroutine, and a location follows each call.
var (
	goroutineHeader = regexp.MustCompile(`^goroutine (\d+) [^[]*\[([^],]*)`)
	frameLocation   = regexp.MustCompile(`^\t(.*?):(\d+)(?: |$)`)
)

func parseTraceback(lines []string) (all []Goroutine) {
	for i, line := range lines {
		if found := goroutineHeader.FindStringSubmatch(line); found != nil {
			number, _ := strconv.ParseInt(found[1], 10, 64) // it consists of digits
			all = append(all, Goroutine{Number: number, State: found[2]})
		}
		found := frameLocation.FindStringSubmatch(line)
		if found == nil || len(all) == 0 {
			continue
		}
		call := lines[i-1]
		frame := Frame{Function: call[:max(0, strings.LastIndex(call, "("))], File: found[1]}
		frame.Line, _ = strconv.Atoi(found[2])
		if !strings.HasPrefix(call, "created by ") && !inRuntime(frame) {
			g := &all[len(all)-1]
			g.Stack = append(g.Stack, frame)
		}
	}
	return slices.DeleteFunc(all, func(g Goroutine) bool { return len(g.Stack) == 0 })
}

func inRuntime(f Frame) bool {
	return strings.HasPrefix(f.File, "runtime/") || strings.HasPrefix(f.File, "internal/sync/")
}
