package timeline

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"

	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/reports/plots"
	"muster/reports/timeline/link"
)

// Run is what a timeline shows.
type Run struct {
	plots.Timeline
	Nodes []plots.Lane
	// Applications are the lanes of the providers and consumers.
	Applications []plots.Lane
	History      model.History
	// Operations are what History.Operations returns.
	Operations []model.Operation
	Log        []Line
	Verdicts   []verdict.Verdict
	Messages   run.Messages
	// WrongLists decide which instances come first, after those in the evidence of Verdicts.
	WrongLists []*account.Lapse
	// Addresses maps nodes to the addresses that are shown below their names.
	Addresses map[string]string
}

// Line is something that a node logged, or that an application printed.
type Line struct {
	T                time.Duration
	Node, Name, Text string
}

// limits caps the operations, log lines, messages and lists of providers of a timeline.
type limits struct{ operations, lines, messages, lists int }

// few is the count to which log lines and messages are reduced before any operations are dropped.
const few = 5000

// Pack returns a run as Encode does, in at most room bytes. Of a run with thousands of instances, it keeps
// the services that had most trouble. If the run is still too large, it keeps the part around Messages.Around, the
// first violation or the first fault. The timeline then says that it is partial.
func Pack(r Run, room int) ([]byte, error) {
	operations, kept, all := r.fewerServices(withEvents(r.Operations, r.History))
	lists := listChanges(r.History)
	maximum := limits{
		min(len(operations), 250_000), min(len(r.Log), 50_000), min(len(r.Messages.Messages), 60_000),
		min(len(lists), 50_000),
	}
	for {
		t := r.tables(operations, lists, maximum)
		t.Services = [2]int{kept, all}
		text, err := Encode(t)
		switch {
		case err != nil || len(text) <= room || maximum == limits{}:
			return text, err
		case maximum.messages > few:
			maximum.messages /= 2
		case maximum.lines > few:
			maximum.lines /= 2
		default:
			maximum = limits{
				maximum.operations * 2 / 3, maximum.lines * 2 / 3, maximum.messages * 2 / 3, maximum.lists * 2 / 3,
			}
		}
	}
}

// tables is what assets/data.js reads. Times are microseconds, and texts are indexes into Texts.
type tables struct {
	Lasted int64    `json:"lasted"`
	Nodes  []string `json:"nodes"`
	Texts  []string `json:"texts"`
	// Clock is the time of day at 0 in a live run.
	Clock     *int64            `json:"clock,omitempty"`
	Addresses map[string]string `json:"addresses,omitempty"`
	// Partial holds the time range of each table that does not cover the whole run.
	Partial    map[string][2]int64 `json:"partial"`
	Faults     table               `json:"faults"`
	Roles      table               `json:"roles"`
	Evidence   table               `json:"evidence"`
	Wrong      table               `json:"wrong"`
	Lines      table               `json:"lines"`
	Messages   table               `json:"messages"`
	Operations table               `json:"operations"`
	Versions   table               `json:"versions"`
	// Services holds the number of services in Operations, and in the run.
	Services [2]int `json:"services"`
	// Lists hold version numbers, delta-encoded.
	Lists [][]int64 `json:"lists"`
	// Applications is nil if the run has none.
	Applications *applicationTables `json:"applications,omitempty"`

	texts, lists map[string]int64
	versions     map[version]int64
	latest       map[instanceOf]numbered
}

// table stores rows by column, which compresses better. The first column is delta-encoded.
type table struct {
	Columns [][]int64 `json:"columns"`
	last    int64
}

func (t *table) add(row ...int64) {
	if t.Columns == nil {
		t.Columns = make([][]int64, len(row))
	}
	row[0], t.last = row[0]-t.last, row[0]
	for i, value := range row {
		t.Columns[i] = append(t.Columns[i], value)
	}
}

func (t *tables) text(s string) int64 {
	number, known := t.texts[s]
	if !known {
		number = int64(len(t.Texts))
		t.texts[s], t.Texts = number, append(t.Texts, s)
	}
	return number
}

// Encode returns a value as gzipped JSON in base64, which the script unpacks.
func Encode(value any) ([]byte, error) {
	var packed bytes.Buffer
	out := gzip.NewWriter(&packed)
	err := errors.Join(json.NewEncoder(out).Encode(value), out.Close())
	return base64.StdEncoding.AppendEncode(nil, packed.Bytes()), err
}

