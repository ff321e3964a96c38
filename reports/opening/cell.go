package opening

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/words"
)

// Cell says what one row did in one column.
type Cell struct {
	Text  string
	state state
	// narrow, if set, replaces Text where room is short.
	narrow string
	// gist and took make up a shorter text without counts, which suits several runs. took is 0 if it has no time.
	gist string
	took time.Duration
}

// state orders cells from the best to the worst.
type state int

const (
	unknown state = iota
	worked
	untried
	impaired
	stopped
	stuck
)

// Mood returns the cell's CSS class.
func (c Cell) Mood() string {
	return [...]string{
		unknown: "quiet", worked: "good", untried: "quiet", impaired: "unsure", stopped: "bad", stuck: "bad",
	}[c.state]
}

// The gists of a recovery whose time is known, and of one that may have come earlier.
const (
	backAfter  = "back after"
	backWithin = "back within"
)

func (c Cell) isRecovery() bool { return c.gist == backAfter || c.gist == backWithin }

func (c Cell) narrowed() string { return cmp.Or(c.narrow, c.Text) }

func (c Cell) short() string {
	if c.took == 0 {
		return c.gist
	}
	return c.gist + " " + Length(c.took)
}

// plain returns a cell without a time, and timed one whose text ends in a time.
func plain(s state, text string) Cell { return Cell{Text: text, state: s, gist: text} }

func timed(s state, gist string, took time.Duration) Cell {
	return Cell{Text: gist + " " + Length(took), state: s, gist: gist, took: max(took, 1)}
}

// inFull returns the cell with a more exact Text.
func (c Cell) inFull(format string, arguments ...any) Cell {
	c.Text = fmt.Sprintf(format, arguments...)
	c.narrow = ""
	return c
}

// orElse returns the cell with a narrow text.
func (c Cell) orElse(format string, arguments ...any) Cell {
	c.narrow = fmt.Sprintf(format, arguments...)
	return c
}

// Length formats a duration, with tenths below 10 s.
func Length(d time.Duration) string {
	if d.Round(time.Second/10) < 10*time.Second {
		return words.Tenths(max(d, time.Second/10))
	}
	return fmt.Sprintf("%.0f s", d.Seconds())
}

func leaderCell(c account.Column) Cell {
	l := c.Leader
	switch {
	case c.Role == account.Down || c.Role == account.Paused:
		return Cell{}
	case l.Node == "":
		return timed(stopped, "no leader for", cmp.Or(l.Whole, l.Vacant))
	case slices.Contains(c.Nodes, l.Node):
	case c.Role == account.CutOff || c.Role == account.Minority:
		return plain(stopped, "no leader")
	default:
		return Cell{}
	}
	switch {
	case l.Elections > 1:
		return timed(impaired, "new leader in", l.Vacant).
			inFull("%d elections of up to %s", l.Elections, Length(l.Vacant))
	case l.Elections == 1:
		return timed(impaired, "new leader in", l.Vacant).inFull("%s elected in %s", l.Node, Length(l.Vacant))
	case l.Vacant > 0:
		return timed(impaired, "no leader for", l.Vacant)
	}
	return plain(worked, "same leader").inFull("%s stayed leader", l.Node)
}

// cellOf words the calls of a cell, and what their lists showed.
func cellOf(cell account.Cell, c account.Column) Cell {
	calls := callsCell(cell, c)
	switch {
	case calls.state >= stopped:
	case len(cell.Unconfirmed) > 0:
		calls = plain(stopped, "a node's last call failed").inFull("last call to %s failed", namesOf(cell.Unconfirmed))
	case len(cell.Untried) > 0 && calls.state == worked:
		calls = plain(untried, "a node not tried").inFull("not tried at %s", namesOf(cell.Untried))
	case len(cell.Untried) > 0 && cell.Back != nil:
		calls = calls.inFull("%s; not tried at %s", calls.Text, namesOf(cell.Untried))
	}
	switch {
	case cell.Use != account.Lists:
		return calls
	case cell.Flawed == nil && calls.state == worked && cell.Back == nil:
		return plain(worked, "up to date")
	case cell.Flawed == nil:
		return calls
	}
	lists := listsCell(*cell.Flawed, c)
	if calls.state >= impaired {
		return slices.MaxFunc([]Cell{lists, calls}, compareCells).inFull("%s; %s", calls.narrowed(), lists.narrowed())
	}
	return lists
}

func callsCell(cell account.Cell, c account.Column) Cell {
	total := cell.Calls()
	switch {
	case len(cell.Stuck) > 0:
		return stuckCell(cell)
	case !cell.WasTried():
		return plain(unknown, "no calls")
	case !cell.WasServed():
		return plain(stopped, "none succeeded").inFull("0 of %d succeeded", total)
	case len(cell.Stopped) > 0:
		return plain(stopped, "none succeeded at some nodes").inFull("none succeeded at %s", namesOf(cell.Stopped))
	case cell.Back != nil && isMostlyIdle(cell.Back):
		return lateTryCell(countedCell(cell, c), cell.Back)
	case cell.Back != nil && cell.Back.Idle > 0:
		return timed(impaired, backWithin, cell.Back.After)
	case cell.Back != nil:
		return timed(impaired, backAfter, cell.Back.After)
	case cell.Ongoing:
		return outageCell(stopped, cell, c)
	}
	return countedCell(cell, c)
}

