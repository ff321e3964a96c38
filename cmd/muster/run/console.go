package run

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"muster/model/secret"
	"muster/model/words"
	"muster/reports/terminal"
	"muster/sim"
	"muster/sim/trace"
)

// console prints the output and events of a world in time order.
type console struct {
	out     io.Writer
	secrets *secret.Set       // hidden in all that programs say
	colours map[string]string // by machine; nil for no colours
	width   int               // length of the longest machine name
	pending []consoleLine
	ended   map[string]int // by machine, the boot number of the last exit printed
	failed  []string       // a description of each failed program or assertion
}

// consoleLine is a line that has not been printed yet.
type consoleLine struct {
	at                   time.Duration
	machine, style, text string
}

// ANSI escape sequences.
const (
	plain = "\x1b[0m"
	faint = "\x1b[2m"
	bold  = "\x1b[1m"
)

// palette holds the colours of machine names, assigned in rotation.
var palette = []string{"\x1b[36m", "\x1b[33m", "\x1b[35m", "\x1b[32m", "\x1b[34m", "\x1b[31m"}

// newConsole returns a console that prints to out. It uses colours on a terminal, unless NO_COLOR is set.
func newConsole(out io.Writer, machines []machine, secrets *secret.Set) *console {
	c := &console{out: out, secrets: secrets, ended: map[string]int{}}
	if screen := terminal.Screen(out); screen != nil && os.Getenv("NO_COLOR") == "" {
		c.out, c.colours = screen, map[string]string{}
	}
	for i, m := range machines {
		c.width = max(c.width, len(m.name))
		if c.colours != nil {
			c.colours[m.name] = palette[i%len(palette)]
		}
	}
	return c
}

// addOutput buffers a line of a program's output. Standard error is shown faint.
func (c *console) addOutput(line sim.Line) {
	style := ""
	if line.Stream == 2 {
		style = faint
	}
	c.add(line.At, line.Machine, style, c.secrets.Hide(line.Text))
}

// addDelay buffers a line about a delayed goroutine.
func (c *console) addDelay(d sim.Delay) {
	c.add(d.At, d.Machine, faint, "— "+strings.TrimPrefix(d.String(), d.Machine+": "))
}

// addLoss buffers a line if a record says what a crash did to a file.
func (c *console) addLoss(r trace.Record) {
	if r.Kind == trace.DiskLoss {
		c.add(r.At, r.Machine, bold, "— "+c.secrets.Hide(r.Text))
	}
}

// addAssertion buffers a line for an assertion if it has failed.
func (c *console) addAssertion(a sim.Assertion) {
	if !a.Failed() {
		return
	}
	a.Details = c.secrets.Hide(a.Details)
	c.add(a.At, a.Machine, bold, "— "+strings.TrimPrefix(a.String(), a.Machine+": "))
	if failure := fmt.Sprintf("%s (%s %q)", a.Machine, a.Kind, a.Message); !slices.Contains(c.failed, failure) {
		c.failed = append(c.failed, failure)
	}
}

func (c *console) add(at time.Duration, machine, style, text string) {
	c.pending = append(c.pending, consoleLine{at, machine, style, text})
}

// addExits buffers a line for each program that has exited since the last call.
func (c *console) addExits(world *sim.World) {
	for _, m := range world.Machines() {
		if m.Status() != sim.Exited || c.ended[m.Name()] == m.BootNumber() {
			continue
		}
		c.ended[m.Name()] = m.BootNumber()
		exit := m.Exit()
		text := fmt.Sprintf("ended with exit code %d", exit.Code)
		if exit.Reason != "" {
			text += ": " + c.secrets.Hide(exit.Reason)
		}
		if exit.Code != 0 || exit.Reason != "" {
			c.failed = append(c.failed, fmt.Sprintf("%s (%s)", m.Name(), words.OneLine(text)))
		}
		c.add(exit.At, m.Name(), bold, "— "+text)
	}
}

// lastLines is how many of the buffered lines are still printed after an interrupt. A program that prints in a loop
// leaves millions.
const lastLines = 1000

// flush prints the buffered lines, or only the last lastLines if ctx ends.
func (c *console) flush(ctx context.Context) error {
	slices.SortStableFunc(c.pending, func(a, b consoleLine) int { return cmp.Compare(a.at, b.at) })
	for i := 0; i < len(c.pending); i++ {
		line := c.pending[i]
		if omitted := len(c.pending) - i - lastLines; omitted > 1 && ctx.Err() != nil {
			line, i = consoleLine{at: line.at, text: fmt.Sprintf("%d lines omitted", omitted)}, i+omitted-1
		}
		if line.machine == "" {
			line.text, line.style = "— "+line.text, bold
		}
		format := "%11.6fs  %-*s  %s\n"
		if c.colours != nil {
			format = faint + "%11.6fs" + plain + "  " + c.colours[line.machine] + "%-*s" + plain + "  " +
				line.style + "%s" + plain + "\n"
		}
		machine, text := words.Visible(line.machine), words.VisibleLine(line.text)
		if _, err := fmt.Fprintf(c.out, format, line.at.Seconds(), c.width, machine, text); err != nil {
			return err
		}
	}
	c.pending = c.pending[:0]
	return nil
}
