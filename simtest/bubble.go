package simtest

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/sim/clock"
)

// bubble is one execution of a test's function in a synctest bubble, and the testing.TB of that execution. It has its
// own context and cleanups, and passes messages and failures on for as long as the execution lasts.
type bubble struct {
	testing.TB // takes the messages and failures
	outer      *testing.T
	inner      *testing.T // synctest's, which ends with the execution

	ctx          context.Context
	outsideCalls chan func() // to be run outside the bubble

	id             atomic.Int64 // the runtime's number for the bubble
	current        atomic.Int64 // the goroutine of the test's function or of a cleanup
	rounds         atomic.Int64 // the scheduler's rounds
	endedWaits     atomic.Int64 // the waits for the world that have ended
	openWaits      atomic.Int64 // the waits for the world that are in progress
	runningOutside atomic.Int64 // the outside calls in progress

	returned atomic.Bool // the test's function has ended
	cleaned  atomic.Bool // so have its cleanups
	stopped  atomic.Bool // the current goroutine has called FailNow or SkipNow
	skipped  atomic.Bool
	dialed   atomic.Bool // the test has tried to use the real network

	mutex    sync.Mutex
	cleanups []func()
	bodies   []*responseBody // that are open

	reporting sync.RWMutex // held for reading while TB is used
	over      bool         // contain has returned
}

// bubbles holds the running executions by id.
var bubbles sync.Map

var prepareProcess = sync.OnceFunc(func() { showLabels(); prepareResolver() })

// contain runs body in a new bubble whose time begins at clock.Epoch, and then the cleanups that it registered. It
// reports whether body skipped the test. outer is the test that called Run; it fails only if the bubble is used after
// contain has returned.
//
// A panic, a deadlock, a stall or a goroutine that is left behind becomes an error of report, with a hint. contain
// always returns, and never calls report's FailNow, SkipNow, Cleanup or Context, so report may be a mere recorder. It
// must be safe for concurrent use.
func contain(outer *testing.T, report testing.TB, body func(*bubble)) (skipped bool) {
	prepareProcess()
	// A context makes its channel on first use. Closing one that the bubble has made would be a fatal error.
	outer.Context().Done()
	b := &bubble{TB: report, outer: outer, outsideCalls: make(chan func())}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer func() {
			// synctest panics in this goroutine if others remain in the bubble.
			if problem := recover(); problem != nil && b.id.Load() == 0 {
				b.complain(fmt.Sprint("cannot start the world: ", problem))
			} else if problem != nil {
				b.complainOfLeftovers()
			}
			bubbles.Delete(b.id.Load())
		}()
		labelGoroutines(report.Name())
		synctest.Test(outer, func(inner *testing.T) { b.inner = inner; b.run(body) })
	}()
	b.watch(ended)
	b.reporting.Lock()
	defer b.reporting.Unlock()
	b.over = true
	return b.skipped.Load()
}

// run is the bubble's main goroutine. It runs none of the test's code itself, so it outlives whatever that does.
func (b *bubble) run(body func(*bubble)) {
	b.id.Store(currentGoroutine().bubble)
	bubbles.Store(b.id.Load(), b)
	time.Sleep(time.Until(clock.Epoch)) // a bubble begins in 2000, and its time costs nothing
	ctx, cancel := context.WithCancel(context.Background())
	b.ctx = ctx
	b.call(func() { body(b) })
	b.returned.Store(true)
	cancel()
	for cleanup := b.lastCleanup(); cleanup != nil; cleanup = b.lastCleanup() {
		b.call(cleanup)
	}
	b.cleaned.Store(true)
}

// call runs f in a new goroutine until it ends or is blocked for good.
func (b *bubble) call(f func()) {
	done := make(chan struct{})
	b.stopped.Store(false)
	go func() {
		defer close(done)
		b.current.Store(currentGoroutine().id)
		returned := false
		defer func() {
			if problem := recover(); problem != nil {
				b.complainOfPanic(problem)
			} else if !returned && !b.stopped.Load() {
				b.complain(exitHint(currentGoroutine()))
			}
		}()
		f()
		returned = true
	}()
	b.await(done)
}

// Go calls f in a new goroutine. Unlike with a go statement, a panic in f fails only this seed. f must return by the
// end of the test, for example when w.Context() is done.
func (w *World) Go(f func()) {
	go func() {
		defer func() {
			if problem := recover(); problem != nil {
				w.bubble.complainOfPanic(problem)
			}
		}()
		f()
	}()
}

func (b *bubble) complainOfPanic(problem any) {
	stack := string(debug.Stack())
	if _, below, found := strings.Cut(stack, "\npanic("); found {
		stack = strings.SplitN(below, "\n", 3)[2]
	}
	b.complain(fmt.Sprintf("panic: %v%s\n%s", problem, panicHint(fmt.Sprint(problem)), stack))
}

// outside calls f outside the bubble, in real time. The world's time stands still meanwhile, and however long f takes,
// that is no stall. f must not use the bubble's channels, timers or context.
func (b *bubble) outside(f func()) {
	var done sync.Mutex // unlike a channel, it works across the bubble's border
	done.Lock()
	b.runningOutside.Add(1)
	defer b.runningOutside.Add(-1)
	var problem any
	call := func() {
		defer done.Unlock()
		defer func() { problem = recover() }()
		f()
	}
	if !b.use(func() { b.outsideCalls <- call }) {
		b.Fatal(errAfterTest)
	}
	done.Lock()
	defer done.Unlock()
	if problem != nil {
		panic(problem)
	}
}

