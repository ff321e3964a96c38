package simtest

import (
	"context"
	"fmt"
	"os"
	"path"
	"regexp"
	"runtime"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
)

// goroutine is a goroutine of the test binary, as a stack dump shows it.
type goroutine struct {
	id, bubble int64  // bubble is 0 outside synctest
	state      string // such as "chan receive (durable)"
	stack      string
}

var (
	goroutineHeader = regexp.MustCompile(`^goroutine (\d+) [^[]*\[([^],]*)(?:[^"]*?, synctest bubble (\d+))?`)
	// stackFrame matches a function and its position.
	stackFrame = regexp.MustCompile(`(?m)^(\S.*)\n\t(.*:\d+)`)
)

func parseGoroutine(dump string) goroutine {
	header, stack, _ := strings.Cut(dump, "\n")
	g := goroutine{stack: stack}
	if found := goroutineHeader.FindStringSubmatch(header); found != nil {
		g.id, _ = strconv.ParseInt(found[1], 10, 64)
		g.state, _, _ = strings.Cut(found[2], " labels:")
		g.bubble, _ = strconv.ParseInt(found[3], 10, 64)
	}
	return g
}

func dumpStacks(all bool) string {
	for size := 16 << 10; ; size *= 4 {
		buffer := make([]byte, size)
		if n := runtime.Stack(buffer, all); n < size {
			return string(buffer[:n])
		}
	}
}

// currentGoroutine returns the calling goroutine.
func currentGoroutine() goroutine { return parseGoroutine(dumpStacks(false)) }

// goroutines returns the bubble's goroutines, the oldest first, without the ones that only run the bubble.
func (b *bubble) goroutines() (found []goroutine) {
	for dump := range strings.SplitSeq(dumpStacks(true), "\n\n") {
		g := parseGoroutine(dump)
		if g.bubble != 0 && g.bubble == b.id.Load() && !g.calls("synctest.Test(") && !g.calls("(*bubble).run(") {
			found = append(found, g)
		}
	}
	slices.SortFunc(found, func(a, b goroutine) int { return int(a.id - b.id) })
	return found
}

func (g goroutine) calls(function string) bool { return strings.Contains(g.stack, function) }

// isDurable reports whether the goroutine is blocked in a way that lets simulated time pass.
func (g goroutine) isDurable() bool { return strings.HasSuffix(g.state, "(durable)") }

func (g goroutine) isSubtest() bool { return g.calls("created by testing.(*T).Run ") }

func (g goroutine) isSleeping() bool { return strings.HasPrefix(g.state, "sleep") }

// isActive reports whether the goroutine computes or is in a system call.
func (g goroutine) isActive() bool {
	return slices.ContainsFunc([]string{"run", "syscall", "preempted", "copystack", "GC "}, func(state string) bool {
		return strings.HasPrefix(g.state, state)
	})
}

// name identifies the goroutine by its innermost position in a test file, or else by the function that started it.
func (g goroutine) name() string {
	name := fmt.Sprintf("goroutine %d", g.id)
	for _, frame := range stackFrame.FindAllStringSubmatch(g.stack, -1) {
		creator, created := strings.CutPrefix(frame[1], "created by ")
		switch inTest := strings.Contains(frame[2], "_test.go:"); {
		case inTest && created:
			return name + ", started at " + path.Base(frame[2]) + ","
		case inTest:
			return name + " at " + path.Base(frame[2])
		case created:
			return name + " of " + strings.Fields(creator)[0]
		}
	}
	return name
}

func (g goroutine) String() string {
	return fmt.Sprintf("goroutine %d [%s]:\n%s", g.id, g.state, g.stack)
}

// labelGoroutines makes the stack traces of the calling goroutine, and of those that it starts, name a test. Nothing
// can recover a panic in a goroutine of the user's, but its trace then shows the seed.
func labelGoroutines(test string) {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("test", test)))
}

func showLabels() {
	// Of two settings, the later one counts, so the user's own stays in force.
	_ = os.Setenv("GODEBUG", strings.TrimSuffix("tracebacklabels=1,"+os.Getenv("GODEBUG"), ","))
}
