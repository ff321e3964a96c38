package smoke

import (
	"bytes"
	"fmt"
	"os"
	"time"
)

// Store is a storage engine that holds records numbered from 1. Its methods end the program at an error.
type Store interface {
	// Put stores the record that follows the last one.
	Put(n int, value []byte)
	// Get returns a record, or nil if there is none.
	Get(n int) []byte
}

// Key returns the key of a record. Keys sort like their numbers.
func Key(n int) []byte { return fmt.Appendf(nil, "key%06d", n) }

// Value returns the value of a record. Some values are smaller than a page of 4 KiB, and some are larger.
func Value(n int) []byte { return Bytes(n, 1+n*997%6000) }

// Fill stores the records from first to last.
func Fill(s Store, first, last int) {
	for n := first; n <= last; n++ {
		s.Put(n, Value(n))
	}
}

// Count returns how many records precede the first missing one. It ends the program if one has a wrong value.
func Count(s Store) int {
	for n := 1; ; n++ {
		value := s.Get(n)
		if value == nil {
			return n - 1
		}
		if !bytes.Equal(value, Value(n)) {
			exitOn(fmt.Errorf("record %d must have %s, got %s", n, Digest(Value(n)), Digest(value)))
		}
	}
}

// RunStorage is like Run, unless the program's argument is "synced" or "unsynced". It then opens a store in the current
// folder, prints "found N", and adds records until the power is cut. It prints "stored N" after each.
func RunStorage[S Store](open func(sync bool) S, test func()) {
	if len(os.Args) == 1 {
		Run(test)
		return
	}
	store := open(os.Args[1] == "synced")
	n := Count(store)
	fmt.Println("found", n)
	for {
		n++
		store.Put(n, Value(n))
		fmt.Println("stored", n)
		time.Sleep(time.Millisecond)
	}
}
