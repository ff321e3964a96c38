//go:build linux

// Generated draws a program from a seed and runs it, on a real machine or a simulated one (sim/generated_test.go).
//
// A program has up to three parts, which run at the same time. Each checks what Go and Linux guarantee, and exits with
// code 1 if that does not hold. It also records the results that are determined. They are printed at the end, and must
// be the same on every machine, however busy. So neither a result nor a draw may depend on the schedule.
package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
)

var (
	seed = flag.Uint64("seed", 1, "the seed of the program")
	idle = flag.Bool("idle", false, "nothing slows this machine down, so whatever happens late is an error")
)

type kind struct {
	name string
	run  func(*part)
}

var kinds = []kind{
	{"timers", timers},
	{"contexts", contexts},
	{"channels", channels},
	{"deadlines", deadlines},
	{"streams", streams},
	{"files", files},
	{"local", localSockets},
	{"tcp", tcpSockets},
	{"listeners", listeners},
	{"udp", udpSockets},
}

func main() {
	flag.Parse()
	root := &part{Rand: rand.New(rand.NewPCG(*seed, 0))}
	for range pick(root, 1, 1, 2, 3) {
		k := pick(root, kinds...)
		root.spawn(k.name, k.run)
	}
	root.wait()
	os.Stdout.Write(root.results)
}

// part is a goroutine of the program, with its own random numbers and results.
type part struct {
	*rand.Rand
	name     string
	results  []byte
	children []*part
	running  sync.WaitGroup
}

// spawn runs f in a new goroutine.
func (p *part) spawn(name string, f func(*part)) {
	child := &part{Rand: rand.New(rand.NewPCG(p.Uint64(), 0)), name: p.name + "/" + name}
	p.children = append(p.children, child)
	p.running.Go(func() { f(child) })
}

// wait waits for the spawned goroutines, and takes over their results.
func (p *part) wait() {
	p.running.Wait()
	for _, child := range p.children {
		p.results = append(p.results, child.results...)
	}
	p.children = nil
}

// record adds a determined result.
func (p *part) record(values ...any) {
	p.results = fmt.Appendln(append(p.results, p.name+": "...), values...)
}

// check ends the program unless a guarantee holds.
func (p *part) check(holds bool, format string, values ...any) {
	if !holds {
		fmt.Fprintf(os.Stderr, "%s%s: %s\n", p.results, p.name, fmt.Sprintf(format, values...))
		os.Exit(1)
	}
}

// must ends the program if a call has failed that has no reason to.
func (p *part) must(err error) { p.check(err == nil, "unexpected error: %v", err) }

func (p *part) oneIn(n int) bool { return p.IntN(n) == 0 }

func pick[T any](p *part, choices ...T) T { return choices[p.IntN(len(choices))] }

// folder returns a new folder, which the caller must remove.
func (p *part) folder() string {
	name, err := os.MkdirTemp("", "generated")
	p.must(err)
	return filepath.Clean(name)
}

// text returns up to limit random letters.
func (p *part) text(limit int) []byte {
	text := make([]byte, p.IntN(limit+1))
	for i := range text {
		text[i] = 'a' + byte(p.IntN(26))
	}
	return text
}
