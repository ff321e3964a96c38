// Package faultpage writes docs/faults.md, the reference of all faults and defects.
package faultpage

import (
	"fmt"
	"io"
	"strings"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/live"
)

//go:generate sh -c "go run ../../../../cmd/muster scenarios --faults > faults.new && mv faults.new ../../../../docs/faults.md"

const introduction = `# Faults and defects

This page lists every fault that a scenario can inject, and every deliberate defect in muster's node.
[Scenarios](scenarios.md) shows complete files. ` + "`muster scenarios --faults`" + ` prints this page.

Each step of a plan gives a time, the kind of fault, the machines that it targets, and its parameters:

` + "```" + `json
{"at": "15s", "fault": {"kind": "slow-link", "sides": [["leader"], ["others"]], "delay": "150ms"}}
` + "```" + `

Targets are given in ` + "`on`, a list of roles, or in `sides`" + `, a list of such lists. A lasting fault stays
active until a later step undoes it; the tables say which kinds do so. The run folder records every fault. A run
whose faults had no effect does not count as passed.

All faults work on simulated machines. The last column says whether a fault also works on real processes
(` + "`muster live`" + `). If it does not, it is skipped there.
`

const cutsNote = `
Kinds marked ¹ are cuts. A cut drops packets silently. With ` + "`\"rejects\": true`" + ` it answers with a reset, as a
firewall does (simulated only). With a ` + "`period`" + ` it flaps: it is active for half of each period.
With a ` + "`port`" + ` it affects only the packets from or to that port (simulated only). muster's node uses 7848 for
Raft, and 9849 for its other messages to members.
`

const sitesNote = "\n" +
	"A site is a line outside the standard library at which a goroutine synchronizes or makes a system call,\n" +
	"directly or through the standard library. `site` names one (`store.go:88`), or all in a file (`raft.go`),\n" +
	"folder or module (`github.com/hashicorp/raft`). The parameters of `preempt` are:\n\n" +
	"- `share`: the fraction of the sites that is slow at a time. By default it is drawn again each second.\n" +
	"- `delay`: the longest delay, 100 ms by default. Delays are log-uniform from 10 µs on.\n" +
	"- `site`: the only sites that are slow, separated by commas. Without `share`, single lines are slow all " +
	"the time.\n\n" +
	"The run folder records each delay in `delays.jsonl`. For the checkers, these faults last until the last\n" +
	"delayed goroutine has resumed. A fault that delayed no goroutine has had no effect.\n"

const disksNote = "\n" +
	"What survives a crash depends on `\"disk\"` in the scenario's `cluster`:\n\n" +
	"- `\"ext4\"` (the default): unsynced data is lost. Any sync makes all earlier creations, renames and\n" +
	"  removals durable, and a file that is renamed over another is written first.\n" +
	"- `\"strict\"`: a file's name is durable only after its directory is synced, and a sync takes 1 to 4 ms.\n" +
	"  Unsynced data and names may survive in part and out of order. All names are synced once, when the\n" +
	"  cluster has started: at twice the load's `warm_up` (at least 5 s), or at the first fault after the\n" +
	"  warm-up if that is earlier. `\"unsynced_start\": true` leaves that out.\n\n" +
	"On both disks, a sync covers only what was written before it was called. `muster explore` and the hunts\n" +
	"in etcd, NATS and Consul use `\"strict\"` in runs with an even seed.\n\n" +
	"The data folder is `/data` on simulated machines. A node may refuse to start with a folder that was damaged,\n" +
	"wiped or restored. That does not end the run: the node counts as\n" +
	"[dead](obligations.md#faults-that-stay). After a wipe or a restore, `running`\n" +
	"[counts the exit](tolerances.md), and a panic violates it.\n"

const defectsHeading = `
## Defects that are built into the node

Defects show that the checkers catch realistic bugs. ` + "`--defect NAME`" + ` switches one on in every node and client
from the start. The fault ` + "`failpoint`" + ` switches one on during a run.

The last column names the scenario and the properties that detect each defect, or else the command or test that does.
*(varied)* means that the scenario needs different times or a different load than it has in the catalog.
[Exploring](explore.md) shows how long a search takes to find a defect.

| defect | what goes wrong | modelled on | detected by |
|---|---|---|---|
`

// families lists the fault families with their headings.
var families = []struct {
	family run.Family
	title  string
}{
	{run.NetworkFamily, "Network"},
	{run.ClockFamily, "Clocks"},
	{run.MachineFamily, "Machines and their programs"},
	{run.SchedulingFamily, "Goroutines"},
	{run.DiskFamily, "Disks"},
	{run.MembershipFamily, "Membership changes"},
	{run.DefectFamily, "Failpoints"},
}

// Write writes the page as Markdown.
func Write(w io.Writer) error {
	var page strings.Builder
	page.WriteString(introduction)
	for _, f := range families {
		fmt.Fprintf(&page, "\n## %s\n\n| kind | what it does | targets | parameters | undone by | on real processes |\n"+
			"|---|---|---|---|---|---|\n", f.title)
		for _, fault := range run.Faults() {
			if fault.Family == f.family {
				page.WriteString(faultRow(fault))
			}
		}
		switch f.family {
		case run.NetworkFamily:
			page.WriteString(cutsNote)
		case run.SchedulingFamily:
			page.WriteString(sitesNote)
		case run.DiskFamily:
			page.WriteString(disksNote)
		}
	}
	page.WriteString(defectsHeading)
	for _, d := range scenarios.Defects() {
		fmt.Fprintf(&page, "| `%s` | %s | %s | %s |\n", d.Name, d.Does, d.Source, d.Noticed)
	}
	_, err := io.WriteString(w, page.String())
	return err
}

// targets describes how a scenario names the targets of a fault.
func targets(fault run.Fault) string {
	switch fault.Names {
	case run.NamesOne:
		return "`on`: one role"
	case run.NamesNobody:
		return "none"
	case run.NamesSides:
		return "`sides`: two or more"
	case run.NamesLinks:
		return "`sides`: two, or none for all links"
	case run.NamesDirection:
		switch {
		case fault.Cuts:
			return "`sides`: sender, then receiver"
		case fault.Family == run.MembershipFamily:
			return "`sides`: old node, then spare"
		}
		return "`sides`: two"
	}
	return "`on`: one or more roles"
}

// faultRow returns the table row of a kind of fault.
func faultRow(fault run.Fault) string {
	var parameters, undoing []string
	for _, parameter := range fault.Measures {
		parameters = append(parameters, "`"+string(parameter)+"`")
	}
	for _, parameter := range fault.Optional {
		parameters = append(parameters, "`"+string(parameter)+"` (optional)")
	}
	for _, kind := range fault.UndoneBy {
		undoing = append(undoing, "`"+string(kind)+"`")
	}
	footnote := ""
	if fault.Cuts {
		footnote = "¹"
	}
	stage := "yes"
	if why := live.Cannot(fault.Kind); why != "" {
		stage = "no: " + why
	} else if fault.Kind.Family() == run.ClockFamily {
		stage = "only the wall clock of Java servers, through libfaketime"
	}
	return fmt.Sprintf("| `%s`%s | %s | %s | %s | %s | %s |\n", fault.Kind, footnote, fault.Does, targets(fault),
		strings.Join(parameters, ", "), strings.Join(undoing, ", "), stage)
}
