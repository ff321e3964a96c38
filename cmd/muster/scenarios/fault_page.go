package scenarios

import (
	"fmt"
	"io"
	"strings"

	"muster/internal/runner/live"
	"muster/model/markdown"
	"muster/model/run"
	"muster/model/words"
	"muster/scenarios"
)

//go:generate sh -c "go run .. scenarios --faults > faults.new && mv faults.new ../../../docs/reference/faults.md"

const faultsIntroduction = `# Faults and defects

This page lists every fault that a scenario can inject, and every deliberate defect in muster's node.
[The guide](../scenarios.md) shows how to use them. ` + "`muster scenarios --faults`" + ` prints this page.

Each step of a plan gives a time, the kind of fault, its targets and its parameters:

` + "```" + `yaml
- {at: 15s, fault: {kind: slow-link, sides: [[leader], [others]], delay: 150ms}}
` + "```" + `

Targets are given in ` + "`on`, a list of [roles](scenarios.md#roles), or in `sides`" + `, a list of such lists.
A fault that targets *links* takes two sides, or none for all links.
A lasting fault stays active [for a given time](scenarios.md#how-long-a-fault-lasts), or until a later step undoes it.

All faults work on simulated machines, and [most on real processes](#on-real-processes).
`

const cutsNote = "\n" +
	"Kinds marked ¹ are cuts. A cut drops packets silently, unless [its fields](fields.md#planfault) `rejects`, " +
	"`period`,\n`port`, `udp` or `half_open` change that. muster's node uses port 7848 for Raft, and 9849 for its " +
	"other messages to\nmembers. This fault blocks the pushes to subscribers that use HTTP, but not their polls:\n" +
	"`{kind: cut, sides: [[all], [clients]], udp: true}`.\n"

const sitesNote = "\n" +
	"[Preemption](preemption.md) explains these faults. `site` is a line (`store.go:88`), a file (`raft.go`), a\n" +
	"folder or a module (`github.com/hashicorp/raft`). The parameters of `preempt` are:\n\n" +
	"- `share`: the fraction of the sites that is slow at a time. By default it is drawn again each second.\n" +
	"- `delay`: the longest delay, 100 ms by default.\n" +
	"- `site`: the only sites that are slow, separated by commas. Without `share`, single lines are always slow.\n\n" +
	"For the checkers, these faults last until the last delayed goroutine has resumed.\n"

const disksNote = "\n" +
	"The data folder is `/data` on simulated machines. A node may refuse to start with a folder that was damaged,\n" +
	"wiped or restored. It then counts as [dead](obligations.md#faults-that-stay), and the run continues.\n" +
	"After a wipe or a restore, [an exit is tolerated](tolerances.md), but a panic is not.\n" +
	"A later step that stops such a node again keeps it down; an `optional` step is skipped.\n\n" +
	"### Disk modes\n\n" +
	"A sync makes durable what was written before the call, and a write with `O_SYNC` its own pages. What else\n" +
	"survives a crash depends on the mode:\n\n" +
	"| | `ext4` | `strict` |\n" +
	"|---|---|---|\n" +
	"| a creation, rename or removal is durable after | any sync | a sync of its directory |\n" +
	"| until then, a crash | undoes it | may undo it; a rename is atomic |\n" +
	"| an unsynced file that is renamed over another | is written first | may be empty |\n" +
	"| unsynced writes | are lost | may survive in part and out of order |\n" +
	"| a sync takes | no time | 1 to 4 ms |\n\n" +
	"`common` is like `strict`, but the sync of a new file makes its path durable, as on ext4, XFS and btrfs.\n" +
	"In a scenario, these two sync all names once, unless `cluster.unsynced_start` is set. That happens at\n" +
	"twice the load's `warm_up` (at least 5 s), or at the first fault after the warm-up if that is earlier.\n\n" +
	"A scenario sets the mode in `cluster.disk`. Go tests, stores and `muster explore` use `strict` for even\n" +
	"seeds, but a search avoids it [for etcd, NATS and Consul](../findings/searches.md#avoided-triggers).\n"

const operationsNote = "\n" +
	"[These steps](scenarios.md#routine-operations) are no faults, and excuse nothing. Those that name clients need\n" +
	"Nacos's API.\n"

const liveHeading = `
## On real processes

In [live runs](../limits.md#live-runs), clock faults leave the host's clock alone. For them, muster builds its node, or
that of ` + "`--node`" + `, with an addition to Go's runtime. Both clocks of the node then behave as on a simulated machine,
except that a fast clock's timer can be late by what the clock gains while the process sleeps. The first such build
compiles all packages again. Java servers need libfaketime, which moves only the wall clock. Other servers, clients and
applications share the host's clock.

muster refuses a scenario before it starts if the host or the server cannot take one of its faults. Optional and
drawn faults, and those of the catalog, are named then and skipped, if others remain. A live cut cannot be limited to a
port or to UDP, or reject packets. These kinds cannot be injected at all:

`

