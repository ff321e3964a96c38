package records

import "slices"

// chunkSize is the number of values that a List allocates at once.
const chunkSize = 1024

// List collects many values. A single slice would be copied five times while it grows. The zero value is empty.
type List[T any] struct {
	full [][]T
	last []T
}

// Add appends a value.
func (l *List[T]) Add(value T) {
	if len(l.last) == chunkSize {
		l.full, l.last = append(l.full, l.last), make([]T, 0, chunkSize)
	}
	l.last = append(l.last, value)
}

// Clone returns a list with the same values that grows independently.
func (l *List[T]) Clone() List[T] { return List[T]{slices.Clip(l.full), slices.Clip(l.last)} }

// All returns a copy of the values.
func (l *List[T]) All() []T { return slices.Concat(append(slices.Clip(l.full), l.last)...) }
