package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"muster/internal/search/requests"
	"muster/nodes/golden"
	"muster/nodes/golden/replay"
)

// hunt sends sequences to both servers and collects the differences between their answers.
type hunt struct {
	theirs, ours *replay.Player
	// draw generates the sequence with a given number.
	draw func(number uint64) requests.Sequence
	// jobs is how many sequences run at once.
	jobs      int
	known     []knownDifference
	addresses atomic.Uint32

	mu    sync.Mutex
	kinds map[string]*kind
	// reasons counts the answers that each known difference explains.
	reasons map[string]int
	tally
}

func newHunt(jobs int, known []knownDifference, draw func(number uint64) requests.Sequence) *hunt {
	return &hunt{jobs: jobs, known: known, draw: draw, kinds: map[string]*kind{}, reasons: map[string]int{}}
}

// tally holds the totals of a run.
type tally struct {
	// Sequences includes the sequences that could not be run.
	Sequences int
	// Whole counts the sequences without unknown differences.
	Whole int
	// Transient counts the sequences whose unknown differences did not recur in a second run.
	Transient int
	// Answers counts all answers, Alike the identical answers, and Meant the answers that differ for a known reason.
	Answers, Alike, Meant int
}

// kind is one way in which answers differ.
type kind struct {
	Name  string
	Count int
	// Number is the first sequence that showed it.
	Number uint64
	// Shortest is the first sequence, once it is reduced.
	Shortest requests.Sequence
	// Step is the index of the differing step in the recording, which includes pushes.
	Step int
	Text string
	// Recorded holds the steps up to the differing step, with the answers of Nacos.
	Recorded []json.RawMessage
	// Again is set if the difference recurred during reduction.
	Again bool
}

// fresh returns steps with unused instance addresses, and with token in their names.
func (h *hunt) fresh(s []json.RawMessage, token string) []json.RawMessage {
	const pairs = 1 << 16 // of addresses in 198.18.0.0/15, which is reserved for tests
	n := 2 * (h.addresses.Add(1) % pairs)
	replace := []string{"${run}", token}
	for i := range uint32(2) {
		at := n + i
		replace = append(replace, requests.Host+fmt.Sprint(i+1),
			fmt.Sprintf("198.%d.%d.%d", 18+at>>16, at>>8&0xff, at&0xff))
	}
	replacer := strings.NewReplacer(replace...)
	made := make([]json.RawMessage, len(s))
	for i, step := range s {
		made[i] = []byte(replacer.Replace(string(step)))
	}
	return made
}

// found is a difference between two answers.
type found struct {
	golden.Difference
	// Kind is the text without its variable parts.
	Kind string
	// Recorded holds the steps up to the differing step, with the answers of Nacos.
	Recorded []json.RawMessage
	// Reason is empty for an unknown difference.
	Reason string
}

func (f found) unknown() bool { return f.Reason == "" }

// differ runs a sequence against both servers and returns the differences and the number of answers.
func (h *hunt) differ(s requests.Sequence) ([]found, int, error) {
	recorded, err := h.theirs.Record(h.fresh(s.JSON(), fmt.Sprintf("r%07x", rand.Uint32N(1<<28))))
	if err != nil {
		return nil, 0, err
	}
	var differences []found
	meant, parted := map[int]string{}, ""
	replayed, texts := h.ours.Play(golden.Case{Steps: recorded}), map[int]string{}
	for _, d := range replayed {
		texts[d.Step] += " " + d.Text
	}
	for _, d := range replayed {
		step := string(recorded[d.Step])
		f := found{Difference: d, Kind: masked(d.Text), Recorded: recorded[:d.Step+1]}
		f.Reason = cmp.Or(reason(h.known, f.Kind, step+texts[d.Step], recorded[:d.Step]), parted)
		if f.Reason != "" && aboutOutcome.MatchString(d.Text) {
			meant[d.Step] = f.Reason
			if !strings.Contains(step, `"method":"GET"`) {
				parted = f.Reason
			}
		}
		differences = append(differences, f)
	}
	for i, f := range differences {
		differences[i].Reason = cmp.Or(f.Reason, meant[f.Step])
	}
	return differences, len(recorded), nil
}