const defectsHeading = `
## Defects that are built into the node

Defects show that the checkers catch realistic bugs. ` + "`--defect NAME`" + ` switches one on in every node and client
from the start. The fault ` + "`failpoint`" + ` switches one on during a run.
` + "`--as-nacos=RELEASE`" + ` switches on [those of a release](timings.md#releases), except the client's. Each range of
releases was checked in the source of their tags, unless it says *assumed*. Commits and plain issue numbers are
those of alibaba/nacos.

` + "`muster scenarios --defects`" + ` also says what detects each. There, *(varied)* means that the scenario needs
other times or another load than it has in the catalog.

`

// families lists the fault families with their headings, and the notes that follow their tables.
var families = []struct {
	family      run.Family
	title, note string
}{
	{run.NetworkFamily, "Network", cutsNote},
	{run.ClockFamily, "Clocks", ""},
	{run.MachineFamily, "Machines and their programs", ""},
	{run.SchedulingFamily, "Goroutines", sitesNote},
	{run.DiskFamily, "Disks", disksNote},
	{run.MembershipFamily, "Membership changes", ""},
	{run.DefectFamily, "Failpoints", ""},
	{run.OperationFamily, "Routine operations", operationsNote},
}

// WriteFaultPage writes the page as Markdown.
func WriteFaultPage(w io.Writer) error {
	var page strings.Builder
	page.WriteString(faultsIntroduction)
	for _, f := range families {
		fmt.Fprintf(&page, "\n## %s\n\n%s", f.title,
			markdown.Header("kind", "what it does", "targets", "parameters", "undone by"))
		for _, fault := range run.Faults() {
			if fault.Family == f.family {
				page.WriteString(faultRow(fault))
			}
		}
		page.WriteString(f.note)
	}
	page.WriteString(liveHeading + markdown.Header("kinds", "why"))
	writeSkipped(&page)
	page.WriteString(defectsHeading + markdown.Header("defect", "what goes wrong", "modelled on"))
	for _, d := range scenarios.Defects() {
		page.WriteString(markdown.Row("`"+d.Name+"`", d.Does, withoutRepository(d.Source)))
	}
	imitated := "`--as-nacos` switches on `" + strings.Join(scenarios.NacosSwitches(), "`, `") + "`."
	page.WriteString("\n" + strings.Join(words.Wrapped(imitated, words.Width), "\n") + "\n")
	_, err := io.WriteString(w, page.String())
	return err
}

// withoutRepository shortens the issues of Nacos to their numbers.
func withoutRepository(source string) string {
	return strings.ReplaceAll(source, "alibaba/nacos#", "#")
}

// targets describes how a scenario names the targets of a fault.
func targets(fault run.Fault) string {
	switch fault.Names {
	case run.NamesOne:
		return "`on`: one role"
	case run.NamesClients:
		return "`on`: clients, such as `e1`"
	case run.NamesNobody:
		return "none"
	case run.NamesSides:
		return "`sides`: two or more"
	case run.NamesLinks:
		return "links"
	case run.NamesDirection:
		switch {
		case fault.IsOneWay():
			return "`sides`: sender, then receiver"
		case fault.Family == run.MembershipFamily:
			return "`sides`: old node, then spare"
		}
		return "`sides`: two"
	}
	return "`on`"
}

// faultRow returns the table row of a kind of fault.
func faultRow(fault run.Fault) string {
	var parameters, undoing []string
	for _, parameter := range fault.Required {
		parameters = append(parameters, "`"+string(parameter)+"`")
	}
	for _, parameter := range fault.Optional {
		parameters = append(parameters, "`"+string(parameter)+"` (optional)")
	}
	for _, kind := range fault.UndoneBy {
		undoing = append(undoing, "`"+string(kind)+"`")
	}
	footnote := ""
	if fault.Cuts() {
		footnote = "¹"
	}
	return markdown.Row("`"+string(fault.Kind)+"`"+footnote, fault.Does, targets(fault),
		strings.Join(parameters, ", "), strings.Join(undoing, ", "))
}

// writeSkipped writes a table row for each reason why live runs skip some kinds of faults.
func writeSkipped(page *strings.Builder) {
	var reasons []string
	kinds := map[string][]string{}
	for _, kind := range run.Kinds() {
		why := live.Cannot(kind)
		if why == "" {
			continue
		}
		if kinds[why] == nil {
			reasons = append(reasons, why)
		}
		kinds[why] = append(kinds[why], "`"+string(kind)+"`")
	}
	for _, why := range reasons {
		page.WriteString(markdown.Row(strings.Join(kinds[why], ", "), why))
	}
}
