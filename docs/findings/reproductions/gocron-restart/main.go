// Gocron-restart shows that gocron can ignore a Start that follows a successful StopJobs. It restarts schedulers until
// one says that it is already started, and then checks that this one runs no job. It exits with 1 if so.
//
// Suggested fix: exchange lines 334 and 335 of scheduler.go. With that, all of 2,860,292 restarts worked. gocron's own
// tests were not run on this change.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/go-co-op/gocron/v2"
)

// warnings is a logger that only notes whether there was a warning.
type warnings struct {
	gocron.Logger
	seen atomic.Bool
}

func (w *warnings) Warn(string, ...any) { w.seen.Store(true) }

func main() {
	limit := flag.Duration("for", 2*time.Minute, "give up after this time")
	flag.Parse()
	// With more threads than processors, the system interrupts them at any instruction.
	threads := 4 * runtime.NumCPU()
	runtime.GOMAXPROCS(threads)
	var restarts atomic.Int64
	for range threads {
		go func() {
			for !restartIsIgnored(&restarts) {
			}
			fmt.Printf("restart %d: Start was ignored, and a job that is due every 10 ms did not run for 1 s\n",
				restarts.Load())
			os.Exit(1)
		}()
	}
	time.Sleep(*limit)
	fmt.Printf("all %d restarts worked\n", restarts.Load())
}

// restartIsIgnored restarts a new scheduler up to 1,000 times, and reports whether it then stayed stopped.
func restartIsIgnored(restarts *atomic.Int64) bool {
	logger := &warnings{Logger: gocron.NewLogger(gocron.LogLevelError)}
	scheduler, err := gocron.NewScheduler(gocron.WithLogger(logger))
	check(err)
	defer scheduler.Shutdown()
	scheduler.Start()
	for i := 0; i < 1000 && !logger.seen.Load(); i++ {
		check(scheduler.StopJobs())
		scheduler.Start()
		restarts.Add(1)
	}
	if !logger.seen.Load() {
		return false
	}
	var ran atomic.Bool
	_, err = scheduler.NewJob(gocron.DurationJob(10*time.Millisecond), gocron.NewTask(func() { ran.Store(true) }))
	check(err)
	time.Sleep(time.Second)
	return !ran.Load()
}

func check(err error) {
	if err != nil {
		log.Print(err)
		os.Exit(2)
	}
}