// aboutOutcome matches a difference in success or failure. A known reason for it also covers the rest of that answer
// and, after a write, the rest of the sequence.
var aboutOutcome = regexp.MustCompile(`: (status|/code:) \d+ recorded, got|recorded, got an? ErrorResponse`)

// run runs count sequences, or fewer if the context ends first.
func (h *hunt) run(ctx context.Context, first, count uint64) {
	var next atomic.Uint64
	var all sync.WaitGroup
	for range h.jobs {
		all.Go(func() {
			for ctx.Err() == nil {
				number := next.Add(1) - 1
				if number >= count {
					return
				}
				h.try(ctx, first+number)
			}
		})
	}
	all.Wait()
}

func (h *hunt) try(ctx context.Context, number uint64) {
	drawn := h.draw(number)
	differences, answers, err := h.differ(drawn)
	suspect := slices.ContainsFunc(differences, found.unknown)
	if suspect { // keep only what recurs: the rest is due to timing or to other sequences
		again, _, err := h.differ(drawn)
		if err == nil {
			differences = slices.DeleteFunc(differences, func(f found) bool {
				return f.unknown() && !slices.ContainsFunc(again, func(other found) bool {
					return other.Kind == f.Kind
				})
			})
		}
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return // the interrupt has stopped the servers, too
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.Sequences++
	if err != nil {
		h.note(found{Kind: "could not be run: " + masked(err.Error()),
			Difference: golden.Difference{Text: err.Error()}}, number, drawn)
		return
	}
	h.Answers += answers
	differing, meant := map[int]bool{}, map[int]string{}
	for _, d := range differences {
		if d.unknown() {
			differing[d.Step] = true
		} else {
			meant[d.Step] = d.Reason
		}
	}
	for step := range differing {
		delete(meant, step)
	}
	h.Alike += answers - len(differing) - len(meant)
	h.Meant += len(meant)
	for _, why := range meant {
		h.reasons[why]++
	}
	if first := slices.IndexFunc(differences, found.unknown); first >= 0 {
		h.note(differences[first], number, drawn)
	} else if suspect {
		h.Transient++
	} else {
		h.Whole++
	}
}

// note counts a difference of a sequence.
func (h *hunt) note(f found, number uint64, drawn requests.Sequence) {
	if h.kinds[f.Kind] == nil {
		h.kinds[f.Kind] = &kind{
			Name: f.Kind, Number: number, Shortest: drawn, Step: f.Step, Text: f.Text, Recorded: f.Recorded,
		}
	}
	h.kinds[f.Kind].Count++
}

// worst returns the kinds, most frequent first.
func (h *hunt) worst() []*kind {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.SortedFunc(maps.Values(h.kinds), func(a, b *kind) int {
		return cmp.Or(b.Count-a.Count, strings.Compare(a.Name, b.Name))
	})
}

// variable lists the parts of a difference that masked replaces.
var variable = []struct {
	find *regexp.Regexp
	put  string
}{
	{regexp.MustCompile(`^step \d+ `), ""},
	{regexp.MustCompile(`\br[0-9a-f]{7}\b`), "RUN"},
	{regexp.MustCompile(`198\.1[89]\.\d+\.\d+`), "IP"},
	{regexp.MustCompile(`\?\S*: `), "?…: "},
	{regexp.MustCompile(`/\d+`), "/*"},
	{regexp.MustCompile(`\d{10,}`), "NUMBER"},
	{regexp.MustCompile(`(For input string: \S*").*`), "$1…"},
	{regexp.MustCompile(`x{50,}`), "xxx…"},
}

func masked(text string) string {
	for _, each := range variable {
		text = each.find.ReplaceAllString(text, each.put)
	}
	return text
}