// enclosing returns the execution that the calling goroutine belongs to, or nil.
func enclosing() *bubble {
	found, _ := bubbles.Load(currentGoroutine().bubble)
	b, _ := found.(*bubble)
	return b
}

// refuseNesting ends the calling test if it is in a bubble already. function is what it has called.
func refuseNesting(t *testing.T, function string) {
	t.Helper()
	if b := enclosing(); b != nil {
		b.Fatalf("%s has called %s inside a world, but worlds cannot be nested", currentGoroutine().name(), function)
	} else if currentGoroutine().bubble != 0 {
		t.Fatalf("%s was called inside synctest.Test, but makes its own bubble: remove synctest.Test", function)
	}
}

// use calls f, which may use b.TB, unless the execution is over. It reports whether it did.
func (b *bubble) use(f func()) bool {
	b.Helper()
	b.reporting.RLock()
	defer b.reporting.RUnlock()
	if !b.over {
		f()
	}
	return !b.over
}

func (b *bubble) isOver() bool {
	b.reporting.RLock()
	defer b.reporting.RUnlock()
	return b.over
}

// complain fails the execution, unless it is over.
func (b *bubble) complain(message string) {
	b.use(func() { b.TB.Error(strings.TrimSpace(message)) })
}

func (b *bubble) Context() context.Context { return b.ctx }

// Chdir and TempDir last for one execution. The seed's test would undo them only after it has shrunk and saved a
// failure, which uses relative paths.
func (b *bubble) Chdir(dir string) { b.inner.Chdir(dir) }
func (b *bubble) TempDir() string  { return b.inner.TempDir() }

func (b *bubble) Cleanup(f func()) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.cleanups = append(b.cleanups, f)
}

// lastCleanup removes and returns the newest cleanup, or nil.
func (b *bubble) lastCleanup() (f func()) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if last := len(b.cleanups) - 1; last >= 0 {
		f, b.cleanups = b.cleanups[last], b.cleanups[:last]
	}
	return f
}

func (b *bubble) Output() io.Writer { return bubbleOutput{b} }

type bubbleOutput struct{ bubble *bubble }

func (o bubbleOutput) Write(p []byte) (n int, err error) {
	o.bubble.reporting.RLock()
	defer o.bubble.reporting.RUnlock()
	if o.bubble.over {
		return len(p), nil
	}
	return o.bubble.TB.Output().Write(p)
}

func (b *bubble) Log(args ...any) {
	b.Helper()
	b.use(func() { b.Helper(); b.TB.Log(args...) })
}

func (b *bubble) Logf(format string, args ...any) { b.Helper(); b.Log(fmt.Sprintf(format, args...)) }

func (b *bubble) Error(args ...any) {
	b.Helper()
	if !b.use(func() { b.Helper(); b.TB.Error(args...) }) && b.isStranger() {
		b.outer.Errorf("%s has used the World of %s after its test: %s", currentGoroutine().name(), b.Name(),
			fmt.Sprintln(args...))
	}
}

func (b *bubble) Errorf(format string, args ...any) {
	b.Helper()
	b.Error(fmt.Sprintf(format, args...))
}

func (b *bubble) Fail() {
	if !b.use(b.TB.Fail) && b.isStranger() {
		b.outer.Fail()
	}
}

func (b *bubble) Fatal(args ...any) { b.Helper(); b.Error(args...); b.FailNow() }

func (b *bubble) Fatalf(format string, args ...any) {
	b.Helper()
	b.Fatal(fmt.Sprintf(format, args...))
}

// FailNow ends the calling goroutine, which may be any of the test's.
func (b *bubble) FailNow() {
	b.Helper()
	if b.isStranger() {
		b.Fail()
		b.outer.FailNow()
	}
	if g := currentGoroutine(); b.returned.Load() && g.id != b.current.Load() {
		b.Logf("%s was still running when the test's function returned: %s", g.name(), stopHint)
	}
	b.Fail()
	b.exit()
}

func (b *bubble) Skip(args ...any) { b.Helper(); b.Log(args...); b.SkipNow() }

func (b *bubble) Skipf(format string, args ...any) { b.Helper(); b.Skip(fmt.Sprintf(format, args...)) }

func (b *bubble) SkipNow() { b.skipped.Store(true); b.exit() }

func (b *bubble) Skipped() bool { return b.skipped.Load() }

func (b *bubble) exit() {
	switch g := currentGoroutine(); {
	case g.id == b.current.Load():
		b.stopped.Store(true)
	case g.isSubtest(): // package testing panics if it exits, unless a test above it has stopped
		b.complain(g.name() + " is a subtest inside a world: " + subtestHint)
		b.stopped.Store(true)
		b.outer.FailNow()
	}
	runtime.Goexit()
}

// isStranger reports whether the calling goroutine is from outside the bubble.
func (b *bubble) isStranger() bool { return currentGoroutine().bubble != b.id.Load() }
