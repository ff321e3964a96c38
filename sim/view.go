package sim

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
)

// This file describes the state of a simulated world as text, for commands and for Go tests.

// View is a world at one moment. Its texts consist of indented lines.
type View struct {
	TraceRecords, TraceHash              uint64
	Machines, Links, Connections, Output string
}

// ViewOf describes a world without changing it.
func ViewOf(world *World) View {
	text := func(write func(io.Writer, *World)) string {
		var out strings.Builder
		write(&out, world)
		return out.String()
	}
	return View{
		TraceRecords: world.TraceRecords(), TraceHash: world.TraceHash(),
		Machines: text(machines), Links: text(impairedLinks), Connections: text(connections), Output: text(lastOutput),
	}
}

// impairedLinks prints the links that are cut or clogged.
func impairedLinks(out io.Writer, world *World) {
	for _, each := range []struct {
		what  string
		links []Direction
	}{{"cut", world.Cuts()}, {"clogged", world.Clogs()}} {
		var links []string
		for _, link := range each.links {
			links = append(links, link.From.Name()+" > "+link.To.Name())
		}
		if len(links) > 0 {
			fmt.Fprintf(out, "  %s: %s\n", each.what, strings.Join(links, ", "))
		}
	}
}

// linesShown is the number of output lines shown per machine. maxLineLength is their maximum length in bytes.
const (
	linesShown    = 3
	maxLineLength = 160
)

// machines prints the status, clock and memory of each machine.
func machines(out io.Writer, world *World) {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  name\taddress\tstatus\tboot\twall clock\tclock skew\tmemory")
	for _, m := range world.Machines() {
		status, memory := m.Status().String(), "-"
		if m.BootNumber() == 0 {
			status = "no program"
		}
		if size := m.MemorySize(); size > 0 {
			memory = fmt.Sprintf("%.0f MB", float64(size)/1e6)
		}
		fmt.Fprintf(table, "  %s\t%s\t%s\t%d\t%s\t%v\t%s\n", m.Name(), m.Address(), status, m.BootNumber(),
			m.Clock().Wall().Format("15:04:05.000"), m.Clock().Skew(), memory)
	}
	table.Flush()
}

// connections prints the number of connections per pair of machines. It also lists the connections that are still
// connecting or have unacknowledged data.
func connections(out io.Writer, world *World) {
	open := map[string]int{}
	var notes []string
	for _, c := range world.Connections() {
		peer := c.Remote.String()
		if c.Peer != nil {
			peer = c.Peer.Name()
		}
		link := c.Machine.Name() + " > " + peer
		open[link]++
		switch {
		case !c.Open:
			notes = append(notes, fmt.Sprintf("%s (%s > %s) is still connecting", link, c.Local, c.Remote))
		case c.Unacknowledged > 0:
			notes = append(notes,
				fmt.Sprintf("%s (%s > %s): %d bytes are unacknowledged", link, c.Local, c.Remote, c.Unacknowledged))
		}
	}
	for _, link := range slices.Sorted(maps.Keys(open)) {
		fmt.Fprintf(out, "  %s: %d\n", link, open[link])
	}
	for _, line := range notes {
		fmt.Fprintf(out, "  %s\n", line)
	}
}

// lastOutput prints the latest lines of each machine.
func lastOutput(out io.Writer, world *World) {
	for _, m := range world.Machines() {
		lines := m.LastWords()
		for _, line := range lines[max(0, len(lines)-linesShown):] {
			if len(line) > maxLineLength {
				line = strings.ToValidUTF8(line[:maxLineLength], "") + " …"
			}
			fmt.Fprintf(out, "  %-8s %s\n", m.Name(), line)
		}
	}
}
