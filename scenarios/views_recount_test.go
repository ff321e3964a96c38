package scenarios_test

import (
	"cmp"
	"fmt"
	"html"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/model/words"
	"muster/reports"
	"muster/reports/opening"
	"muster/scenarios"
	"muster/sim/trace"
)

// withZones is a drawn scenario with zones, and with objectives that some runs miss.
const withZones = `
name: drawn-zones
cluster: {zones: {east: [n1, n2], west: [n3]}}
load: {ephemeral_clients: 6, persistent_clients: 3, subscribers: 2, operations_per_second: 6}
objectives: {dead_listed: 40s, live_missing: 10s, change_delay: 15s, write_outage: 5s, read_outage: 5s}
zone_objectives: {west: {write_outage: 8s}, subscribers: {change_delay: 10s}}
draw: {from: 12s, until: 62s, kinds: [partition, isolate, zone, kill, crash, pause, clock-jump, slow-link]}
`

// Each figure on the screen, the page, the index and the summary of a run is that of a lapse, each lapse is in the
// history, and two figures about the same thing are equal. Every second run has zones and objectives.
func TestViewsOfDrawnRunsAgreeWithTheLapses(t *testing.T) {
	slow.Test(t, "it makes a run for each plan")
	plain, err := scenarios.Find("anything-goes")
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "zones.yaml")
	require.NoError(t, os.WriteFile(file, []byte(withZones), 0o600))
	zoned, err := scenarios.ReadFile(file)
	require.NoError(t, err)
	for i := range uint64(slow.Size(10, 100)) {
		scenario, seed := []scenarios.Scenario{plain, zoned[0]}[i%2], *seedFlag+1+i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			_, folder := runOnce(t, scenario, seed, trace.None)
			_, _, err := checker.JudgeFolder(t.Context(), folder)
			require.NoError(t, err)
			recountViews(t, folder)
		})
	}
}

func recountViews(t *testing.T, folder run.Folder) {
	recountTable(t, folder)
	r := readRecords(t, folder)
	result, err := reports.ReadResult(folder)
	require.NoError(t, err)
	v := views{T: t, Result: result, lapses: result.Figures.Account.Lapses}
	r.onTheClientsSides().recountCalls(t, v.lapses)
	r.recountLists(t, v.lapses)
	v.compareImpacts()
	v.compareValues()

	var screen, summary strings.Builder
	out := run.Folder(t.TempDir())
	require.NoError(t, reports.Table(&screen, []reports.Result{result}, false))
	require.NoError(t, reports.WriteMarkdown(&summary, []reports.Result{result}, string(out), ""))
	require.NoError(t, reports.WriteRun(t.Context(), folder))
	require.NoError(t, reports.WriteIndex(string(out), []run.Folder{folder}))
	page, _, _ := strings.Cut(readPage(t, folder.Path(run.ReportFile)), `<figure id="overview">`)
	index := readPage(t, out.Path(reports.IndexFile))
	linked := v.checkLinks(page)
	assert.Subset(t, linked, v.checkLinks(index), "the index says what the page does")
	for name, text := range map[string]string{
		"screen": screen.String(), "summary": summary.String(), "page": textOf(page), "index": textOf(index),
	} {
		v.checkTimes(name, text, linked)
	}
	for _, h := range result.Figures.Account.Harms {
		sentence := opening.Harm(h)
		assert.True(t, h.InTable || slices.Contains(linked, sentence), "the page lacks %s", sentence)
		assert.False(t, len(h.Worst.Misses) > 0 && strings.Contains(sentence, "(allowed"), sentence)
	}
}

func readPage(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return strings.ReplaceAll(html.UnescapeString(string(text)), "\u00a0", " ")
}

var (
	pageMarkup = regexp.MustCompile(`(?s)<style>.*?</style>|<script>.*?</script>|<[^>]*>`)
	link       = regexp.MustCompile(`<a class="lapse" href="[^"#]*#timeline\?([^"]*)">(.*?)</a>`)
	// timeFigure matches a time, also across the end of a line.
	timeFigure = regexp.MustCompile(`\b(\d+(?:\.\d+)?)\s+(m?s)\b`)
)

func textOf(page string) string { return pageMarkup.ReplaceAllString(page, " ") }

func timesIn(text string) (all []string) {
	for _, found := range timeFigure.FindAllStringSubmatch(text, -1) {
		all = append(all, found[1]+" "+found[2])
	}
	return all
}

// views compares what people read with the lapses.
type views struct {
	*testing.T
	reports.Result
	lapses []*account.Lapse
}

