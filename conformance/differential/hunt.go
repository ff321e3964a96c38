package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"muster/nodes/golden"
	"muster/nodes/golden/replay"
)

// hunt sends sequences to both servers and gathers how their answers differ.
type hunt struct {
	theirs, ours *replay.Player
	// draw makes the sequence of a number.
	draw func(number uint64) sequence
	// jobs is how many are played at once.
	jobs      int
	known     []knownDifference
	addresses atomic.Uint32

	mu    sync.Mutex
	kinds map[string]*kind
	// reasons counts the answers that each known difference explains.
	reasons map[string]int
	tally
}

func newHunt(jobs int, known []knownDifference, draw func(number uint64) sequence) *hunt {
	return &hunt{jobs: jobs, known: known, draw: draw, kinds: map[string]*kind{}, reasons: map[string]int{}}
}

// tally counts answers.
type tally struct {
	// Sequences were played; Failed of them could not be.
	Sequences, Failed int
	// Whole ones differed in nothing but for a reason that is known.
	Whole int
	// Transient counts the sequences whose unknown differences did not recur in a second play.
	Transient int
	// Answers were compared; Alike were the same; Meant differ for a reason that is known.
	Answers, Alike, Meant int
}

// kind is one way in which answers differ.
type kind struct {
	Name  string
	Count int
	// Number is the first sequence's that showed it.
	Number uint64
	// Shortest is the first sequence, once it is reduced.
	Shortest sequence
	// Step is which of the first sequence's answers differs, as recorded: pushes count.
	Step int
	Text string
	// Recorded holds the steps up to that one, with the answers of Nacos.
	Recorded sequence
	// Again says that it came again when it was reduced.
	Again bool
}

// fresh gives a sequence addresses of instances that none before it had, and a token for its names, the same at both
// servers.
func (h *hunt) fresh(s sequence, token string) sequence {
	const pairs = 1 << 16 // of addresses in 198.18.0.0/15, which is reserved for tests
	n := 2 * (h.addresses.Add(1) % pairs)
	replace := []string{"${run}", token}
	for i := range uint32(2) {
		at := n + i
		replace = append(replace, host+fmt.Sprint(i+1), fmt.Sprintf("198.%d.%d.%d", 18+at>>16, at>>8&0xff, at&0xff))
	}
	replacer := strings.NewReplacer(replace...)
	made := make(sequence, len(s))
	for i, step := range s {
		made[i] = []byte(replacer.Replace(string(step)))
	}
	return made
}

// found is a difference between two answers.
type found struct {
	golden.Difference
	// Kind is what it has in common with others like it.
	Kind string
	// Recorded holds the steps up to that one, with the answers of Nacos.
	Recorded sequence
	// Reason is why it is meant; empty if it is not.
	Reason string
}

// unknown says that no reason is known for it.
func (f found) unknown() bool { return f.Reason == "" }

// differ plays a sequence against both and returns how the answers differ, and the number of answers.
func (h *hunt) differ(s sequence) ([]found, int, error) {
	recorded, err := h.theirs.Record(h.fresh(s, fmt.Sprintf("r%07x", rand.Uint32N(1<<28))))
	if err != nil {
		return nil, 0, err
	}
	var differences []found
	meant, parted := map[int]string{}, ""
	played, texts := h.ours.Play(golden.Case{Steps: recorded}), map[int]string{}
	for _, d := range played {
		texts[d.Step] += " " + d.Text
	}
	for _, d := range played {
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

// aboutOutcome are differences from which others follow: what succeeds says something else, in another media type, than
// what is refused, and after a write that only one of the two took there is something else to be seen.
var aboutOutcome = regexp.MustCompile(`: (status|/code:) \d+ recorded, got|recorded, got an? ErrorResponse`)

// run plays sequences until the context ends or so many were played.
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
				h.play(first + number)
			}
		})
	}
	all.Wait()
}

func (h *hunt) play(number uint64) {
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
	h.mu.Lock()
	defer h.mu.Unlock()
	h.Sequences++
	if err != nil {
		h.Failed++
		h.note(found{Kind: "could not be played: " + masked(err.Error()),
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
func (h *hunt) note(f found, number uint64, drawn sequence) {
	if h.kinds[f.Kind] == nil {
		h.kinds[f.Kind] = &kind{Name: f.Kind, Number: number, Shortest: drawn, Step: f.Step, Text: f.Text, Recorded: f.Recorded}
	}
	h.kinds[f.Kind].Count++
}

// worst are the kinds, those that were met most first.
func (h *hunt) worst() []*kind {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.SortedFunc(maps.Values(h.kinds), func(a, b *kind) int {
		return cmp.Or(b.Count-a.Count, strings.Compare(a.Name, b.Name))
	})
}

// variable parts of a difference, and what stands for them in the name of its kind.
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
