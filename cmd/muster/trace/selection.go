package trace

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/model/words"
	"muster/sim/trace"
)

// Selection says which trace records to print, and how. The zero value prints all of them as text.
type Selection struct {
	// Machines selects the records that involve one of these machines.
	Machines []string
	// Kinds selects kinds of records, or groups of kinds, by name.
	Kinds []string
	// From and To are inclusive. A To of 0 means no limit.
	From, To runs.Moment
	// JSON prints one JSON object per line.
	JSON bool
}

// selector is a valid Selection.
type selector struct {
	Selection
	filter trace.Filter
}

// Check returns an error if the selection ends before it begins.
func (s Selection) Check() error {
	if s.To.Duration != 0 && s.To.Duration < s.From.Duration {
		return fmt.Errorf("--to %v must not be before --from %v", s.To, s.From)
	}
	return nil
}

func (s Selection) parse() (selector, error) {
	if err := s.Check(); err != nil {
		return selector{}, err
	}
	filter := trace.Filter{Machines: s.Machines, From: s.From.Duration, To: s.To.Duration}
	for _, name := range s.Kinds {
		kinds, err := trace.ParseKinds(name)
		if err != nil {
			return selector{}, fmt.Errorf("--kind: %w", err)
		}
		filter.Kinds = append(filter.Kinds, kinds...)
	}
	return selector{s, filter}, nil
}

// print prints the selected records of the trace in file, which comes from path. If none matches, it explains why on
// stderr.
func (s selector) print(stdout, stderr io.Writer, file io.Reader, path string) error {
	reader, err := trace.NewReader(file)
	if err != nil {
		return err
	}
	defer reader.Close()
	known := newMachineNames(s.filter.Machines, path)
	out := bufio.NewWriter(stdout)
	shown, seen := 0, 0
	var last time.Duration
	for {
		index, record, err := reader.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return errors.Join(out.Flush(), err)
		}
		known.add(&record)
		if s.filter.Over(&record) {
			if known.check() == nil {
				break
			}
			continue // read on only to collect machine names
		}
		seen++
		last = record.At
		if s.filter.Wants(&record) {
			shown++
			line := words.OneLine(record.Line())
			if s.JSON {
				text, err := record.JSON(index)
				if err != nil {
					return err
				}
				line = string(text)
			}
			fmt.Fprintln(out, line)
		}
	}
	if err := errors.Join(out.Flush(), known.check()); err != nil {
		return err
	}
	if shown == 0 {
		fmt.Fprintf(stderr, "none of the %d records up to %s matches%s\n", seen, runs.Seconds(last),
			s.hint(reader.Level(), path, last))
	}
	return nil
}

// hint names the requested records that this trace level omits, and a command that shows them. It returns "" if the
// level omits none. last is the time of the trace's last record.
func (s selector) hint(level trace.Level, path string, last time.Duration) string {
	what := "packets, wake-ups and disk changes"
	if level < trace.Normal {
		what = "connections, program output, " + what
	}
	if len(s.Kinds) > 0 {
		what = strings.Join(s.Kinds, ", ")
	}
	kept := func(kind trace.Kind) bool { return kind.Level() <= level }
	dropped := func(kind trace.Kind) bool { return !kept(kind) }
	if level == trace.Full || len(s.filter.Kinds) > 0 && !slices.ContainsFunc(s.filter.Kinds, dropped) {
		return ""
	}
	some := ""
	if slices.ContainsFunc(s.filter.Kinds, kept) {
		some = "some records of "
	}
	command := []string{"muster", "replay", path, "--from", s.From.String()}
	if s.To.Duration > 0 {
		command = append(command, "--to", s.To.String())
	} else if last > s.From.Duration { // without --to, a replay shows only one second
		command = append(command, "--to", last.String())
	}
	if len(s.filter.Machines) > 0 {
		command = append(command, "--machine", strings.Join(s.filter.Machines, ","))
	}
	if len(s.Kinds) > 0 {
		command = append(command, "--kind", strings.Join(s.Kinds, ","))
	}
	command = append(command, "--trace", trace.Full.String())
	return fmt.Sprintf(": trace level %s omits %s%s\nto see them, run: %s",
		level, some, what, run.CommandLine(command...))
}

// machineNames collects the machines of a run, to validate --machine.
type machineNames struct {
	requested []string
	names     []string
}

// newMachineNames starts with the machines listed in the run folder at path, if it is one. A partial trace may not
// mention all of them.
func newMachineNames(requested []string, path string) *machineNames {
	c := &machineNames{requested: requested}
	if before, err := run.Folder(path).ReadRun(); err == nil {
		for _, m := range before.Machines {
			c.names = append(c.names, m.Name)
		}
	}
	return c
}

// add adds the machines that a record mentions.
func (c *machineNames) add(r *trace.Record) {
	for _, name := range []string{r.Machine, r.Peer} {
		if name != "" && len(c.requested) > 0 && !slices.Contains(c.names, name) {
			c.names = append(c.names, name)
		}
	}
}

// check returns an error if a requested machine is unknown. An empty trace passes.
func (c *machineNames) check() error {
	for _, name := range c.requested {
		if len(c.names) > 0 && !slices.Contains(c.names, name) {
			return fmt.Errorf("--machine: unknown machine %q; choose one of %s",
				name, strings.Join(slices.Sorted(slices.Values(c.names)), ", "))
		}
	}
	return nil
}