// formats returns the ways in which some times are written.
func formats(times ...time.Duration) (all []string) {
	for _, d := range times {
		all = append(all, opening.Length(d), words.Tenths(d), words.Bound(d),
			verdict.FormatImpact(float64(d.Microseconds())/1000, verdict.UnitTime))
	}
	return all
}

// checkLinks checks that each link of a page leads to lapses, and that its figures are theirs. It returns their texts.
func (v views) checkLinks(page string) (texts []string) {
	for _, found := range link.FindAllStringSubmatch(page, -1) {
		query, err := url.ParseQuery(found[1])
		require.NoError(v, err)
		text := found[2]
		texts = append(texts, text)
		period := facts.Span{From: seconds(query.Get("start") + "s"), To: seconds(query.Get("end") + "s")}
		if strings.Contains(text, "leader") || strings.Contains(text, "elect") { // recountLeader checks the period
			assert.Subset(v, formats(period.Length()), timesIn(text))
			continue
		}
		own := v.timesOf(period, query["viewer"], query.Get("address"))
		said := timesIn(text)
		if strings.HasPrefix(text, "Your objective") { // its limit, a range and a timer follow
			said = said[:1]
		}
		if assert.NotEmpty(v, own, "%s leads to no lapse: %v", text, query) {
			assert.Subset(v, formats(own...), said, "%s: %v", text, query)
		}
	}
	return texts
}

// timesOf returns the times of the lapse that lasts for a period at some viewers, or of the series of calls that does.
func (v views) timesOf(period facts.Span, viewers []string, address string) (all []time.Duration) {
	isNear := func(a, b time.Duration) bool { return (a - b).Abs() <= time.Microsecond }
	var begins, ends bool
	for _, c := range v.Figures.Paths.Columns() { // a cell has only a part of a series
		begins, ends = begins || isNear(c.From, period.From), ends || isNear(c.To, period.To)
	}
	for _, l := range v.lapses {
		isThere := len(viewers) == 0 || l.Place == account.AtClients || slices.Contains(viewers, l.Viewer)
		if !isThere || !strings.HasPrefix(l.Listing.Instance, address) || l.IsOfCalls() != (address == "") {
			continue
		}
		hasStart := isNear(l.From, period.From) || isNear(l.To-l.Length(), period.From)
		begins, ends = begins || hasStart, ends || isNear(l.To, period.To)
		if !hasStart || !isNear(l.To, period.To) {
			continue
		}
		all = append(all, l.Length(), l.Calls.Slowest, l.From, l.To, l.To-l.Length(),
			max(l.To, l.Calls.ServedAfter)-l.Calls.ServedBefore)
		for _, c := range v.Figures.Paths.Columns() {
			all = append(all, l.To-c.From, l.Calls.ServedAfter-c.From)
		}
		for _, h := range v.Figures.Account.Harms { // it begins and ends with other lapses
			if h.Worst.Span() == l.Span() && v.isSpanOfLapses(h) {
				all = append(all, h.From, h.To)
			}
		}
	}
	if address == "" && begins && ends {
		all = append(all, period.Length(), period.From, period.To)
	}
	return all
}

func (v views) isSpanOfLapses(h account.Harm) bool {
	has := func(accepts func(*account.Lapse) bool) bool {
		return slices.ContainsFunc(v.lapses, func(l *account.Lapse) bool { return l.Kind == h.Kind && accepts(l) })
	}
	return has(func(l *account.Lapse) bool { return l.From == h.From }) &&
		has(func(l *account.Lapse) bool { return l.To == h.To })
}

// limits returns the texts of the objectives' limits.
func (v views) limits() (all []string) {
	for _, o := range v.Verdicts {
		if o.Objective != nil {
			all = append(all, formats(time.Duration(o.Objective.Limit*1e6))...)
		}
	}
	return all
}

