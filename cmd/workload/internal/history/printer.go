// Package history records what the clients do and see. A process has one Printer, and each client has a Recorder.
package history

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"muster/model"
)

// Printer prints each record as one line in one write, so that the reader can timestamp it. It is safe for concurrent
// use.
type Printer struct {
	// Lifetime, if not nil, is the context of all calls. Those that fail after its end were canceled, whatever the
	// error of a driver says.
	Lifetime context.Context

	mu      sync.Mutex
	output  io.Writer
	line    []byte
	invoked int
	redact  func(string) string
	abort   func(error)
	// instead, if not nil, replaces the printing of records.
	instead func(io.Writer, model.Record)

	hasDeregistered, hasRead atomic.Bool
}

// NewPrinter returns a printer to output. redact removes secrets from errors, since a server may repeat a request in
// its answer. abort must stop the clients. It is called when a write fails, since their operations would go unrecorded.
func NewPrinter(output io.Writer, redact func(string) string, abort func(error)) *Printer {
	return &Printer{output: output, redact: redact, abort: abort}
}

// Discard returns a printer that prints nothing.
func Discard() *Printer {
	return NewPrinter(io.Discard, func(string) string { return "" }, func(error) {})
}

// Replace leaves the output to a function, which gets each record. It must be called before the first record.
func (p *Printer) Replace(instead func(output io.Writer, record model.Record)) { p.instead = instead }

// Print prints a record.
func (p *Printer) Print(record model.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if record.Phase == model.Invoke {
		p.invoked++
	}
	if record.Error != "" {
		record.Error = p.redact(record.Error)
		if p.Lifetime != nil && p.Lifetime.Err() != nil {
			record.Canceled = true
		}
	}
	if p.instead != nil {
		p.instead(p.output, record)
		return
	}
	var err error
	if p.line, err = record.AppendJSON(p.line[:0]); err == nil {
		p.line = append(p.line, '\n')
		_, err = p.output.Write(p.line)
	}
	if err != nil {
		p.abort(fmt.Errorf("print the history: %w", err))
	}
}

// Abort ends the history, because of an error of the workload itself.
func (p *Printer) Abort(err error) { p.abort(err) }

// Operations returns the number of operations invoked so far.
func (p *Printer) Operations() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.invoked
}

// NoteSuccess takes note of an acknowledged operation, for HasDeregistered and HasRead.
func (p *Printer) NoteSuccess(operation model.Record) {
	switch {
	case operation.Call == model.Deregister && operation.Ephemeral:
		p.hasDeregistered.Store(true)
	case operation.Read == model.ReadLinearizable && !operation.Ephemeral:
		p.hasRead.Store(true)
	}
}

// HasDeregistered reports whether the deregistration of an ephemeral instance has succeeded.
func (p *Printer) HasDeregistered() bool { return p.hasDeregistered.Load() }

// HasRead reports whether a linearizable read has succeeded.
func (p *Printer) HasRead() bool { return p.hasRead.Load() }
