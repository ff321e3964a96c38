package main

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
)

// orders prints how many orders it has seen among equal maps of each kind.
func orders([]string) error {
	filled := func(m map[int]bool, size int) []int {
		for i := range size {
			m[i] = true
		}
		return slices.Collect(maps.Keys(m))
	}
	var numbers [12]int
	for _, walk := range []func() []int{
		func() []int { return filled(map[int]bool{}, 5) },
		func() []int { return filled(map[int]bool{}, 12) },
		func() []int { return filled(make(map[int]bool, 12), 12) },
		func() []int {
			m := map[*int]int{}
			for i := range numbers {
				m[&numbers[i]] = i
			}
			return slices.Collect(maps.Values(m))
		},
		func() (keys []int) {
			var m sync.Map
			for i := range 12 {
				m.Store(i, true)
			}
			for key := range m.Range {
				keys = append(keys, key.(int))
			}
			return keys
		},
	} {
		seen := map[string]bool{}
		for range 200 {
			seen[fmt.Sprint(walk())] = true
		}
		fmt.Print(len(seen), " ")
	}
	fmt.Println()
	return nil
}

// walks checks the language's rules for changing a map during a range, with keys that hold pointers.
func walks([]string) error {
	type large struct {
		p       *int
		padding [20]int
	}
	type mixed struct {
		p *int
		f float64
	}
	for range 40 {
		for _, err := range []error{
			walk(func() *int { return new(int) }),
			walk(func() chan int { return make(chan int) }),
			walk(func() large { return large{p: new(int)} }),
			walk(func() any { return []any{new(int), rand.Int(), [2]*int{new(int)}}[rand.IntN(3)] }),
		} {
			if err != nil {
				return err
			}
		}
	}
	unequal, sum := map[mixed]int{}, 0
	for i := range 100 {
		unequal[mixed{new(int), math.NaN()}] = i
	}
	for _, i := range unequal {
		sum += i
	}
	fmt.Println("sum", sum)
	return nil
}

func walk[K comparable](newKey func() K) error {
	// The values are too large to be stored in the map's slots.
	m, keys := map[K][20]int{}, []K{}
	add := func() {
		keys = append(keys, newKey())
		m[keys[len(keys)-1]] = [20]int{}
	}
	for range 1 + rand.IntN(1<<rand.IntN(12)) {
		add()
	}
	if rand.IntN(2) == 0 {
		m = maps.Clone(m)
	}
	due, seen := maps.Clone(m), map[K]bool{}
	for key, value := range m {
		if now, present := m[key]; !present || now != value || seen[key] {
			return fmt.Errorf("%T: an entry is deleted, out of date or repeated", key)
		}
		seen[key] = true
		delete(due, key)
		switch other := keys[rand.IntN(len(keys))]; rand.IntN(8) {
		case 0:
			delete(m, other)
			delete(due, other)
		case 1:
			if _, present := m[other]; present {
				m[other] = [20]int{rand.Int()}
			}
		case 2:
			add()
			add()
		}
		if rand.IntN(500) == 0 {
			runtime.GC()
		}
	}
	if len(due) > 0 {
		return fmt.Errorf("%d entries were left out", len(due))
	}
	return nil
}
