package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/replay"
	"muster/internal/runs"
	"muster/model/run"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

func newTraceCommand() *cobra.Command {
	var shown shown
	var messages, bodies bool
	command := &cobra.Command{
		Use:   "trace RUN",
		Short: "Show what happened in a simulated run",
		Long: `Prints a run's trace, one record per line: the true time since the start, the machine, and the event.
RUN is a run folder or a file from muster run --trace. The default trace holds machines, faults, connections and program
output. A run made with --trace full also holds packets, wake-ups and disk changes.

--kind selects groups (machine, fault, console, net, disk) or single kinds, such as retransmit. --machine selects the
records in which a machine is the actor or the peer.

--messages prints what machines sent each other instead, one message per line, at the time of sending. If the run's
folder does not hold them yet, it replays the run and decodes two minutes before and after --from. These replace the
messages that the folder and its page had.`,
		Example: `  muster simulate leader-isolated --seed 7 --trace full
  muster trace runs/leader-isolated-seed7 --machine n2 --from 12s --to 13s --kind net
  muster trace runs/leader-isolated-seed7 --kind fault
  muster trace runs/leader-isolated-seed7 --messages --machine n2 --from 12s --to 13s --bodies`,
		Args: needs(1, 1, "the folder of a simulated run, or a trace file"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if err := shown.parse(); err != nil {
				return err
			}
			if before, err := run.Folder(arguments[0]).ReadRun(); err == nil && before.Lasted > 0 &&
				shown.from.Duration > before.Lasted {
				return fmt.Errorf("%s: --from %v: want a time from 0 to %s, the run's end",
					arguments[0], &shown.from, runs.Seconds(before.Lasted))
			}
			if messages || bodies {
				if err := shown.showMessages(command, run.Folder(arguments[0]), bodies); err != nil {
					return fmt.Errorf("messages of %s: %w", arguments[0], err)
				}
				return nil
			}
			file, err := openTrace(arguments[0])
			if err != nil {
				return err
			}
			defer file.Close()
			if err := shown.show(command.OutOrStdout(), command.ErrOrStderr(), file, arguments[0]); err != nil {
				return fmt.Errorf("%s: %w", arguments[0], err)
			}
			return nil
		},
	}
	shown.flagOn(command)
	command.Flags().BoolVar(&messages, "messages", false, "print the decoded messages between machines instead")
	command.Flags().BoolVar(&bodies, "bodies", false, "like --messages, with the body below each")
	command.MarkFlagsMutuallyExclusive("kind", "messages")
	command.MarkFlagsMutuallyExclusive("kind", "bodies")
	return command
}

// shown holds the flags that select and format trace records.
type shown struct {
	filter trace.Filter
	// from and to are the filter's bounds, as typed.
	from, to moment
	kinds    []string
	json     bool
}

func (s *shown) flagOn(command *cobra.Command) {
	command.Flags().StringSliceVar(&s.filter.Machines, "machine", nil, "only records that involve these machines")
	command.Flags().StringSliceVar(&s.kinds, "kind", nil,
		"only these kinds: machine, fault, console, net, disk, or a single one")
	command.Flags().Var(&s.from, "from", "from this true time on")
	command.Flags().BoolVar(&s.json, "json", false, "print records as JSON lines")
	command.Flags().Var(&s.to, "to", "up to this true time")
	completeFlag(command, "kind", "machine", "fault", "console", "net", "disk")
}

// parse validates the flags and completes the filter.
func (s *shown) parse() error {
	if s.to.Duration != 0 && s.to.Duration < s.from.Duration {
		return fmt.Errorf("--to %v: want a time after --from %v", &s.to, &s.from)
	}
	s.filter.From, s.filter.To = s.from.Duration, s.to.Duration
	for _, name := range s.kinds {
		parsed, err := trace.ParseKinds(name)
		if err != nil {
			return fmt.Errorf("--kind: %w", err)
		}
		s.filter.Kinds = append(s.filter.Kinds, parsed...)
	}
	return nil
}

// openTrace opens the trace of a run folder, or a trace file.
func openTrace(path string) (io.ReadCloser, error) {
	if info, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("no run folder or trace file at %s", path)
	} else if err != nil {
		return nil, err
	} else if info.IsDir() {
		folder := run.Folder(path)
		before, err := folder.ReadRun()
		switch {
		case err == nil:
			err = replay.Simulated(before)
		case errors.Is(err, fs.ErrNotExist):
			err = runs.NotAParent(folder)
		default:
			err = nil // the trace is readable without run.json
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return simulated.OpenTrace(folder)
	}
	return os.Open(path)
}

// show prints the selected records of the trace in file, which comes from path. If none matches, it explains why on
// remarks.
func (s *shown) show(to, remarks io.Writer, file io.Reader, path string) error {
	reader, err := trace.NewReader(file)
	if err != nil {
		return err
	}
	defer reader.Close()
	known := newMachineNames(s.filter.Machines, path)
	out := bufio.NewWriter(to)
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
			line := record.Line()
			if s.json {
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
		fmt.Fprintf(remarks, "none of the %d records up to %s fits%s\n", seen, runs.Seconds(last),
			s.missing(reader.Level(), path))
	}
	return nil
}

// missing returns a hint about the requested records that this trace level omits, with a command that shows them. It
// returns "" if the level omits none.
func (s *shown) missing(level trace.Level, path string) string {
	what := "packets, wake-ups and changes of disks"
	if level < trace.Normal {
		what = "connections, what programs print, " + what
	}
	if len(s.kinds) > 0 {
		what = strings.Join(s.kinds, ", ")
	}
	kept := func(kind trace.Kind) bool { return kind.Level() <= level }
	dropped := func(kind trace.Kind) bool { return !kept(kind) }
	if level == trace.Full || len(s.filter.Kinds) > 0 && !slices.ContainsFunc(s.filter.Kinds, dropped) {
		return ""
	}
	not := "not"
	if slices.ContainsFunc(s.filter.Kinds, kept) {
		not = "not all"
	}
	command := []string{"muster", "replay", path, "--from", s.from.String()}
	if s.to.Duration > 0 {
		command = append(command, "--to", s.to.String())
	}
	if len(s.filter.Machines) > 0 {
		command = append(command, "--machine", strings.Join(s.filter.Machines, ","))
	}
	if len(s.kinds) > 0 {
		command = append(command, "--kind", strings.Join(s.kinds, ","))
	}
	command = append(command, "--trace", trace.Full.String())
	return fmt.Sprintf(": the trace is of level %s, which does %s keep %s\n%s shows it",
		level, not, what, run.CommandLine(command...))
}

// machineNames collects the machines of a run, to validate --machine.
type machineNames struct {
	wanted []string
	names  []string
}

// newMachineNames starts with the machines listed in the run folder at path, if it is one. A partial trace may not
// mention all of them.
func newMachineNames(wanted []string, path string) *machineNames {
	c := &machineNames{wanted: wanted}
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
		if name != "" && len(c.wanted) > 0 && !slices.Contains(c.names, name) {
			c.names = append(c.names, name)
		}
	}
}

// check returns an error if a wanted machine is unknown. An empty trace passes.
func (c *machineNames) check() error {
	for _, name := range c.wanted {
		if len(c.names) > 0 && !slices.Contains(c.names, name) {
			return fmt.Errorf("--machine %s: there is none of that name; want one of %s",
				name, strings.Join(slices.Sorted(slices.Values(c.names)), ", "))
		}
	}
	return nil
}
