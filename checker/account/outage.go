package account

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// Outage is a time in which some calls were tried, and none succeeded. It begins with the first call that failed or
// took a second, or with the fault that came within a second of that call. It ends with the next success, or else with
// the last failure.
//
//	fault            |===================================
//	calls   [ok]      [-- failed --] [-- failed --]  [ok]
//	outage           [==================================]
type Outage struct {
	// Row, Node and Client say which calls it is about. Each that is empty stands for all.
	Row
	Node   string `json:"node,omitempty"`
	Client string `json:"client,omitempty"`
	// Kinds are those of the calls that were tried. IsPartial is set if there is one, and the row's other calls
	// succeeded meanwhile.
	Kinds     []facts.Kind `json:"kinds,omitempty"`
	IsPartial bool         `json:"partial,omitempty"`
	// TriedAt are the nodes that were tried. The unknown node is "".
	TriedAt []string `json:"tried_at,omitempty"`

	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// Calls counts the calls that failed or took a second. HasFewCalls is set if they are too few to show that the
	// nodes did not serve: fewer than five over a second, and fewer than three over five seconds.
	Calls       int  `json:"calls_count"`
	HasFewCalls bool `json:"few_calls,omitempty"`
	// EndsUnseen is set if a later call succeeded, but nobody had called for a while. To is then the last failure.
	EndsUnseen bool `json:"ends_unseen,omitempty"`
	// IsOngoing is set if no later call succeeded. NeverRecovered is set if, besides, the calls had to succeed.
	IsOngoing      bool `json:"ongoing,omitempty"`
	NeverRecovered bool `json:"never_recovered,omitempty"`

	Standing Standing `json:"standing,omitempty"`
	// Excuse names the tolerance or the known failure, if the outage is Excused.
	Excuse string `json:"excuse,omitempty"`

	// Troubled are the calls that Calls counts, in the order of invocation. They are not stored.
	Troubled []*model.Operation `json:"-"`
}

// Span returns the outage's times.
func (o Outage) Span() facts.Span { return facts.Span{From: o.From, To: o.To} }

// Length returns for how long the outage lasted.
func (o Outage) Length() time.Duration { return o.To - o.From }

// Notable reports whether the outage is worth naming.
func (o Outage) Notable() bool { return !o.HasFewCalls || o.Length() >= facts.Noticeable }

// IsNarrow reports whether an outage of the cluster says little about the nodes that were not tried: it has few calls,
// or those nodes served other calls meanwhile.
func (o Outage) IsNarrow() bool { return o.HasFewCalls || o.IsPartial }

// Has reports whether calls of a kind were tried in the outage.
func (o Outage) Has(kind facts.Kind) bool { return slices.Contains(o.Kinds, kind) }

// Title names the calls that stopped: "Raft writes", or "metadata updates" if the outage is partial.
func (o Outage) Title() string {
	if o.IsPartial {
		return o.Kinds[0].Noun() + "s"
	}
	return o.Row.Title()
}

// Standing says how an outage was judged.
type Standing string

// The standings.
const (
	// ByDesign is for calls that a node cannot serve, as in a minority or while it is down.
	ByDesign Standing = "by design"
	// WithinBound is for calls that failed while the cluster had time to recover, or too briefly to count.
	WithinBound Standing = "within its bound"
	// NotJudged is for calls about which the system promises nothing, or which no check has judged.
	NotJudged Standing = "not judged"
	// Excused is for a violation that a tolerance or a known failure accepts.
	Excused  Standing = "excused"
	Violated Standing = "violated"
)

// Standings lists them from the least to the most serious. An outage has the most serious one of its calls,
// except that the majority of them decides between the first two.
var Standings = []Standing{ByDesign, WithinBound, NotJudged, Excused, Violated}
