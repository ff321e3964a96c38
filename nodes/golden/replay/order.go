package replay

import (
	"context"
	"strings"
	"sync"

	"muster/nodes/golden"
)

// Order says what to play, and how.
type Order struct {
	// Files are names that golden.Files knows.
	Files []string
	// Only, if not empty, leaves out all cases whose names, file/case, it is no part of.
	Only string
	// SideBySide is how many cases are played at once: one after the other if less than 2.
	SideBySide int
	// Plays is how often a case that does not match strictly is played at most: once if less than 2. A busy machine may
	// be late; and some recordings hold only if no periodic task of the nodes comes between two steps, such as the
	// verification that tells a peer of a new list early.
	Plays int
	// Meant are cases that are known not to match, by file/case: they are played once.
	Meant map[string]string
	// Done, if not nil, is told each result as soon as it is there, one at a time.
	Done func(golden.Result)
}

// PlayAll plays recordings and returns the results in their order. Once the context has ended it begins no further
// case, and returns its error.
func (p *Player) PlayAll(ctx context.Context, o Order) ([]golden.Result, error) {
	var results []golden.Result
	var cases []golden.Case
	for _, file := range o.Files {
		recorded, err := golden.Read(file)
		if err != nil {
			return nil, err
		}
		for _, c := range recorded {
			r := golden.Result{File: file, Case: c.ID, About: c.About, Topic: golden.Topic(file, c)}
			if strings.Contains(r.Name(), o.Only) {
				results, cases = append(results, r), append(cases, c)
			}
		}
	}
	var telling sync.Mutex
	var all sync.WaitGroup
	slots := make(chan struct{}, max(o.SideBySide, 1))
	for i := range results {
		slots <- struct{}{}
		if ctx.Err() != nil {
			break
		}
		all.Go(func() {
			defer func() { <-slots }()
			p.judge(&results[i], cases[i], o)
			if o.Done != nil {
				telling.Lock()
				defer telling.Unlock()
				o.Done(results[i])
			}
		})
	}
	all.Wait()
	return results, ctx.Err()
}

// judge plays a case as often as it takes.
func (p *Player) judge(r *golden.Result, c golden.Case, o Order) {
	r.Outcome = golden.Skipped
	if c.Members != "" && len(p.nodes) != members {
		return
	}
	plays := max(o.Plays, 1)
	if _, known := o.Meant[r.Name()]; known {
		plays = 1
	}
	defer func() {
		if r.Outcome != golden.Strict && c.Nodes() > len(p.nodes) {
			r.Outcome = golden.Skipped
		}
	}()
	for range plays {
		r.Plays++
		r.Differences = p.Play(c)
		switch {
		case len(r.Differences) == 0:
			r.Outcome = golden.Strict
			return
		case alike(r.Differences):
			r.Outcome = golden.Compatible
		default:
			r.Outcome = golden.Different
		}
	}
}
