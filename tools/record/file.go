package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"muster/internal/search/requests"
	"muster/nodes/golden"
	"muster/nodes/jackson"
)

// file is a recording of package golden.
type file struct {
	Source json.RawMessage `json:"source"`
	Cases  []golden.Case   `json:"cases"`
}

// generate returns a file with the first sequences of a grammar, without answers.
func generate(grammar requests.Grammar, count uint64) *file {
	f := &file{Source: fmt.Appendf(nil, `{"about": "requests generated from seed %d"}`, grammar.Seed)}
	for number := range count {
		f.Cases = append(f.Cases, golden.Case{ID: fmt.Sprint(number), Steps: grammar.Sequence(number).JSON()})
	}
	return f
}

func (f *file) read(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, f); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// write gives each step a line of its own.
func (f *file) write(path string) error {
	var cases []string
	for _, c := range f.Cases {
		heading := fmt.Sprintf(`"id": %s, "about": %s`, quoted(c.ID), quoted(c.About))
		if c.Members != "" {
			heading += fmt.Sprintf(`, "members": %s`, quoted(c.Members))
		}
		var steps []string
		for _, step := range c.Steps {
			steps = append(steps, "  "+string(step))
		}
		cases = append(cases, fmt.Sprintf("{%s, \"steps\": [\n%s]}", heading, strings.Join(steps, ",\n")))
	}
	text := fmt.Sprintf("{\"source\": %s,\n\"cases\": [\n%s\n]}\n", f.Source, strings.Join(cases, ",\n"))
	return os.WriteFile(path, []byte(text), 0o644)
}

func quoted(text string) []byte { return jackson.AppendText(nil, text) }
