package trace

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/sim/trace"
)

// delaysListed is how many delays are printed one by one. More are summarized by site.
const delaysListed = 20

// printDelays prints the delays of a run folder that match a filter's machines and times.
func (t Trace) printDelays(filter trace.Filter) error {
	folder := run.Folder(t.Path)
	if _, err := folder.ReadRun(); err != nil {
		return fmt.Errorf("--delays needs a run folder; for a trace file, use --kind delay: %w", err)
	}
	if err := newMachineNames(filter.Machines, t.Path).check(); err != nil {
		return err
	}
	delays, err := folder.Delays()
	if err != nil {
		return err
	}
	all := len(delays)
	delays = slices.DeleteFunc(delays, func(d run.Delay) bool {
		return !filter.Wants(&trace.Record{At: d.T, Machine: d.Machine})
	})
	table := tabwriter.NewWriter(t.Stdout, 0, 0, 2, ' ', 0)
	switch {
	case all == 0:
		fmt.Fprintln(t.Stderr, "no goroutine was delayed in this run")
	case len(delays) == 0:
		fmt.Fprintf(t.Stderr, "none of the %d delays matches\n", all)
	case len(delays) <= delaysListed:
		for _, d := range delays {
			fmt.Fprintf(table, "%s\t%s\n", runs.Seconds(d.T), d)
		}
	default:
		fmt.Fprintln(table, "delays\tlongest\tmachines\tbefore\tsite")
		for _, site := range run.DelaysBySite(delays) {
			fmt.Fprintf(table, "%d\t%s\t%s\t%s\t%s\n", site.Count, site.Longest.Length(),
				strings.Join(site.Machines, ","), site.Longest.Operation, site.Longest.Site())
		}
		fmt.Fprintf(table, "%d delays in all; --kind delay lists each\n", len(delays))
	}
	return table.Flush()
}
