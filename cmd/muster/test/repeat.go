package test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"

	"muster/internal/runner/rerun"
	"muster/model/cache"
	"muster/sim/guest"
)

// A repeat command is too short to describe its run. So the steps of each reported failure are kept in the user's
// cache, where the command finds them by its arguments. Without them, it runs all the same.

// stepsFile returns where the steps of a run are kept.
func (r *packageRun) stepsFile(s Selection, c Case) (string, error) {
	key := sha256.Sum256(fmt.Appendf(nil, "%q %d %v %q",
		[]string{r.pack.Dir, s.Run, s.Skip}, c.Seed, c.Load, [][]string{r.Tags, r.Flags, r.Arguments, r.Env}))
	return cache.Path("repeats", fmt.Sprintf("%x.json", key[:16]))
}

// keepSteps stores the steps of a failure. It ignores errors.
func (r *packageRun) keepSteps(t *Test, s Selection, c Case) {
	file, err := r.stepsFile(s, c)
	if err != nil || file == r.repeated || os.MkdirAll(filepath.Dir(file), 0o777) != nil {
		return
	}
	encoded, _ := json.Marshal(rerun.StepsOf(context.Background(), r.binary.Program.Guest(), t.Visits))
	_ = renameio.WriteFile(file, encoded, 0o666)
}

// followEdits moves the delays to their present lines, if the command repeats a failure and the code has been edited
// since. It returns the function that prints how the run compares with that failure.
func (r *packageRun) followEdits(ctx context.Context) (compare func(*Results)) {
	r.delays, compare = r.Delays, func(*Results) {}
	file, err := r.stepsFile(r.Selection, Case{Seed: r.Seed, Load: r.Delays})
	if err != nil || r.Seeds != 1 || r.Preempt {
		return compare
	}
	var was rerun.Steps
	encoded, _ := os.ReadFile(file)
	if json.Unmarshal(encoded, &was) != nil || !was.Valid() || was.Program == r.binary.Program.SHA256 {
		return compare
	}
	moves := was.Anchors.Find(ctx, []guest.Program{r.binary.Program.Guest()})
	r.delays, r.repeated = nil, file
	for _, d := range r.Delays {
		now, exists := moves.Site(d.Site)
		switch {
		case !exists:
			r.out.line("", "muster: %s with --preempt", rerun.Gone(d.Site))
			r.tally.missedDelays++
			continue
		case now != d.Site:
			r.out.line("", "muster: %s is now %s", d.Site, now)
		}
		d.Site = now
		r.delays = append(r.delays, d)
	}
	return func(results *Results) {
		r.out.line("", "muster: with the changed program, %s", was.Compare(results.Main.Visits, moves, r.shortSite))
	}
}
