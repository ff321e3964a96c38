// Package project has tests that fail, each in a way of its own; simtest's own tests run them.
package project

import (
	"os"
	"strings"
	"testing"
	"time"

	"muster/simtest"
)

func TestSeedTwoFails(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Run(time.Second)
		if w.Seed() == 2 && os.Getenv("FIXED") == "" {
			w.Fatal("two is bad luck")
		}
	})
}

func TestDoesNotCompile(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) { w.Boot("n1", "./broken") })
}

func TestProgramPanics(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Boot("n1", "./panics", "1s")
		w.Run(10 * time.Second)
	})
}

func TestPanics(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) { panic("a mistake in the test") })
}

func TestWaitsForEver(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Boot("n1", "./panics", "24h")
		l, err := w.Listen("tcp", ":80")
		if err != nil {
			w.Fatal(err)
		}
		_, err = l.Accept()
		w.Log(err)
	})
}

func TestProgramWaits(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Boot("n1", "./panics", "1h")
		w.Run(time.Minute)
	})
}

func TestRestartsAfterAPanic(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		n1 := w.Boot("n1", "./panics", "1s")
		w.Run(10 * time.Second)
		n1.Crash()
		n1.Restart("1h")
	})
}

func TestWaitsInAnIdleWorld(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		l, err := w.Listen("tcp", ":80")
		if err == nil {
			_, err = l.Accept()
		}
		w.Log(err)
	})
}

func TestOddName(t *testing.T) {
	t.Run("it's (1+1)", func(t *testing.T) {
		simtest.Run(t, func(w *simtest.World) { w.Fatal("found again") })
	})
}

func TestCatalog(t *testing.T) {
	simtest.Catalog(t, "./node", "calm", "members-change")
}

func TestSuite(t *testing.T) {
	simtest.Catalog(t, os.Getenv("PROGRAM"), strings.Fields(os.Getenv("SCENARIOS"))...)
}

func TestThreeSeeds(t *testing.T) {
	simtest.Seeds(t, 3)
	t.Run("run", func(t *testing.T) { simtest.Run(t, func(*simtest.World) {}) })
	t.Run("catalog", func(t *testing.T) { simtest.Catalog(t, "", "calm") })
}

func TestBoots(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) { w.Boot("n1", os.Getenv("PROGRAM")).Exit() })
}

func TestAsserts(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Boot("n1", os.Getenv("PROGRAM"))
		w.Run(time.Duration(w.Seed()) * 1500 * time.Millisecond)
	})
}

func TestCatalogAsserts(t *testing.T) { simtest.Catalog(t, os.Getenv("PROGRAM"), "calm") }

func TestDeposits(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Boot("bank", "./bank")
		w.Preempt()
		w.Run(time.Minute)
	})
}
