package restructure

import (
	"bytes"
	"errors"
	"fmt"
	"sync"

	"muster/sim/internal/wasm"
)

// pendingSection names the custom section of a deferred module. It holds the Revision that has written it, so that the
// module's hash changes with the code that it stands for. Then each function has a byte, which is 1 while it is
// pending.
const pendingSection = "muster.pending"

// Deferred returns a module that stands for the result of Metered, but whose functions are still pending: they are as
// Go compiled them. An engine must get them from a [Finisher]. Most functions of a program never run, so that takes a
// fraction of the time.
func Deferred(content []byte) ([]byte, error) {
	m, err := parseGo(content)
	if err == nil {
		_, err = m.Imports()
	}
	if err == nil {
		err = m.declareMeter()
	}
	if err != nil {
		return nil, fmt.Errorf("restructuring a WebAssembly module: %w", err)
	}
	m.storePending(bytes.Repeat([]byte{1}, len(m.Bodies)))
	return m.Encode(), nil
}

// takePending removes the section of pending functions, and returns a copy of their bytes. That is nil if the module
// is not deferred.
func (m *module) takePending() ([]byte, error) {
	r := m.TakeCustom(pendingSection)
	if !r.More() {
		return nil, nil
	}
	_, pending := r.Sized(), r.Sized()
	if r.Err != nil || len(pending) != len(m.Bodies) {
		return nil, errors.New("its list of pending functions is damaged")
	}
	return bytes.Clone(pending), nil
}

// storePending adds the section of pending functions, unless pending is nil.
func (m *module) storePending(pending []byte) {
	if pending == nil {
		return
	}
	var data []byte
	for _, part := range [][]byte{[]byte(pendingSection), []byte(Revision()), pending} {
		data = wasm.AppendSized(data, part)
	}
	m.Sections = append(m.Sections, wasm.Section{ID: wasm.CustomSection, Data: data})
}

// Finisher restructures and meters the pending functions of a module. It is not safe for concurrent use.
type Finisher struct {
	module   *module
	pending  []byte
	meter    func() metering // it reads all names, which a run with cached machine code never needs
	rewriter rewriter
}

// NewFinisher returns the finisher of a result of Deferred, and nil for any other module. The content must not change.
func NewFinisher(content []byte) (*Finisher, error) {
	parsed, err := wasm.Parse(content)
	if err != nil {
		return nil, err
	}
	return (&module{parsed}).finisher()
}

func (m *module) finisher() (*Finisher, error) {
	pending, err := m.takePending()
	if pending == nil {
		return nil, err
	}
	imports, err := m.Imports()
	if err != nil {
		return nil, err
	}
	return &Finisher{module: m, pending: pending, meter: sync.OnceValue(func() metering {
		return m.newMetering(imports)
	})}, nil
}

// Body returns the final body of a function, by its index among those that have a body.
func (f *Finisher) Body(function int) []byte {
	f.finish(function)
	return f.module.Bodies[function]
}

// finish replaces the body of a function if that is pending, and then returns its blocks. They last until the next
// call.
func (f *Finisher) finish(function int) []block {
	if f.pending[function] == 0 {
		return nil
	}
	r := &f.rewriter
	r.set(f.module.Bodies[function])
	r.blocks = nil
	f.change(r, function)
	f.module.Bodies[function], f.pending[function] = r.body, 0
	return r.blocks
}

// change restructures and meters a function if it is pending.
func (f *Finisher) change(r *rewriter, function int) {
	if f.pending[function] != 0 {
		f.module.restructure(r, function)
		f.meter().apply(r, function)
	}
}

// Module finishes all functions and returns the module. That takes seconds.
func (f *Finisher) Module() []byte {
	f.module.rewrite(f.change)
	clear(f.pending)
	return f.module.Encode()
}
