package apidiff

import (
	"context"
	"slices"
	"time"

	"muster/model/minimize"
)

// suspect is a sequence whose last step was answered differently once.
type suspect struct {
	sequence named
	kind     string
	// lasts is its simulated duration, on which the cost of confirming it depends.
	lasts time.Duration
}

// suspects returns the sequences of a group that differ, each up to its first difference.
func (c *Comparison) suspects(
	ctx context.Context, t trial, group []named, base, changed *transcript,
) (found []suspect, err error) {
	for i, s := range group {
		if at, mismatches := firstMismatches(base.answers[i], changed.answers[i]); at >= 0 {
			began, last := base.answers[i][0].at, base.answers[i][at].at
			found = append(found, suspect{s.until(at), s.kind(at, mismatches[0].field), last - began})
		}
	}
	// An exit or a deadlock affects all sequences, and the one that notices it need not be its cause.
	fails := func(t *transcript) bool { return t.exit != "" }
	if !fails(base) && !fails(changed) {
		fails = func(t *transcript) bool { return t.hung }
	}
	if fails(base) == fails(changed) {
		return found, nil
	}
	failing := c.changed
	if fails(base) {
		failing = c.base
	}
	causes := minimize.List(group, func(fewer []named) bool {
		if len(fewer) == 0 || err != nil {
			return false
		}
		var played *transcript
		played, err = failing.play(ctx, t, fewer)
		return err == nil && fails(played)
	})
	return append(found, suspect{sequence: causes[0], kind: "outage"}), err
}

// exitKind and exitField describe the difference that a node of only one build exits.
const exitKind, exitField = "a node exits", "node"

// differ runs a sequence alone on both builds, and returns the first step that differs, or -1.
func (c *Comparison) differ(ctx context.Context, t trial, s named) (at int, _ []mismatch, _ error) {
	base, changed, err := c.play(ctx, t, []named{s})
	if err != nil {
		return -1, nil, err
	}
	if (base.exit == "") != (changed.exit == "") {
		state := func(t *transcript) string {
			if t.exit == "" {
				return "keeps running"
			}
			return "exits: " + t.exit
		}
		at = max(min(len(base.answers[0]), len(changed.answers[0]))-1, 0)
		return at, []mismatch{{exitField, state(base), state(changed)}}, nil
	}
	at, mismatches := firstMismatches(base.answers[0], changed.answers[0])
	return at, mismatches, nil
}

// trials is how often a difference must recur. A race that both builds win half of the time passes once in 32,768.
const trials = 8

// nth returns the circumstances of a confirmation. The first few have one cluster each.
func nth(n int) trial {
	return trial{boot: n % len(ages), seed: uint64(n) + 1, delay: time.Duration(n) * 170 * time.Millisecond}
}

// confirm returns the difference that a sequence shows alone, in all trials and with one answer of the base. It returns
// nil if there is none. Unless kind is empty, the difference must be of that kind.
func (c *Comparison) confirm(ctx context.Context, s named, kind string) (*Difference, error) {
	var steady []mismatch
	for n := range trials {
		at, mismatches, err := c.differ(ctx, nth(n), s)
		if at < 0 {
			return nil, err
		}
		exits := mismatches[0].field == exitField // maybe some steps after its cause
		if n == 0 {
			steady = mismatches
			if !exits {
				s = s.until(at)
			}
		}
		steady = slices.DeleteFunc(steady, func(m mismatch) bool {
			recurs := slices.ContainsFunc(mismatches, func(again mismatch) bool {
				if exits { // the reason may vary
					return again.base == m.base || again.changed == m.changed
				}
				return again.field == m.field && again.base == m.base && at == len(s.steps)-1
			})
			return !recurs || kind != "" && s.kind(at, m.field) != kind
		})
		if len(steady) == 0 {
			return nil, nil
		}
	}
	m := steady[0]
	d := &Difference{Kind: s.kind(len(s.steps)-1, m.field), Steps: s.describe(), Field: line(m.field), sequence: s}
	d.Base, d.Changed = excerpts(m.base, m.changed)
	return d, nil
}