func stuckCell(cell account.Cell) Cell {
	text := verdict.NeverRecovered
	if cell.StuckKind != "" {
		text = cell.StuckKind.Noun() + "s " + text
	}
	if len(known(cell.Stuck)) > 0 {
		text += " at " + namesOf(cell.Stuck)
	}
	if back := cell.OthersBack; back != nil {
		text += fmt.Sprintf("; %s %s at %s", backAfter, Length(back.After), namesOf(back.Nodes))
	}
	return plain(stuck, verdict.NeverRecovered).inFull("%s", text)
}

// isMostlyIdle reports whether the time of a recovery says more about the clients than about the nodes.
func isMostlyIdle(r *account.Recovery) bool { return r.Idle >= facts.LongOutage && 2*r.Idle > r.After }

// lateTryCell adds to a cell that some nodes were left alone before their first success.
func lateTryCell(counted Cell, r *account.Recovery) Cell {
	note := fmt.Sprintf(" (%s first tried after %s)", namesOf(r.Nodes), Length(r.Idle))
	if counted.state != worked {
		note = fmt.Sprintf("; %s served by %s", namesOf(r.Nodes), Length(r.After))
	}
	return counted.inFull("%s%s", counted.Text, note).orElse("%s", counted.narrowed())
}

// countedCell words a cell in which some calls succeeded.
func countedCell(cell account.Cell, c account.Column) Cell {
	total := cell.Calls()
	unserved := cell.Failed + cell.Open
	rest := plain(worked, "all succeeded").inFull("all %d succeeded", total)
	switch {
	case unserved == 1:
		rest = plain(impaired, "one failed").inFull("1 of %d failed", total)
	case unserved > 1:
		rest = timed(impaired, "some failed for", cell.Failing).
			inFull("%d of %d failed, over %s", unserved, total, Length(cell.Failing)).
			orElse("%d/%d failed, over %s", unserved, total, Length(cell.Failing))
	case cell.Slow > 0:
		rest = timed(impaired, "some took up to", cell.Slowest).
			inFull("%d of %d slow, up to %s", cell.Slow, total, Length(cell.Slowest))
	case total == 1:
		rest = rest.inFull("1 of 1 succeeded")
	}
	if onlyWaited := unserved == 0; cell.Outage == 0 || onlyWaited {
		return rest
	}
	outage := outageCell(impaired, cell, c)
	if cell.Failing < cell.Outage+facts.LongOutage {
		return outage
	}
	return rest.inFull("%s; %s", outage.Text, rest.narrowed())
}

// outageCell gives the whole length of a cell's outage, with its times if it reaches beyond the column. It names the
// nodes of the outage, if nobody tried the column's others meanwhile.
func outageCell(s state, cell account.Cell, c account.Column) Cell {
	whole := cmp.Or(cell.Whole, &account.Outage{}) // figures.json may be damaged
	gist := "stopped for"
	if whole.IsPartial && cell.Use != account.Heartbeats {
		gist = whole.Title() + " " + gist
	}
	outage := timed(s, gist, whole.Length())
	brief := outage.Text
	if whole.IsOngoing || whole.EndsUnseen {
		outage = outage.inFull("%s, until the last try", brief).orElse("%s", brief)
	} else if cell.Ongoing || whole.From < c.From {
		outage = outage.inFull("%s, until %s", brief, words.Tenths(whole.To)).orElse("%s", brief)
	}
	if tried := known(cell.OutageAt); len(tried) > 0 && len(tried) < len(known(c.Nodes)) {
		return outage.inFull("%s (only %s tried)", brief, namesOf(tried))
	}
	return outage
}

func listsCell(f account.Flawed, c account.Column) Cell {
	instances := words.Counted(f.Instances, f.Flaw+" instance")
	few := fmt.Sprint(f.Instances, " ", f.Flaw)
	longest := Length(f.Whole)
	switch {
	case f.WithinLease: // the system works as it should
		return timed(worked, "dead ones listed for", f.Whole).
			inFull("%s listed for up to %s", instances, longest).
			orElse("%s listed for up to %s", few, longest)
	case f.ToTheEnd:
		return plain(stuck, "some "+f.Flaw+" to the end").
			inFull("%s for up to %s, to the end", instances, longest).
			orElse("%s for up to %s, to the end", few, longest)
	case f.IsRecovery(c):
		return timed(impaired, "up to date after", f.Until-c.From)
	}
	return timed(impaired, "some "+f.Flaw+" for", f.Whole).
		inFull("%s for up to %s", instances, longest).
		orElse("%s for up to %s", few, longest)
}

func compareCells(a, b Cell) int {
	return cmp.Or(cmp.Compare(a.state, b.state), cmp.Compare(a.took, b.took))
}
