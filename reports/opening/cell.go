package opening

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
	"muster/reports/timeline/link"
)

// Cell says what one row did in one column.
type Cell struct {
	Text string
	// Parts are those of Text, each with the link to its lapse. There are none if the cell has no lapse.
	Parts []Linked
	state state
	// narrow, if set, replaces Text where room is short.
	narrow string
	// gist and took make up a shorter text without counts, which suits several runs. took is 0 if it has no time.
	gist string
	took time.Duration
}

// of returns the cell with a link from its text to a lapse, which may be nil.
func (c Cell) of(l *account.Lapse) Cell {
	if l != nil {
		c.Parts = []Linked{{c.Text, LinkTo(*l, c.Text)}}
	}
	return c
}

// during is like of for the calls of some nodes, or the leadership, in a period.
func (c Cell) during(period facts.Span, nodes ...string) Cell {
	focus := link.Focus{From: period.From, To: period.To, Viewers: known(nodes), Label: c.Text}
	c.Parts = []Linked{{c.Text, link.To(focus)}}
	return c
}

// and joins two cells. The result has the gist of the worse.
func (c Cell) and(separator string, next Cell) Cell {
	both := slices.MaxFunc([]Cell{c, next}, compareCells).inFull("%s", c.Text+separator+next.Text).
		orElse("%s", c.narrowed()+separator+next.narrowed())
	both.Parts = slices.Concat(c.AllParts(), []Linked{{Text: separator}}, next.AllParts())
	return both
}

// AllParts returns Parts, or else the text without a link.
func (c Cell) AllParts() []Linked {
	if len(c.Parts) == 0 {
		return []Linked{{Text: c.Text}}
	}
	return c.Parts
}

// state orders cells from the best to the worst.
type state int

const (
	unknown state = iota
	worked
	slowed
	impaired
	stopped
	stuck
)

