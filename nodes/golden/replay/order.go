package replay

import (
	"context"
	"encoding/json"
	"strings"
	"sync"

	"muster/nodes/golden"
)

// Order selects the cases to replay, and how to replay them.
type Order struct {
	// Files are names that golden.Files knows.
	Files []string
	// Only selects the cases whose name, file/case, contains it.
	Only string
	// SideBySide is the number of concurrent cases. Default: 1.
	SideBySide int
	// Plays is the maximum number of attempts for a strict match. Default: 1. A busy machine may miss a deadline, and a
	// periodic task such as verification may run between two steps.
	Plays int
	// Meant holds the cases that differ deliberately, by file/case. They get one attempt.
	Meant map[string]string
	// Removed, if set, names the API that a request needs and the cluster has dropped, or returns "". A case with such
	// a request is skipped.
	Removed func(method, path string) string
	// Done, if set, is called with each result. Calls do not overlap.
	Done func(golden.Result)
}

// PlayAll replays recordings and returns the results in order. When the context ends it starts no more cases and
// returns the context's error.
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
	var doneMu sync.Mutex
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
				doneMu.Lock()
				defer doneMu.Unlock()
				o.Done(results[i])
			}
		})
	}
	all.Wait()
	return results, ctx.Err()
}

// judge replays a case until it matches or the attempts are used up.
func (p *Player) judge(r *golden.Result, c golden.Case, o Order) {
	r.Outcome = golden.Skipped
	if r.Needs = o.needs(c); r.Needs != "" {
		return
	}
	if c.Members != "" && len(p.nodes) != members {
		return
	}
	attempts := max(o.Plays, 1)
	if _, known := o.Meant[r.Name()]; known {
		attempts = 1
	}
	defer func() {
		if r.Outcome != golden.Strict && c.Nodes() > len(p.nodes) {
			r.Outcome = golden.Skipped
		}
	}()
	for range attempts {
		r.Plays++
		r.Differences = p.Play(c)
		switch {
		case len(r.Differences) == 0:
			r.Outcome = golden.Strict
			return
		case allMinor(r.Differences):
			r.Outcome = golden.Compatible
		default:
			r.Outcome = golden.Different
		}
	}
}

// needs returns the first dropped API that a case uses, or "".
func (o Order) needs(c golden.Case) string {
	if o.Removed == nil {
		return ""
	}
	for _, raw := range c.Steps {
		var s struct {
			Request *struct{ Method, Path string }
		}
		if json.Unmarshal(raw, &s) != nil || s.Request == nil { // the replay reports a malformed step
			continue
		}
		if api := o.Removed(s.Request.Method, s.Request.Path); api != "" {
			return api
		}
	}
	return ""
}