// checkTimes checks that each time in a view is one of a checked link, of a fault or a column, or of an impact.
func (v views) checkTimes(name, text string, linked []string) {
	table := v.Figures.Paths
	known := slices.Concat(timesIn(strings.Join(linked, "\n")), v.limits(), formats(v.Result.Run.Lasted))
	for _, f := range slices.Concat(table.Faults, table.OtherFaults) {
		known = append(known, timesIn(f.Sentence)...)
	}
	for _, c := range table.Columns() {
		known = append(known, formats(c.From, c.To)...)
	}
	for _, o := range v.Verdicts {
		if o.Objective != nil { // compareImpacts checks the figure
			known = append(known, timesIn(o.Reason)...)
			for _, e := range slices.Concat(o.Before.Events, o.Before.Troubles) {
				known = append(known, timesIn(e.Text)...)
			}
			if m := o.Objective.Measured; m != nil {
				known = append(known, formats(time.Duration(*cmp.Or(m.AtSubscribers, &m.Value)*1e6))...)
				known = append(known, timesIn(fmt.Sprint(cmp.Or(m.Timer, &verdict.Timer{})))...)
			}
		}
		known = append(known, timesIn(o.Unjudged+" "+o.Unchecked)...)
		for _, e := range o.Excused {
			known = append(known, formats(e.Length)...)
		}
	}
	for _, u := range v.Figures.Account.Unobserved {
		known = append(known, timesIn(u.String())...)
	}
	for _, o := range v.Omitted {
		known = append(known, timesIn(o.What+" "+o.Why)...)
	}
	known = append(known, timesIn(v.Result.Run.Claim)...)
	for _, found := range timesIn(text) {
		assert.Contains(v, known, found, "the %s has another time:\n%s", name, strings.Join(strings.Fields(text), " "))
	}
}

// kindsOfImpacts maps the impacts that are the length of a lapse to its kind.
var kindsOfImpacts = map[verdict.Property]account.Kind{
	"dead_listed": account.Dead, "dead_healthy": account.DeadHealthy, "unreachable_listed": account.Unreachable,
	"live_missing": account.Missing, "live_unhealthy": account.Unhealthy, "write_outage": account.Stopped,
	"read_outage": account.Stopped,
}

// compareImpacts checks that each impact is the longest of its lapses, so that no harm or cell says more, and that a
// harm says as much if it misses its objective.
func (v views) compareImpacts() {
	for _, impact := range v.Figures.Impacts {
		figure, zone := impact.Name.Split()
		kind, isOfLapses := kindsOfImpacts[figure]
		if !isOfLapses {
			continue
		}
		var longest time.Duration
		for _, l := range v.lapses {
			isThere := zone == "" || zone == l.Zone || zone == measure.Subscribers && l.Place == account.AtSubscriber
			isOfUse := kind != account.Stopped || l.Use != account.Heartbeats && l.Use != account.Others &&
				(l.Use == account.Writes) == (figure == "write_outage")
			isUsualDelay := kind == account.Missing && l.Listing.AwaitsWrite && !l.Listing.IsLate
			if l.Kind == kind && isThere && isOfUse && !l.Listing.IsPinned && !isUsualDelay {
				longest = max(longest, l.Length())
			}
		}
		assert.InDelta(v, longest.Seconds()*1000, impact.Value, 0.001, impact.Name)
	}
	for _, o := range v.Verdicts {
		if o.Objective == nil {
			continue
		}
		var longest time.Duration
		for _, h := range v.Figures.Account.Harms {
			if slices.Contains(h.Worst.Misses, string(o.Property)) {
				longest = max(longest, h.Length)
			}
		}
		if o.Outcome == verdict.Violated {
			assert.GreaterOrEqual(v, longest.Seconds()*1000+0.001, o.Objective.Measured.Value, o.Property)
		} else {
			assert.Zero(v, longest, o.Property)
		}
	}
}

// compareValues checks that comparisons use the table's figures for the convergence and for a failover.
func (v views) compareValues() {
	table := v.Figures.Paths
	for _, f := range v.Figures.Values {
		if f.Name != "convergence_ms" {
			continue
		}
		at := slices.IndexFunc(table.After.Cells, func(c account.Cell) bool {
			return c.Row == account.Row{Path: account.Distro, Use: account.Lists}
		})
		if cell := table.After.Cells[at]; len(cell.Flaws) == 0 {
			caughtUp := cmp.Or(cell.CaughtUp, &account.Lapse{To: table.After.From})
			assert.InDelta(v, (caughtUp.To-table.After.From).Seconds()*1000, f.Value, 0.001)
		}
	}
	for _, failover := range v.Figures.Failovers {
		side := table.Sides[0]
		isShown := side.Role == account.Majority && (side.From-time.Duration(failover.At*1e6)).Abs() < time.Microsecond
		if back := side.Cells[0].Recovery; isShown && back != nil && failover.Write != nil {
			// The cell waits for the node that came back last.
			assert.LessOrEqual(v, *failover.Write, (back.Calls.ServedAfter-side.From).Seconds()*1000+0.001)
		}
	}
}

// seconds parses "2.5 s".
func seconds(text string) time.Duration {
	d, _ := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return d
}
