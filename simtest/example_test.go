package simtest_test

import (
	"bufio"
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/scenarios"
	"muster/simtest"
)

// ask sends a line to the journal on n1, which appends it unless it is empty, and answers with all lines so far.
func ask(c *simtest.Client, line string) ([]string, error) {
	conn, err := c.Dial("tcp", "n1:7")
	if err != nil {
		return nil, simtest.Rejected(err) // nothing was sent
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprintln(conn, line)
	answer, err := bufio.NewReader(conn).ReadString('\n')
	return strings.Fields(answer), err
}

// Clients append to a log and read it, while faults that the seed chooses hit the server. In your own test, leave out
// runTest.
func Example() {
	runTest(func(t *testing.T) {
		simtest.Run(t, func(w *simtest.World) {
			server := w.Boot("n1", "./testdata/journal")
			history := simtest.NewHistory(w, simtest.Logs)
			w.Clients(2, func(c *simtest.Client) {
				if c.Rand().IntN(2) == 0 {
					history.Add(c, "log", func(value string) error { _, err := ask(c, value); return err })
				} else {
					history.List(c, "log", func() ([]string, error) { return ask(c, "") })
				}
			})
			w.Chaos(10*time.Second, server, simtest.Only("kill", "pause", "partition"))
		})
	})
	// Output: PASS
}

// A server answers again after its disk was full.
func ExampleWorld_Inject() {
	runTest(func(t *testing.T) {
		simtest.Run(t, func(w *simtest.World) {
			server := w.Boot("n1", "./testdata/journal")
			w.Run(time.Second)
			w.Inject(scenarios.FullDisk("n1", 0))
			if _, err := ask(w.Client, "tea"); err == nil {
				w.Error("a write to a full disk was acknowledged")
			}
			w.Inject(scenarios.DiskRepair("n1"))
			server.Restart()
			w.Eventually(time.Second, func() bool { _, err := ask(w.Client, "tea"); return err == nil })
		})
	})
	// Output: PASS
}

// An acknowledged write survives a power cut. The history is judged when the function returns.
func ExampleNewHistory() {
	runTest(func(t *testing.T) {
		simtest.Run(t, func(w *simtest.World) {
			server := w.Boot("n1", "./testdata/journal")
			history := simtest.NewHistory(w, simtest.Sets)
			history.Add(w.Client, "orders", func(value string) error { _, err := ask(w.Client, value); return err })
			server.Crash()
			server.Restart()
			history.List(w.Client, "orders", func() ([]string, error) { return ask(w.Client, "") })
		})
	})
	// Output: PASS
}
