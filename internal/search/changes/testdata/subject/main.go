// Subject is the new build of the tests, which edit it to make a base.
package main

import "os"

const (
	unit    = 10
	timeout = 3 * unit
	defect  = "main/slow"
)

type server struct {
	name    string
	retries int
}

func main() {
	s := &server{name: os.Args[0]}
	s.serve(len(os.Args))
	if os.Getenv("DEFECT") == defect {
		println("slow")
	}
}

//go:noinline
func (s *server) serve(n int) {
	println(s.name, same(n))
	if n > 5 {
		println("waiting", timeout)
		println("retrying", s.retries)
	}
	println("served")
}

func same(n int) int { return n }
