// Package mutant holds the switches that a mutated copy of the node calls. The source tree never imports it.
//
// Each function takes a mutant's name and behaves like the original code unless that mutant is on. GO_FAILPOINTS
// switches one on like a defect, so that scenarios and recordings need no other mechanism.
package mutant

import (
	"cmp"
	"os"
	"strings"
	"sync"
	"time"
)

const (
	// Prefix turns a mutant's name into a defect's.
	Prefix = "mutant/"
	// Watch is a name that switches no mutant on. Instead the program prints a line for each mutant whose site it
	// reaches, and another when the mutant would first have changed a value.
	Watch = "watch"
	// Reached and Changed begin the lines that Watch prints. The mutant's name follows.
	Reached, Changed = "mutant reached ", "mutant changed "
)

var on = enabled(os.Getenv("GO_FAILPOINTS"))

func enabled(failpoints string) string {
	_, name, _ := strings.Cut(failpoints, Prefix)
	name, _, _ = strings.Cut(name, "=")
	return name
}

// printed holds the lines that have been printed.
var printed sync.Map

func printOnce(line string) {
	if _, done := printed.LoadOrStore(line, true); !done {
		_, _ = os.Stderr.WriteString(line + "\n") // there is nowhere to report a failure
	}
}

// choose returns the mutated value if the mutant is on, and the original otherwise.
func choose[T comparable](name string, original, mutated T) T {
	switch on {
	case name:
		return mutated
	case Watch:
		printOnce(Reached + name)
		if original != mutated {
			printOnce(Changed + name)
		}
	}
	return original
}

// Keep reports whether to execute a statement.
func Keep(name string) bool { return choose(name, true, false) }

// Not negates a value.
func Not(name string, value bool) bool { return choose(name, value, !value) }

// Nil drops an error.
func Nil(name string, err error) error {
	if choose(name, err != nil, false) {
		return err
	}
	return nil
}

// Logic evaluates "a && b()" or "a || b()", or with the mutant on, the other operator. The mutant counts as a change
// whenever it would evaluate b and the original does not.
func Logic(name string, a bool, operator string, b func() bool) bool {
	decided := a == (operator == "||")
	switch {
	case on == name && decided:
		return b()
	case on == name:
		return a
	case decided:
		return choose(name, a, !a)
	}
	return choose(name, b(), a)
}

// Compare evaluates <, <=, > or >=, with the opposite result for equal operands.
func Compare[T cmp.Ordered](name string, a T, operator string, b T) bool {
	strictly := operator[0] == '<' && a < b || operator[0] == '>' && a > b
	inclusive := len(operator) == 2
	return choose(name, strictly || a == b && inclusive, strictly || a == b && !inclusive)
}

type number interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr |
		~float32 | ~float64
}

// Calculate evaluates +, -, * or /, or else the inverse operation.
func Calculate[T number](name string, a T, operator string, b T) T {
	switch {
	case operator == "+":
		return choose(name, a+b, a-b)
	case operator == "-":
		return choose(name, a-b, a+b)
	case operator == "/" && on != name:
		return choose(name, a/b, a*b)
	case operator == "/":
		return a * b
	case b == 0 && on != name:
		return choose(name, a*b, 1) // the mutant would divide by zero
	}
	return choose(name, a*b, a/b)
}

// Next adds one to a number.
func Next[T number](name string, value T) T { return choose(name, value, value+1) }

// Duration lets a file name the type without importing package time.
type Duration = time.Duration

// Double doubles a number.
func Double[T number](name string, value T) T { return choose(name, value, value+value) }
