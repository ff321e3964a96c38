package model

import "fmt"

// FieldError is an invalid field of a Load.
type FieldError struct {
	// Field is the path within the load, in the keys of scenario files without the suffix _ns: "timeout",
	// "scripted[0].actions[2].at".
	Field string
	// Message says what is wrong, and what would be right.
	Message string
}

// Error returns the message.
func (e *FieldError) Error() string { return e.Message }

// fieldErrors collects the invalid fields of a load.
type fieldErrors []error

func (f *fieldErrors) add(field, format string, arguments ...any) {
	*f = append(*f, &FieldError{field, fmt.Sprintf(format, arguments...)})
}
