// Package apidiff sends two builds of a node the same generated requests, without faults, and compares their answers
// and pushes. See docs/reference/comparing.md.
//
//	sequences ──► side by side on each build ──► first difference of each ──► confirm alone ──► reduce
//
// The clients run on the host and operate the sockets of a simulated machine, so they need no guest, and no edit of the
// node changes them. They keep to a timetable, so both builds get each request at the same time.
package apidiff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"muster/internal/runner/simulated"
	"muster/internal/search/requests"
	"muster/model"
	"muster/scenarios"
	"muster/sim"
)

// Options configure a Comparison.
type Options struct {
	// Base and Changed are the two builds. Changed may have coverage probes.
	Base, Changed *simulated.Programs
	// Profile, if not empty, is passed to the nodes. Protocol, if not empty, is the only one that is used.
	Profile  scenarios.Profile
	Protocol model.Protocol
	// Defects are switched on in Changed.
	Defects []string
}

// Comparison compares two builds. It is safe for concurrent use. Close it after the last call.
type Comparison struct {
	options       Options
	base, changed *build

	mutex sync.Mutex
	// grammar has the routes that either build serves. It is nil until the first Batch.
	grammar *requests.Cluster
}

// New returns a comparison, or an error if the programs cannot be compared by their API. It boots nothing yet.
func New(o Options) (*Comparison, error) {
	if !o.Base.SpeaksNacos() || !o.Changed.SpeaksNacos() {
		return nil, errors.New("the nodes do not speak the API of Nacos")
	}
	cluster := scenarios.Cluster{Nodes: nodes}
	if o.Profile != "" {
		cluster.Arguments = []string{"--profile", string(o.Profile)}
	}
	return &Comparison{
		options: o, base: &build{programs: o.Base, cluster: cluster},
		changed: &build{programs: o.Changed, cluster: cluster.With(o.Defects...)},
	}, nil
}

// Close frees the booted clusters.
func (c *Comparison) Close() {
	c.base.close()
	c.changed.close()
}

// Result is the result of a Batch.
type Result struct {
	// Requests counts what each build was sent, without confirmations.
	Requests int
	// Hits are the probes that Changed reached, each once, and including those of booting.
	Hits []sim.Hit
	// Differences are confirmed, of different kinds, and not reduced yet. The one in the shortest sequence is first.
	Differences []Difference
	// Dropped counts the kinds of differences that did not recur in every trial, or on which the base disagreed with
	// itself. Unexamined counts the kinds that the batch had no time left to confirm.
	Dropped, Unexamined int
}

// Difference is a sequence of requests that the two builds answer differently. All its texts are single lines of
// printable characters, with a bounded length.
type Difference struct {
	// Kind is equal for equal differences. It is a clause with the route and the Field.
	Kind string
	// Steps describe the requests and waits. The answer to the last one differs.
	Steps []string
	// Field says where the answers differ, such as "status" or "hosts[].enabled". Base and Changed are its values.
	Field, Base, Changed string
	// Hits are the probes that Changed reached while it ran these steps alone, each with its first time after the boot.
	// Only Reduce sets them.
	Hits []sim.Hit

	sequence named
}

const (
	// nodes is the size of the clusters.
	nodes = 3
	// together is the number of sequences that share a cluster in a batch, and alone the number that get their own.
	together, alone = 64, 3
	// patientEvery is how rare the batches are in which some sequences wait for minutes.
	patientEvery = 3
	// A batch stops confirming after maxConfirmed successes or maxExamined attempts.
	maxConfirmed, maxExamined = 2, 8
	// After one success, it also skips sequences that last longer than this, because they are expensive to confirm.
	maxCheap = 20 * time.Second
)

// Batch sends both builds about 2,000 requests that a seed determines, and confirms the differences. Consecutive seeds
// give the best mix of sequences. With an error, the result may have the differences that were confirmed by then.
func (c *Comparison) Batch(ctx context.Context, seed uint64) (Result, error) {
	groups, err := c.generate(ctx, seed)
	if err != nil {
		return Result{}, err
	}
	var result Result
	var suspects []suspect
	reached := map[int]bool{}
	for i, group := range groups {
		t := trial{boot: int(seed % uint64(len(ages))), seed: seed + uint64(i)<<32}
		base, changed, err := c.play(ctx, t, group)
		if err != nil {
			return Result{}, err
		}
		result.Requests += changed.requests
		for _, hit := range changed.hits {
			if !reached[hit.Probe] {
				reached[hit.Probe], result.Hits = true, append(result.Hits, hit)
			}
		}
		found, err := c.suspects(ctx, t, group, base, changed)
		if err != nil {
			return Result{}, err
		}
		suspects = append(suspects, found...)
	}
	err = c.examine(ctx, suspects, &result)
	return result, err
}

// generate returns a batch's sequences, in groups that share a cluster.
func (c *Comparison) generate(ctx context.Context, seed uint64) ([][]named, error) {
	grammar, err := c.served(ctx)
	if err != nil {
		return nil, err
	}
	draw := rand.New(rand.NewPCG(seed, 0))
	patient := 0
	if seed%patientEvery == patientEvery-1 {
		patient = together / 4
	}
	sequences := grammar.Sequences(draw.Uint64(), together-patient)
	grammar.Patient = true
	sequences = append(sequences, grammar.Sequences(draw.Uint64(), patient)...)
	grammar.Patient, grammar.Alone = false, true
	sequences = append(sequences, grammar.Sequences(draw.Uint64(), alone)...)
	if len(sequences) == 0 {
		return nil, fmt.Errorf("neither build serves a known route or gRPC request, %v after its start", ages[0])
	}
	all := make([]named, len(sequences))
	for i, s := range sequences {
		all[i] = named{steps: s, token: firstToken + i}
	}
	return append([][]named{all[:together]}, slices.Collect(slices.Chunk(all[together:], 1))...), nil
}

// examine confirms one suspect of each kind, the cheapest first, and adds the outcomes to result.
func (c *Comparison) examine(ctx context.Context, suspects []suspect, result *Result) error {
	slices.SortStableFunc(suspects, func(a, b suspect) int { return cmp.Compare(a.lasts, b.lasts) })
	examined := map[string]bool{}
	for _, s := range suspects {
		if examined[s.kind] {
			continue
		}
		examined[s.kind] = true
		confirmed := len(result.Differences)
		if confirmed == maxConfirmed || len(examined) > maxExamined || confirmed > 0 && s.lasts > maxCheap {
			result.Unexamined++
			continue
		}
		d, err := c.confirm(ctx, s.sequence, "")
		switch {
		case err != nil:
			return err
		case d == nil:
			result.Dropped++
		case !slices.ContainsFunc(result.Differences, func(other Difference) bool { return other.Kind == d.Kind }):
			result.Differences = append(result.Differences, *d)
		}
	}
	return nil
}

// play runs sequences side by side on both builds.
func (c *Comparison) play(ctx context.Context, t trial, group []named) (base, changed *transcript, err error) {
	if base, err = c.base.play(ctx, t, group); err == nil {
		changed, err = c.changed.play(ctx, t, group)
	}
	return base, changed, err
}
