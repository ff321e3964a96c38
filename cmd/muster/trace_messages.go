package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"muster/internal/runs"
	"muster/model/run"
	"muster/sim/trace"
)

// showMessages prints the selected messages of a run. It decodes them first if the folder lacks those of that time.
func (s *shown) showMessages(command *cobra.Command, folder run.Folder, bodies bool) error {
	before, err := runs.Read(folder)
	if err != nil {
		return err
	}
	if s.from.Duration < 0 {
		return fmt.Errorf("--from %v: want a time from 0 on", &s.from)
	}
	until := min(cmp.Or(s.filter.To, before.Lasted), before.Lasted)
	kept, err := messagesFrom(command, folder, &s.from, min(until, s.filter.From+messagesReach))
	if err != nil {
		return err
	}
	known := newMachineNames(s.filter.Machines, string(folder))
	out := bufio.NewWriter(command.OutOrStdout())
	var selected []run.Message
	for _, m := range kept.Messages {
		record := &trace.Record{At: m.Sent, Machine: m.From, Peer: m.To}
		if known.add(record); s.filter.Wants(record) {
			selected = append(selected, m)
		}
	}
	if err := known.check(); err != nil {
		return err
	}
	for _, m := range selected {
		if !s.json {
			printMessage(out, m, bodies)
		} else if err := json.NewEncoder(out).Encode(m); err != nil {
			return err
		}
	}
	if err := out.Flush(); err != nil {
		return err
	}
	if len(selected) == 0 {
		fmt.Fprintf(command.ErrOrStderr(), "none of the %d messages fits\n", len(kept.Messages))
	}
	if kept.Until < until {
		fmt.Fprintf(command.ErrOrStderr(), "messages are decoded up to %s: --from %[1]s shows the next\n",
			runs.Seconds(kept.Until))
	}
	return nil
}

func printMessage(out io.Writer, m run.Message, body bool) {
	fmt.Fprintf(out, "%14.9fs  %-7s > %-7s  %-6s  %s", m.Sent.Seconds(), m.From, m.To, m.Protocol, m.Summary)
	if m.Arrived == 0 {
		fmt.Fprint(out, " (never arrived)")
	}
	fmt.Fprintln(out)
	if body && m.Body != "" {
		for line := range strings.SplitSeq(m.Body, "\n") {
			fmt.Fprintf(out, "%17s%s\n", "", line)
		}
	}
}
