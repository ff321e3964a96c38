// Package native needs cgo.
package native

// static int two() { return 2; }
import "C"

func two() int { return int(C.two()) }
