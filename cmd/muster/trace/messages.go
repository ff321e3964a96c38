package trace

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/model/words"
	"muster/sim/trace"
)

// printMessages prints the messages that filter selects. It decodes them first if the run folder lacks them.
func (t Trace) printMessages(ctx context.Context, filter trace.Filter) error {
	folder := run.Folder(t.Path)
	before, err := runs.Read(folder)
	if err != nil {
		return err
	}
	if t.From.Duration < 0 {
		return t.From.Within("--from", before.Lasted)
	}
	until := min(cmp.Or(filter.To, before.Lasted), before.Lasted)
	kept, err := Messages(ctx, folder, t.From, min(until, filter.From+messageWindow), t.Stderr)
	if err != nil {
		return err
	}
	known := newMachineNames(filter.Machines, string(folder))
	out := bufio.NewWriter(t.Stdout)
	var selected []message
	for _, m := range paired(kept.Messages) {
		record := &trace.Record{At: m.Sent, Machine: m.From, Peer: m.To}
		known.add(record)
		if filter.Wants(record) {
			selected = append(selected, m)
		}
	}
	if err := known.check(); err != nil {
		return err
	}
	for _, m := range selected {
		if !t.JSON {
			printMessage(out, m, t.Bodies)
		} else if err := json.NewEncoder(out).Encode(m); err != nil {
			return err
		}
	}
	if err := out.Flush(); err != nil {
		return err
	}
	if len(selected) == 0 {
		fmt.Fprintf(t.Stderr, "none of the %d messages matches\n", len(kept.Messages))
	}
	if kept.Until < until {
		fmt.Fprintf(t.Stderr, "messages are decoded only up to %s; use --from %[1]s to see later ones\n",
			runs.Seconds(kept.Until))
	}
	return nil
}

// message is a decoded message. Request is nil unless it is an answer.
type message struct {
	run.Message
	Request *request `json:"request,omitempty"`
}

// request is what an answer says of its request.
type request struct {
	Sent    time.Duration `json:"sent_ns"`
	Summary string        `json:"summary"`
}

// paired gives each answer its request: the first message of its exchange, if that went the other way.
func paired(messages []run.Message) (all []message) {
	firsts := map[int]run.Message{}
	for _, m := range messages {
		one := message{Message: m}
		if first, found := firsts[m.Exchange]; !found {
			firsts[m.Exchange] = m
		} else if first.From == m.To {
			one.Request = &request{first.Sent, first.Summary}
		}
		all = append(all, one)
	}
	return all
}

func printMessage(out io.Writer, m message, body bool) {
	fmt.Fprintf(out, "%14.9fs  %-7s > %-7s  %-6s  %s", m.Sent.Seconds(), m.From, m.To, m.Protocol,
		words.OneLine(m.Summary))
	if r := m.Request; r != nil {
		fmt.Fprintf(out, "  [after %s, answers the request of %.9fs: %s]",
			words.Bound((m.Sent - r.Sent).Round(time.Microsecond)), r.Sent.Seconds(), words.OneLine(r.Summary))
	}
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
