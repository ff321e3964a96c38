package jit

// trapKind is an error by which a module stops itself.
type trapKind uint8

const (
	unreachable trapKind = iota
	outOfBounds
	divideByZero
	integerOverflow
	invalidConversion
	invalidTableAccess
	typeMismatch
	stackOverflow
	trapKinds
)

// Error returns the same text as wazero does, because it becomes part of a trace.
func (k trapKind) Error() string {
	if k == stackOverflow {
		return "stack overflow"
	}
	return "wasm error: " + [...]string{
		unreachable:        "unreachable",
		outOfBounds:        "out of bounds memory access",
		divideByZero:       "integer divide by zero",
		integerOverflow:    "integer overflow",
		invalidConversion:  "invalid conversion to integer",
		invalidTableAccess: "invalid table access",
		typeMismatch:       "indirect call type mismatch",
	}[k]
}

// Failure is an error of the host, such as a lack of memory or a function that cannot be translated. It is not an
// outcome of the module.
type Failure struct{ error }

// Error is a trap, or an error of an imported function.
type Error struct {
	Err error
	// Stack holds the names of the Go functions among the innermost active ones, from the innermost on.
	Stack []string
}

func (e *Error) Error() string { return e.Err.Error() }

func (e *Error) Unwrap() error { return e.Err }
