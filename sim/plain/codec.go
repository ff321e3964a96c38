package plain

import (
	"fmt"
	"net/netip"
	"reflect"
	"unsafe"
)

// Codec encodes and decodes plain data. The zero value has no external types.
type Codec struct {
	outside map[reflect.Type]external
}

// external converts values of one type to and from names.
type external struct {
	name func(reflect.Value) (string, error)
	find func(string) (reflect.Value, error)
}

// External makes a codec store values of type T by name. The functions are not called for a zero T.
func External[T comparable](c *Codec, name func(T) (string, error), find func(string) (T, error)) {
	if c.outside == nil {
		c.outside = map[reflect.Type]external{}
	}
	c.outside[reflect.TypeFor[T]()] = external{
		name: func(v reflect.Value) (string, error) { return name(v.Interface().(T)) },
		find: func(text string) (reflect.Value, error) {
			found, err := find(text)
			return reflect.ValueOf(&found).Elem(), err
		},
	}
}

// maxDepth limits nesting, so that crafted input cannot exhaust the stack.
const maxDepth = 10_000

var addressType = reflect.TypeFor[netip.Addr]()

// reference identifies a pointer. The type matters, because a struct and its first field share an address.
type reference struct {
	at unsafe.Pointer
	of reflect.Type
}

// open returns a field that can be read and set even if it is not exported. Its structure must be addressable.
func open(v reflect.Value) reflect.Value {
	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
}

// addressable returns a copy that can be opened.
func addressable(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}

// errorAt is an error with a path into the data.
type errorAt struct {
	path string
	err  error
}

func (e *errorAt) Error() string { return fmt.Sprintf("%s: %v", e.path, e.err) }

func (e *errorAt) Unwrap() error { return e.err }

// within prepends a step to an error's path.
func within(step string, err error) error {
	if at, ok := err.(*errorAt); ok {
		return &errorAt{step + at.path, at.err}
	}
	return &errorAt{step, err}
}
