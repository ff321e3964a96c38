package trace

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"muster/checker"
	"muster/checker/life"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/model/words"
	"muster/sim/trace"
)

// printInstance prints the entries that filter selects from the life of each instance with the name t.Instance.
func (t Trace) printInstance(filter trace.Filter) error {
	folder := run.Folder(t.Path)
	if _, err := runs.Read(folder); err != nil {
		return err
	}
	if err := newMachineNames(filter.Machines, t.Path).check(); err != nil {
		return err
	}
	in, _, err := checker.ReadInput(folder)
	if err != nil {
		return err
	}
	lives, faults := checker.Lives(in)
	found, err := lives.Find(t.Instance)
	if err != nil {
		return fmt.Errorf("--instance: %w", err)
	}
	out := bufio.NewWriter(t.Stdout)
	for n, instance := range found {
		all := lives.Of(instance, faults)
		selected := slices.DeleteFunc(slices.Clone(all), func(e life.Entry) bool { return !wants(filter, e) })
		if len(selected) == 0 {
			fmt.Fprintf(t.Stderr, "none of the %d events of %s in %s matches\n",
				len(all), instance.Name(), instance.ID.Service)
		} else if !t.JSON {
			printLife(out, instance, selected, n == 0)
		} else if err := encodeLife(out, instance, selected); err != nil {
			return err
		}
	}
	return out.Flush()
}

// wants reports whether a filter selects an entry. A fault without machines concerns all of them.
func wants(filter trace.Filter, e life.Entry) bool {
	if len(e.Machines) == 0 && e.Kind == life.Fault {
		filter.Machines = nil
	}
	involves := func(machine string) bool { return filter.Wants(&trace.Record{At: e.T, Machine: machine}) }
	return involves("") || slices.ContainsFunc(e.Machines, involves)
}

func printLife(out io.Writer, instance life.Instance, entries []life.Entry, isFirst bool) {
	if !isFirst {
		fmt.Fprintln(out)
	}
	fmt.Fprintln(out, words.OneLine(instance.Name()+" in "+instance.ID.Service.String()))
	if instance.Provider != "" {
		fmt.Fprintf(out, "The history lacks the calls of applications. In a simulated run, "+
			"--messages --machine %s shows them.\n", instance.Provider)
	}
	for _, e := range life.Folded(entries) {
		fmt.Fprintf(out, "%14.9fs  %-6s  %s\n", e.T.Seconds(), e.Kind, e)
	}
}

func encodeLife(out io.Writer, instance life.Instance, entries []life.Entry) error {
	for _, e := range entries {
		line := struct {
			life.Entry
			Service  string `json:"service"`
			Instance string `json:"instance"`
		}{e, instance.ID.Service.String(), instance.Name()}
		if err := json.NewEncoder(out).Encode(line); err != nil {
			return err
		}
	}
	return nil
}
