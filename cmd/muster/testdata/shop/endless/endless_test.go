package endless

import (
	"crypto/sha256"
	"testing"
	"time"
)

func TestBroken(t *testing.T) { t.Fatal("broken") }

// TestComputes takes days of real time, and stays within its simulated timeout.
func TestComputes(t *testing.T) {
	data := make([]byte, 1<<20)
	for range 100_000_000 {
		sha256.Sum256(data)
		time.Sleep(time.Nanosecond)
	}
}
