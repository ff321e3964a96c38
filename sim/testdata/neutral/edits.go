package main

import (
	"fmt"
	"log"
	"log/slog"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"
)

var (
	editRandom *rand.Rand
	chosen     []func()

	sink  any
	sum   int
	extra sync.Mutex
)

var edits = map[string]func(){
	"allocation": func() { sink = make([]byte, editRandom.IntN(100_000)) },
	"finalizer":  func() { runtime.SetFinalizer(&make([]int, 2000)[0], func(*int) { sum++ }) },
	"stack":      func() { sum += deep(editRandom.IntN(200)) },
	"map": func() {
		m := map[string]int{}
		for i := range editRandom.IntN(20) {
			m[strconv.Itoa(i)] = i
		}
		for _, n := range m {
			sum += n
		}
	},
	"pointers": func() {
		m := map[*item]int{}
		for i, known := range items {
			m[known] = i
		}
		sink = m
	},
	"assertion": func() {
		sink = []any{1, "a", 2.5, time.Second}[editRandom.IntN(4)]
		if _, ok := sink.(fmt.Stringer); ok {
			sum++
		}
	},
	"log": func() {
		fmt.Fprintln(os.Stderr, map[string]int{"a": 1, "b": 2, "c": 3, "d": 4, "e": 5})
		log.Print("log")
		slog.Info("slog")
	},
	"defer":      func() {}, // see saw
	"extraction": func() {}, // see start
	"mutex": func() {
		extra.Lock()
		defer extra.Unlock()
		sum++
	},
	"goroutine": func() { go func() { sum++ }() },
	"timer":     func() { time.AfterFunc(time.Duration(1+editRandom.IntN(2))*time.Millisecond, func() { sum++ }) },
}

func parseEdits(arguments []string) {
	editRandom = rand.New(rand.NewPCG(must(strconv.ParseUint(arguments[0], 10, 64)), 0))
	for _, kind := range arguments[1:] {
		chosen = append(chosen, edits[kind])
	}
}

// edit sometimes does one of the chosen things.
func edit() {
	if len(chosen) > 0 && editRandom.IntN(2) == 0 {
		chosen[editRandom.IntN(len(chosen))]()
	}
}

// start is a go statement that an edit may have moved to another function.
func start(work func()) {
	if slices.Contains(os.Args, "extraction") {
		extracted(work)
	} else {
		go func() { work() }()
	}
}

func extracted(work func()) { go func() { work() }() }

func deep(levels int) int {
	var frame [64]int
	if levels == 0 {
		return 0
	}
	frame[levels%64] = deep(levels - 1)
	return frame[sum&63]
}
