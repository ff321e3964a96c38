package flaky

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestRace(t *testing.T) {
	var s stock
	var buyers sync.WaitGroup
	s.left.Store(3)
	s.take()
	s.take()
	buyers.Go(s.take)
	buyers.Go(s.take)
	buyers.Wait()
	if left := s.left.Load(); left != 0 {
		t.Errorf("%d left", left)
	}
}

func TestSleeps(t *testing.T) {
	var done atomic.Bool
	go func() { done.Store(true) }()
	time.Sleep(7 * time.Millisecond)
	if !done.Load() {
		t.Error("not done")
	}
}

func TestLosesAWakeUp(t *testing.T) {
	wake := make(chan bool)
	go func() {
		select {
		case wake <- true:
		default:
		}
	}()
	<-wake
}

var sound bool

func TestSound(t *testing.T) {
	done := make(chan bool)
	go func() { done <- true }()
	sound = <-done
}

func TestAfterSound(t *testing.T) {
	if !sound {
		t.Fail()
	}
}

func TestBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var done atomic.Bool
		began := time.Now()
		go func() { done.Store(true) }()
		synctest.Wait()
		waited := done.Load()
		if time.Sleep(time.Hour); !waited || !done.Load() || time.Since(began) != time.Hour {
			t.Fail()
		}
	})
}

func TestRaceInABubble(t *testing.T) { synctest.Test(t, TestRace) }

// TestSlowPath takes longer than a search waits if its goroutine is late, but passes.
func TestSlowPath(t *testing.T) {
	var done atomic.Bool
	go func() { done.Store(true) }()
	if time.Sleep(time.Millisecond); !done.Load() {
		time.Sleep(5 * time.Minute)
	}
}
