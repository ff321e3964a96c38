package simtest

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"time"
)

// patienceWithMutexes is how much real time a goroutine of a test may wait for a mutex while its world stands still.
const patienceWithMutexes = 5 * time.Second

// watch ends the process if a world stands still for good, since a goroutine of its test waits for a mutex: that does
// not count as waiting, so that no time passes, and who holds the mutex gets no answer. It says of a program that takes
// long to build why nothing happens. It returns when the world has ended. It stands outside of the test's bubble, in
// real time.
func (a *attempt) watch(ended <-chan struct{}) {
	var turns int64
	told := ""
	for {
		select {
		case <-ended:
			return
		case <-time.After(patienceWithMutexes):
		}
		if program, _ := a.building.Load().(string); program != "" && program != told {
			fmt.Fprintf(os.Stderr,
				"simtest: building %s for simulated machines, since it is new or has changed …\n", program)
			told = program
		}
		if now := a.turns.Load(); now != turns {
			turns = now
			continue
		}
		if waiting := waitingForMutex(); waiting != "" {
			panic("simtest: the world stands still: a goroutine of " + a.test + " waits for a mutex, " +
				"which another holds while it waits for the world. Hold none while you await an answer.\n\n" + waiting)
		}
	}
}

var mutexInBubble = regexp.MustCompile(`^goroutine \d+ \[sync\.(RW)?Mutex\.[^]]*synctest bubble`)

// waitingForMutex returns the stack of a test's goroutine that waits for a mutex of the test's own; empty if there is
// none.
func waitingForMutex() string {
	stacks := make([]byte, 16<<20)
	for stack := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		building := strings.Contains(stack, "simtest.load(") // another test builds the program that this one wants
		if mutexInBubble.MatchString(stack) && !building {
			return stack
		}
	}
	return ""
}
