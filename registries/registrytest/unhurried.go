package registrytest

import (
	"fmt"
	"testing"
	"time"
)

// slowest is the factor by which the last attempt of Unhurried stretches its times.
const slowest = 4

// Unhurried runs a check of real processes in real time. On a busy computer leases run out and leaders change for no
// fault of the code. So a check that fails by package require is run again, and is to multiply its times by 2, then
// by 4. One attempt must pass as a whole. Assert on the outer t what no delay excuses.
func Unhurried(t *testing.T, check func(t testing.TB, slower time.Duration)) {
	for slower := time.Duration(1); slower < slowest; slower *= 2 {
		if passes(t, func(t testing.TB) { check(t, slower) }) {
			return
		}
		time.Sleep(patience) // an election may be under way
	}
	check(t, slowest)
}

// attempt is a test whose failure is only logged.
type attempt struct {
	testing.TB
	failed bool
}

func (a *attempt) Errorf(format string, arguments ...any) {
	a.failed = true
	a.Log("to be tried again with more time:", fmt.Sprintf(format, arguments...))
}

func (a *attempt) FailNow() { panic(a) }

// passes reports whether a check passes, and leaves t as it is.
func passes(t testing.TB, check func(testing.TB)) bool {
	a := &attempt{TB: t}
	defer func() {
		if cause := recover(); cause != nil && cause != a {
			panic(cause)
		}
	}()
	check(a)
	return !a.failed
}
