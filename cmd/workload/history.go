package main

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"muster/model"
)

// history prints each record as one line in one write, so that the reader can timestamp it.
type history struct {
	mu      sync.Mutex
	output  io.Writer
	line    []byte
	invoked int
	// hasDeregistered and hasRead are set once an ephemeral deregistration and a linearizable read have succeeded.
	hasDeregistered, hasRead atomic.Bool
	// failed is called when a write fails. The clients must then stop, since their operations would go unrecorded.
	failed func(error)
	// redact, if not nil, removes secrets from errors. A server may repeat a request in its answer.
	redact func(string) string
	// observe, if not nil, is called with each record.
	observe func(model.Record)
}

func newHistory(output io.Writer, failed func(error)) *history {
	return &history{output: output, failed: failed}
}

func (h *history) print(record model.Record) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if record.Phase == model.Invoke {
		h.invoked++
	}
	if h.redact != nil && record.Error != "" {
		record.Error = h.redact(record.Error)
	}
	if h.observe != nil {
		h.observe(record)
	}
	var err error
	if h.line, err = record.AppendJSON(h.line[:0]); err == nil {
		h.line = append(h.line, '\n')
		_, err = h.output.Write(h.line)
	}
	if err != nil {
		h.failed(fmt.Errorf("print the history: %w", err))
	}
}

// operations returns the number of operations invoked so far.
func (h *history) operations() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.invoked
}
