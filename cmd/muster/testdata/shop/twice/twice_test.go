// Package twice has a test that fails in two ways.
package twice

import (
	"sync/atomic"
	"testing"
	"time"
)

func isLate() bool {
	var done atomic.Bool
	go func() { done.Store(true) }()
	time.Sleep(10 * time.Microsecond)
	return !done.Load()
}

func TestTwice(t *testing.T) {
	t.Run("first", func(t *testing.T) {
		if isLate() {
			t.Error("the first is late")
		}
	})
	t.Run("second", func(t *testing.T) {
		if isLate() {
			t.Error("the second is late")
		}
	})
	t.Run("sound", func(*testing.T) {})
}
