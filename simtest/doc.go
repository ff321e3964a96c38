// Package simtest runs the programs of a Go project on simulated machines, in the project's own tests:
//
//	func TestNoAckIsLost(t *testing.T) {
//		simtest.Run(t, func(w *simtest.World) {
//			n1 := w.Boot("n1", "./cmd/server", "-listen", ":80")
//			_, err := w.HTTP().Post("http://n1/orders", "text/plain", strings.NewReader("tea"))
//			require.NoError(w, err)
//			n1.Crash()
//			w.Run(10 * time.Second)
//			n1.Restart()
//			…
//		})
//	}
//
// The programs are ordinary ones, which know of no simulation: package sim says what they run on. They are built for it
// when they are booted, and again only if something changed. What they print stands in the test's log, with the
// simulated time.
//
// # Time
//
// A test and its world share one time, which is simulated (see testing/synctest): it passes only while all goroutines
// of the test wait, be it in World.Run, for an answer, or in time.Sleep. So time.Now, deadlines and time-outs in the
// test mean what they mean to the programs, and an hour may take a moment.
//
// # One seed, one run
//
// Whatever is left to chance depends on the seed: when packets arrive, how goroutines of the programs take turns, what
// they draw. A test with one goroutine, and the HTTP clients that it uses, does the same with the same seed each time,
// to the last bit (sim.World.TraceHash). Goroutines of the test reach into the world one at a time, in an order that
// depends on what they do, not on who comes first. Two things are left to the test: goroutines that Dial the same
// address at the same moment are told apart only if each has a client of its own (World.From); and what goroutines do
// to each other, other than through the world, no seed decides.
//
// A goroutine that waits for a sync.Mutex does not count as waiting. So nobody may hold one that others want while an
// answer is awaited: the world would stand still.
package simtest
