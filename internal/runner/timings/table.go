package timings

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"muster/model/timing"
)

// measured returns the real cluster's samples and the reasons for differences.
var measured = sync.OnceValue(read)

//go:embed measured.json
var measuredFile []byte

//go:embed reasons.json
var reasonsFile []byte

type measurements struct {
	// Source describes the measurement's set-up.
	Source string `json:"source"`
	Rows   []struct {
		timing.Key
		timing.Samples
		Unit string `json:"unit"`
	} `json:"rows"`
	reasons []reason
}

// reason explains a difference between simulated and measured rows.
type reason struct {
	Because string      `json:"because"`
	Kind    timing.Kind `json:"kind"`
	// Of selects the rows, by a prefix of each field.
	Of []timing.Key `json:"of"`
}

func (r reason) matches(row timing.Row) bool {
	return slices.ContainsFunc(r.Of, func(k timing.Key) bool {
		return strings.HasPrefix(row.Experiment, k.Experiment) && strings.HasPrefix(row.Quantity, k.Quantity) &&
			strings.HasPrefix(row.At, k.At)
	})
}

func read() measurements {
	var m measurements
	if err := json.Unmarshal(measuredFile, &m); err != nil {
		panic(fmt.Sprintf("timings: invalid embedded measured.json: %v", err))
	}
	if err := json.Unmarshal(reasonsFile, &m.reasons); err != nil {
		panic(fmt.Sprintf("timings: invalid embedded reasons.json: %v", err))
	}
	return m
}

// Source describes how the real cluster was measured.
func Source() string { return measured().Source }

// Measured returns the keys of the real cluster's samples.
func Measured() []timing.Key {
	var keys []timing.Key
	for _, r := range measured().Rows {
		keys = append(keys, r.Key)
	}
	return keys
}

// Table pairs simulated samples with the measured ones. Rows follow the order of Catalog. Within an experiment, the
// measured quantities come first.
func Table(simulated map[timing.Key]timing.Samples) []timing.Row {
	rest := maps.Clone(simulated)
	ran := map[string]bool{}
	for key := range simulated {
		ran[key.Experiment] = true
	}
	var rows []timing.Row
	for _, r := range measured().Rows {
		if ran[r.Experiment] {
			rows = append(rows, timing.Row{Key: r.Key, Unit: r.Unit, Measured: r.Samples, Simulated: simulated[r.Key]})
		}
		delete(rest, r.Key)
	}
	for _, key := range slices.SortedFunc(maps.Keys(rest), func(a, b timing.Key) int {
		return strings.Compare(a.String(), b.String())
	}) {
		rows = append(rows, timing.Row{Key: key, Unit: unitOf(key), Simulated: rest[key]})
	}
	for i := range rows {
		rows[i].Reason, rows[i].Kind = measured().reasonFor(rows[i])
	}
	order := map[string]int{}
	for i, e := range Catalog() {
		order[e.Name] = i
	}
	slices.SortStableFunc(rows, func(a, b timing.Row) int { return order[a.Experiment] - order[b.Experiment] })
	return rows
}

// unitOf returns the unit of a quantity of which the real cluster has no samples.
func unitOf(key timing.Key) string {
	switch {
	case strings.Contains(key.Quantity, "writes"):
		return "writes"
	case strings.Contains(key.Quantity, "instances removed"), strings.Contains(key.Quantity, "instances turned"),
		strings.Contains(key.Quantity, "missing in pushes"):
		return "instances"
	case strings.HasPrefix(key.Quantity, "subscribers"):
		return "subscribers"
	}
	return ""
}

// reasonFor returns the first reason that matches a row that needs a reason, and its kind.
func (m measurements) reasonFor(row timing.Row) (because string, kind timing.Kind) {
	if !row.Differs() {
		return "", ""
	}
	for _, r := range m.reasons {
		if r.matches(row) {
			return r.Because, r.Kind
		}
	}
	return "", ""
}

// Merge adds the samples of one run to the samples of earlier runs.
func Merge(into, more map[timing.Key]timing.Samples) {
	for key, samples := range more {
		all := into[key]
		all.Values = append(all.Values, samples.Values...)
		all.Never += samples.Never
		into[key] = all
	}
}