func (r Run) tables(operations []operation, lists []heldList, maximum limits) *tables {
	t := &tables{
		Lasted: r.Lasted.Microseconds(), Nodes: []string{}, Lists: [][]int64{}, Partial: map[string][2]int64{},
		texts: map[string]int64{}, lists: map[string]int64{}, versions: map[version]int64{},
		latest: map[instanceOf]numbered{}, Addresses: r.Addresses,
	}
	if !r.Began.IsZero() {
		_, offset := r.Began.Zone()
		t.Clock = new((r.Began.UnixMicro() + int64(offset)*1e6) % (24 * time.Hour).Microseconds())
	}
	for _, w := range r.WrongLists {
		t.Wrong.add(w.From.Microseconds(), w.To.Microseconds(), t.text(w.Viewer),
			t.text(serviceName(w.Listing.Service)), t.text(link.InstanceName(w.Listing.Instance)))
	}
	for _, w := range r.Windows {
		t.Faults.add(w.From.Microseconds(), w.Until.Microseconds(), t.text(w.Label), t.text(string(w.Family)))
	}
	for _, lane := range r.Nodes {
		t.Nodes = append(t.Nodes, lane.Node)
		t.addRoles(lane)
	}
	focus := cmp.Or(r.Messages.Around, t.addEvidence(r.Verdicts))
	if focus == 0 && len(r.Windows) > 0 {
		focus = r.Windows[0].From
	}
	for _, l := range nearest(t, "log lines", r.Log, maximum.lines, focus, func(l Line) time.Duration { return l.T }) {
		t.Lines.add(l.T.Microseconds(), t.text(l.Node), t.text(l.Name), t.text(l.Text))
	}
	changed := func(l heldList) time.Duration { return l.t }
	t.addApplications(r, nearest(t, "lists of providers", lists, maximum.lists, focus, changed))
	invoked := func(o operation) time.Duration { return o.invoked.T }
	t.addOperations(nearest(t, "operations", operations, maximum.operations, focus, invoked))
	if m := r.Messages; len(m.Messages) > 0 && m.Until-m.From < r.Lasted {
		t.Partial["messages"] = [2]int64{m.From.Microseconds(), m.Until.Microseconds()}
	}
	sent := func(m run.Message) time.Duration { return m.Sent }
	t.addMessages(nearest(t, "messages", r.Messages.Messages, maximum.messages, focus, sent))
	return t
}

func (t *tables) addRoles(lane plots.Lane) {
	for _, s := range lane.Stretches {
		t.Roles.add(s.From.Microseconds(), s.Until.Microseconds(), t.text(lane.Node), int64(s.State), t.text(s.Text))
	}
}

// addEvidence adds the evidence of violations, and returns the time of the first piece.
func (t *tables) addEvidence(verdicts []verdict.Verdict) (first time.Duration) {
	for _, v := range verdicts {
		for _, e := range v.Evidence {
			if v.Outcome != verdict.Violated || e.T == 0 {
				continue
			}
			first = cmp.Or(first, e.T)
			service := ""
			if e.Service != nil {
				service = serviceName(*e.Service)
			}
			t.Evidence.add(e.T.Microseconds(), t.text(string(v.Property)), t.text(e.Text), t.text(e.Orders),
				t.text(e.Client), e.Op, t.text(e.Node), t.text(service), t.text(link.InstanceName(e.Instance)))
		}
	}
	return first
}

func (t *tables) addMessages(messages []run.Message) {
	opened := map[int]int{} // exchange: the row of its first message
	for row, m := range messages {
		if _, known := opened[m.Exchange]; !known {
			opened[m.Exchange] = row
		}
		took := int64(-1)
		if m.Arrived > 0 {
			took = m.Arrived.Microseconds() - m.Sent.Microseconds()
		}
		t.Messages.add(m.Sent.Microseconds(), took, t.text(m.From), t.text(m.To), t.text(m.Protocol),
			int64(row-opened[m.Exchange]), t.text(m.Summary), t.text(m.Body), t.text(strings.Join(m.About, "\n")))
	}
}

// nearest returns up to limit rows around focus. If it drops any, it records the range in t.Partial.
func nearest[T any](t *tables, name string, rows []T, limit int, focus time.Duration, at func(T) time.Duration) []T {
	if len(rows) <= limit {
		return rows
	}
	middle, _ := slices.BinarySearchFunc(rows, focus, func(r T, f time.Duration) int { return cmp.Compare(at(r), f) })
	first := max(0, min(middle-limit/2, len(rows)-max(limit, 1)))
	t.Partial[name] = [2]int64{at(rows[first]).Microseconds(), at(rows[first+max(limit, 1)-1]).Microseconds()}
	return rows[first : first+limit]
}
