package simtest

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"time"
)

// mutexTimeout is how much real time a stalled world may wait for a mutex.
const mutexTimeout = 5 * time.Second

// watch is a real-time watchdog outside the bubble. It panics if the world stalls on a mutex whose holder waits for
// simulated time. It also reports slow builds. It returns when ended is closed.
func (a *attempt) watch(ended <-chan struct{}) {
	var turns int64
	announced := ""
	for {
		select {
		case <-ended:
			return
		case <-time.After(mutexTimeout):
		}
		if program, _ := a.building.Load().(string); program != "" && program != announced {
			fmt.Fprintf(os.Stderr,
				"simtest: building %s for simulated machines, if it has changed …\n", program)
			announced = program
		}
		if now := a.turns.Load(); now != turns {
			turns = now
			continue
		}
		if waiting := waitingForMutex(); waiting != "" {
			panic("simtest: the world is stalled: a goroutine of " + a.test + " waits for a mutex " +
				"whose holder waits for the world. Do not hold a mutex while waiting for the world.\n\n" + waiting)
		}
	}
}

var mutexInBubble = regexp.MustCompile(`^goroutine \d+ \[sync\.(RW)?Mutex\.[^]]*synctest bubble`)

// waitingForMutex returns the stack of a test goroutine that is blocked on a mutex, or "".
func waitingForMutex() string {
	stacks := make([]byte, 16<<20)
	for stack := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		building := strings.Contains(stack, "simtest.load(") // another test is building the program that this one needs
		if mutexInBubble.MatchString(stack) && !building {
			return stack
		}
	}
	return ""
}
