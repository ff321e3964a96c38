//go:build wasip1

package fmt

import (
	"reflect"
	"unicode/utf8"
	_ "unsafe" // for go:linkname
)

//go:linkname machineBeginPrint
func machineBeginPrint() bool

//go:linkname machineEndPrint
func machineEndPrint(site, values string)

// MachineExpression is the text of an expression, and a function that passes its values to another.
type MachineExpression struct {
	Text     string
	Evaluate func(receive func(...any))
}

// MachinePrint passes the values of expressions to the simulator. guest.Program.WithPrints inserts its calls.
//
//go:noinline
func MachinePrint(site string, expressions ...MachineExpression) {
	if !machineBeginPrint() {
		return
	}
	var text []byte
	for _, e := range expressions {
		text = append(append(text, "  "+e.Text+"="...), e.values()...)
	}
	machineEndPrint(site, string(text))
}

func (e MachineExpression) values() (text []byte) {
	defer func() {
		if problem := recover(); problem != nil {
			text = Appendf(nil, "<panic: %v>", problem)
		}
	}()
	e.Evaluate(func(values ...any) {
		for i, value := range values {
			if i > 0 {
				text = append(text, ", "...)
			}
			text = Appendf(text, machineVerb(value), value)
		}
	})
	return text
}

// machineVerb quotes text, so that an empty string is visible and bytes are readable.
func machineVerb(value any) string {
	v := reflect.ValueOf(value)
	isBytes := v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8
	if v.Kind() == reflect.String {
		return "%q"
	}
	if isBytes && !v.IsNil() && utf8.Valid(v.Bytes()) {
		return "%q"
	}
	return "%+v"
}