// Mood returns the cell's CSS class.
func (c Cell) Mood() string {
	return [...]string{
		unknown: "quiet", worked: "good", slowed: "unsure", impaired: "unsure", stopped: "bad", stuck: "bad",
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
	vacancy := l.Vacancy.Length()
	switch {
	case c.Role == account.Down || c.Role == account.Paused:
		return Cell{}
	case l.Node == "":
		return timed(stopped, "no leader for", vacancy).during(l.Vacancy)
	case slices.Contains(c.Nodes, l.Node):
	case c.Role == account.CutOff || c.Role == account.Minority:
		return plain(stopped, "no leader")
	default:
		return Cell{}
	}
	switch took := l.ElectedAt - c.From; {
	case l.Elections > 1:
		return timed(impaired, "no leader for", vacancy).
			inFull("%d elections, no leader for up to %s", l.Elections, Length(vacancy)).
			orElse("%d elections", l.Elections).during(l.Vacancy)
	case l.Elections == 1:
		return timed(impaired, "new leader after", took).inFull("%s elected after %s", l.Node, Length(took)).
			during(facts.Span{From: c.From, To: l.ElectedAt}, l.Node)
	case vacancy > 0:
		return timed(impaired, "no leader for", vacancy).during(l.Vacancy)
	}
	return plain(worked, "same leader").inFull("%s stayed leader", l.Node)
}

// cellOf words the calls of a cell, and what their lists showed.
func cellOf(cell account.Cell, c account.Column) Cell {
	lists := listsCell(cell, c)
	if cell.Use == account.Subscribers {
		if !cell.HasSubscribers && lists.state == worked && lists.took == 0 {
			return plain(unknown, "none here")
		}
		return lists
	}
	switch calls := callsCell(cell, c); {
	case cell.Use != account.Lists || !cell.WasServed():
		return calls
	case calls.state == worked:
		return lists
	case lists.took == 0:
		return calls
	default:
		return calls.and("; ", lists)
	}
}

func callsCell(cell account.Cell, c account.Column) Cell {
	switch {
	case len(cell.Stuck) > 0:
		return stuckCell(cell.Stuck)
	case cell.Calls() > 0 && !cell.WasServed():
		return plain(stopped, "none succeeded").inFull("0 of %d succeeded", cell.Calls()).
			during(cell.Failing, c.Nodes...)
	case len(cell.Stopped) > 0:
		return plain(stopped, "none succeeded at some nodes").inFull("none succeeded at %s", namesOf(cell.Stopped)).
			during(cell.Failing, cell.Stopped...)
	case len(cell.Unconfirmed) > 0:
		return plain(stopped, "a node's last call failed").inFull("last call to %s failed", namesOf(cell.Unconfirmed))
	case cell.Calls() == 0:
		return plain(unknown, "no calls")
	case cell.Recovery != nil:
		return recoveryCell(cell, c)
	}
	return countedCell(cell, c)
}

func stuckCell(lapses []*account.Lapse) Cell {
	text := verdict.NeverRecovered
	var nodes []string
	for _, l := range lapses {
		nodes = append(nodes, l.Viewer)
	}
	first := lapses[0]
	isOther := func(l *account.Lapse) bool { return !l.Calls.IsPartial || callsOf(l) != callsOf(first) }
	if !slices.ContainsFunc(lapses, isOther) {
		text = callsOf(first) + " " + text
	}
	if len(known(nodes)) > 0 {
		text += " at " + namesOf(words.SortedNames(nodes))
	}
	return plain(stuck, verdict.NeverRecovered).inFull("%s", text).of(first)
}

// callsOf names the kind of calls that a partial lapse is about.
func callsOf(l *account.Lapse) string {
	if !l.Calls.IsPartial || len(l.Calls.Kinds) == 0 {
		return ""
	}
	return l.Calls.Kinds[0].Noun() + "s"
}

// qualified adds the calls and the nodes to the text about one lapse of a cell, unless it is about all of them.
func qualified(shown Cell, l *account.Lapse, cell account.Cell) Cell {
	text := strings.TrimSpace(callsOf(l) + " " + shown.Text)
	if len(known(cell.OnlyAt)) > 0 {
		text += " at " + namesOf(cell.OnlyAt)
	}
	return shown.inFull("%s", text).of(l)
}

func recoveryCell(cell account.Cell, c account.Column) Cell {
	l, gist := cell.Recovery, backAfter
	if l.To < l.Calls.ServedAfter {
		gist = backWithin
	}
	return qualified(timed(impaired, gist, l.Calls.ServedAfter-c.From), l, cell)
}

// countedCell words a cell in which some calls succeeded.
func countedCell(cell account.Cell, c account.Column) Cell {
	total, unserved := cell.Calls(), cell.Failed+cell.Open
	counts := plain(worked, "all succeeded").inFull("all %d succeeded", total)
	switch failing := cell.Failing.Length(); {
	case unserved == 1:
		counts = plain(impaired, "one failed").inFull("1 of %d failed", total).during(cell.Failing, c.Nodes...)
	case unserved > 1:
		counts = timed(impaired, "some failed within", failing).
			inFull("%d of %d failed within %s", unserved, total, Length(failing)).
			orElse("%d/%d failed within %s", unserved, total, Length(failing)).during(cell.Failing, c.Nodes...)
	case cell.Slow > 0 && cell.Slowest != nil:
		slowest := cell.Slowest.Calls.Slowest
		counts = timed(slowed, "some took up to", slowest).
			inFull("%d of %d slow, up to %s", cell.Slow, total, Length(slowest)).of(cell.Slowest)
	case total == 1:
		counts = counts.inFull("1 of 1 succeeded")
	}
	l := cell.Outage
	if l == nil || unserved == 0 {
		return counts
	}
	outage := timed(impaired, "stopped for", l.Length())
	if l.To != l.Calls.ServedAfter {
		outage = outage.inFull("stopped for at least %s", Length(l.Length()))
	}
	if l.To > c.To+facts.Noticeable || l.From < c.From {
		outage = outage.inFull("%s, until %s", outage.Text, words.Tenths(l.To))
	}
	if outage = qualified(outage, l, cell); cell.Failing.Length() < l.Length()+facts.LongOutage {
		return outage
	}
	return outage.and("; ", counts)
}

// listsCell words what the lists of a cell showed.
func listsCell(cell account.Cell, c account.Column) Cell {
	if l := cell.CaughtUp; l != nil {
		return timed(impaired, "up to date after", l.To-c.From).of(l)
	}
	all := plain(worked, "up to date")
	for n, f := range cell.Flaws {
		if n == 0 {
			all = flawCell(f)
		} else {
			all = all.and("; ", flawCell(f))
		}
	}
	return all
}

func flawCell(f account.Flawed) Cell {
	l := &f.Worst
	flaw, length := string(l.Kind), Length(l.Length())
	instances, few := words.Counted(f.Instances, flaw+" instance"), fmt.Sprint(f.Instances, " ", flaw)
	shown, times := timed(impaired, "some "+flaw+" for", l.Length()), "for up to "+length
	switch {
	case l.IsExpiry(): // the system works as it should
		shown = timed(worked, "dead ones listed for", l.Length())
	case l.ToTheEnd:
		shown, times = timed(stuck, "some "+flaw+" to the end, for", l.Length()), times+", to the end"
	}
	if l.Kind == account.Dead {
		times = "listed " + times
	}
	if l.Place == account.AtSubscriber {
		times += " at " + viewersOf(f.Viewers)
	}
	if l.Listing.IsPinned {
		times += " (" + ofPinned + ")"
		shown.gist = "some " + flaw + " (" + ofPinned + ") for"
	}
	return shown.inFull("%s %s", instances, times).orElse("%s %s", few, times).of(l)
}

// ofPinned describes the instances of the steady calls, which objectives do not count.
const ofPinned = "of clients tied to one node"

// viewersOf names some subscribers, or counts them.
func viewersOf(names []string) string {
	if len(names) > 3 || slices.ContainsFunc(names, model.IsPinned) {
		return words.Counted(len(names), "subscriber")
	}
	return strings.Join(names, ", ")
}

func compareCells(a, b Cell) int {
	return cmp.Or(cmp.Compare(a.state, b.state), cmp.Compare(a.took, b.took))
}
