// Package difference says what clients saw on one build and not on another.
//
// [Answers] compares two histories of the same case and seed. A [Difference] is one such answer as reports show it,
// with the changed lines that may have caused it.
package difference

import (
	"fmt"
	"strconv"
)

// Difference is an answer that differs between a base and a changed build.
type Difference struct {
	// Kind is the same for similar differences: "a list lacks an ephemeral instance".
	Kind string `json:"kind"`
	// Where names the case and the time: "in split with seed 3, at 41.200 s".
	Where string `json:"where"`
	// Requests lead to the answer, which is that of the last one. There are none if no client saw it.
	Requests []string `json:"requests"`
	// Base and Changed describe the differing parts of both answers.
	Base    string `json:"base"`
	Changed string `json:"changed"`
	// Lines are changed lines that ran before it, the likeliest cause first. It is empty if none is known.
	Lines []Lines `json:"lines,omitempty"`
}

// Lines are consecutive changed lines that run together.
type Lines struct {
	// File is named as in stack traces.
	File  string `json:"file"`
	First int    `json:"first"`
	Last  int    `json:"last"`
	// Declaration is the function, constant, variable or type that contains them.
	Declaration string `json:"declaration"`
}

// String returns "store/log.go:8-12 in Append".
func (l Lines) String() string {
	span := strconv.Itoa(l.First)
	if l.Last > l.First {
		span += "-" + strconv.Itoa(l.Last)
	}
	return fmt.Sprintf("%s:%s in %s", l.File, span, l.Declaration)
}

// Row is a line of a difference in a report.
type Row struct{ Label, Text string }

// Rows returns the requests, both answers and the changed lines.
func (d Difference) Rows() (rows []Row) {
	add := func(first, later string, texts ...string) {
		for _, text := range texts {
			rows, first = append(rows, Row{first, text}), later
		}
	}
	add("request", "then", d.Requests...)
	if len(d.Requests) > 0 || d.Base != "" {
		rows = append(rows, Row{"base", d.Base}, Row{"changed", d.Changed})
	}
	var lines []string
	for _, l := range d.Lines {
		lines = append(lines, l.String())
	}
	add("line", "or", lines...)
	return rows
}
