// Package simtest runs the programs of a Go project on simulated machines, in the project's own tests:
//
//	func TestStoreIsLinearizable(t *testing.T) {
//		simtest.Run(t, func(w *simtest.World) {
//			nodes := w.Cluster(3, "../cmd/store", "-id", "{n}", "-peers", "{all}")
//			history := simtest.NewHistory(w, simtest.Registers)
//			w.Clients(4, func(c *simtest.Client) {
//				key, node := c.Pick("a", "b"), c.Pick(nodes.Names()...)
//				if c.Rand().IntN(2) == 0 {
//					history.Write(c, key, func(value string) error { return put(c.HTTP(), node, key, value) })
//				} else {
//					history.Read(c, key, func() (string, error) { return get(c.HTTP(), node, key) })
//				}
//			})
//			w.Chaos(30*time.Second, nodes)
//		})
//	}
//
// [World.Chaos] injects faults that the seed chooses, and the [History] is judged in the end. [Run] shrinks a failure
// to a few faults and operations, prints them and saves them. A test can also script each step, with [World.Boot],
// [World.Inject] and the methods of [Machine].
//
// The programs need no changes; see package sim for what they run on. They are built when first booted, and cached.
// Their output appears in the test's log with the simulated time.
//
// [Catalog] is the conformance suite: it runs muster's scenarios against a registry, as subtests.
//
// Start reading at run.go and world.go. chaos.go draws the faults, history.go records and judges the calls, and
// catalog.go has the suite.
//
// # Time
//
// The test and its world share simulated time (see testing/synctest). It advances only while all of the test's
// goroutines block: in [World.Run], on a connection, or in time.Sleep. time.Now, deadlines and timeouts in the test
// therefore agree with the programs' clocks.
//
// A test fails if it waits on the world for an hour without a deadline. Use World.Run for longer pauses, because an
// idle connection or listener also counts as waiting.
//
// # Disks
//
// Odd seeds run on disks in mode disk.Ext4, even seeds in mode disk.Strict. The flag -muster.disk and [World.SetDisk]
// override that.
//
// # Determinism
//
// The seed determines packet delays and the programs' scheduling and random numbers. A test with one goroutine,
// its HTTP clients and [World.Clients] repeats bit for bit (sim.World.TraceHash). Other goroutines access the world one
// at a time, ordered by what they do. There are two limits:
//   - Goroutines that dial the same address at the same moment need separate clients ([World.From]).
//   - The seed does not control how the test's goroutines interact outside the world.
//
// Waiting for a sync.Mutex does not let time advance. Do not hold a contended mutex while waiting for the world.
//
// # Mistakes that end the test binary
//
// Most mistakes fail only their seed, with a hint. A stuck world then stays in memory until the test binary ends. Go
// cannot recover from the following, so they mostly save no seed:
//   - a panic in a goroutine that a go statement has started; use [World.Go]
//   - os.Exit, log.Fatal, and fatal errors of the runtime, such as concurrent map writes
//   - using a channel, timer, sync.WaitGroup or context of one world in another or outside it, as a global client does
//   - two seeds that look up one name in the real DNS at once, because they share a channel
//   - failing a World after the test that called [Run] has ended
//
// A failure through the outer t saves no seed either. A World is no *testing.T, so helpers must take a testing.TB.
//
// For its hints, the package adds hooks to http.DefaultTransport and net.DefaultResolver, which work as usual outside
// worlds. Inside, the transport reaches only real servers on loopback. The package also adds tracebacklabels=1 to
// GODEBUG, so that stack traces name the seed.
package simtest
