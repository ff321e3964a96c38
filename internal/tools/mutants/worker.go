package main

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"muster/conformance"
	"muster/internal/host/self"
	"muster/internal/tools/mutants/mutant"
	"muster/nodes/golden"
	"muster/scenarios"
	"muster/scenarios/explore"
	"muster/scenarios/simulated"
	"muster/sim"
)

// worker tries mutants, one at a time. It is a separate process, so that CPU time can be attributed to a mutant and a
// step that never ends can be abandoned.
type worker struct {
	*campaign
	programs   *simulated.Programs
	recordings *conformance.Programs
	catalog    []scenarios.Scenario
}

// work tries each mutant that is named on standard input, and then repeats the name on standard output.
func (c *campaign) work(ctx context.Context) (err error) {
	w := worker{campaign: c}
	if w.programs, w.recordings, err = c.buildGuests(ctx); err != nil {
		return err
	}
	if w.catalog, err = catalog(); err != nil {
		return err
	}
	names := bufio.NewScanner(os.Stdin)
	for names.Scan() {
		if err := w.try(ctx, names.Text()); err != nil {
			return fmt.Errorf("%s: %w", names.Text(), err)
		}
		fmt.Println(names.Text())
	}
	return names.Err()
}

// attempt is a trial in progress.
type attempt struct {
	*worker
	trial
	name string
	// control is the trial of the node without a mutant. It is empty during that trial itself.
	control  trial
	search   *explore.Search
	clusters map[string]*conformance.Cluster
	// booted holds the lines that package mutant printed while each profile's cluster booted.
	booted map[string]map[string]bool
}

// try continues a trial until it is over. Recordings, the catalog and the search take turns, so that each gets an
// equal share of the time while it has something left. The order of steps does not depend on the limit.
func (w *worker) try(ctx context.Context, name string) (err error) {
	a := attempt{
		worker: w, name: name, clusters: map[string]*conformance.Cluster{}, booted: map[string]map[string]bool{},
	}
	if a.trial, err = w.trials.resume(name, w.build); err != nil {
		return err
	}
	if name != mutant.Watch {
		if a.control, err = w.trials.read(mutant.Watch); err != nil {
			return err
		}
	}
	defer a.close()
	for err == nil && a.Caught == "" {
		left, unrun := a.recordingsLeft(), a.scenariosLeft(w.catalog)
		isControl := name == mutant.Watch
		switch {
		case !isControl && a.over(w.limit):
			return nil
		case len(left) > 0 && (isControl || a.Recordings <= a.Search && (len(unrun) == 0 || a.Recordings <= a.Catalog)):
			err = a.replay(ctx, left[0])
		case len(unrun) > 0 && (isControl || a.Catalog <= a.Search):
			err = a.simulate(ctx, unrun[0])
		case isControl && a.Search >= w.limit:
			return nil
		default:
			err = a.explore(ctx)
		}
		if err == nil {
			err = w.trials.write(name, a.trial)
		}
	}
	return err
}

func (a *attempt) close() {
	for _, cluster := range a.clusters {
		cluster.Close()
	}
	if a.search != nil {
		_ = a.search.Close() // every round has been written
	}
}

// recording is a file of recordings.
type recording struct{ profile, file string }

// recordingsLeft returns the recordings that are still to be replayed, cheapest first. It leaves out the recordings in
// which the mutant would change no value.
func (a *attempt) recordingsLeft() []recording {
	var left []recording
	for _, profile := range []string{"nacos2", "nacos1", "auth"} {
		for _, file := range golden.Files(profile) {
			_, played := a.Played[file]
			if !played && (a.name == mutant.Watch || a.control.Played[file].Printed[mutant.Changed+a.name]) {
				left = append(left, recording{profile, file})
			}
		}
	}
	slices.SortStableFunc(left, func(x, y recording) int {
		return cmp.Compare(a.control.Played[x.file].CPU, a.control.Played[y.file].CPU)
	})
	return left
}

// A step hangs if it takes longer than minHang, and more than hangFactor times as long as without the mutant.
const (
	minHang    = 20 * time.Second
	hangFactor = 4
)

// measure runs a step and adds its CPU time to an account of the trial. If the step hangs, measure saves that as the
// catch and ends the process, because a simulation cannot be interrupted while a guest runs.
func (a *attempt) measure(what string, usual time.Duration, account *time.Duration, step func()) time.Duration {
	began, done := self.CPUTime(), make(chan struct{})
	go func() {
		defer close(done)
		step()
	}()
	for check := time.Tick(time.Second); ; {
		select {
		case <-done:
			spent := self.CPUTime() - began
			*account += spent
			return spent
		case <-check:
		}
		if spent := self.CPUTime() - began; a.name != mutant.Watch && spent > max(minHang, hangFactor*usual) {
			*account += spent
			a.Caught = "hangs in " + what
			a.Evidence = fmt.Sprintf("not finished after %v of CPU time; it takes %v without the mutant", spent, usual)
			exit(a.trials.write(a.name, a.trial))
		}
	}
}

// replay replays a file of recordings. It catches the mutant if a case fails that passes without it.
func (a *attempt) replay(ctx context.Context, r recording) error {
	var played conformance.Played
	var err error
	result, control := outcome{Printed: map[string]bool{}}, a.control.Played[r.file]
	a.recordings.Output = func(line sim.Line) { result.note(line.Text) }
	result.CPU = a.measure(r.file, control.CPU, &a.Recordings, func() {
		if a.clusters[r.profile] == nil {
			var cluster *conformance.Cluster
			if cluster, err = a.recordings.Boot(r.profile, a.seed, mutant.Prefix+a.name); err != nil {
				return
			}
			a.clusters[r.profile], a.booted[r.profile] = cluster, maps.Clone(result.Printed)
		}
		maps.Copy(result.Printed, a.booted[r.profile])
		played, err = a.clusters[r.profile].Play(ctx, r.file, "", a.seed)
	})
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil && a.name == mutant.Watch:
		return fmt.Errorf("%s fails without any mutant: %w", r.file, err)
	case err != nil:
		a.Caught, a.Evidence = "recording "+r.file, err.Error()
	}
	meant := golden.Intended()
	for _, each := range played.Results {
		if _, listed := meant[each.Name()]; listed || each.Outcome == golden.Strict || each.Outcome == golden.Skipped {
			continue
		}
		result.Failed = append(result.Failed, each.Case)
		if a.Caught == "" && a.name != mutant.Watch && !slices.Contains(control.Failed, each.Case) {
			a.Caught, a.Evidence = "recording "+each.Name(), fmt.Sprint(each.Differences)
		}
	}
	if a.Played == nil {
		a.Played = map[string]outcome{}
	}
	a.Played[r.file] = result
	return nil
}

// explore runs one round of the search. It catches the mutant if a run fails that passes without it.
func (a *attempt) explore(ctx context.Context) (err error) {
	if a.search == nil {
		a.search, err = explore.Open(a.trials.folder(a.name), a.programs, explore.Options{
			Space: explore.Space{Defects: []string{mutant.Prefix + a.name}}, Seed: a.seed,
		})
		if err != nil {
			return err
		}
	}
	spent := a.measure("explore", a.control.LongestRound, &a.Search, func() {
		before := a.search.Progress().Runs
		err = a.search.Run(ctx, func(p explore.Progress) bool { return p.Runs == before })
	})
	if err != nil {
		return err
	}
	progress := a.search.Progress()
	a.Runs, a.LongestRound = progress.Runs, max(a.LongestRound, spent)
	if a.name == mutant.Watch {
		a.Dismissed, a.Searched = len(progress.Findings), map[string]bool{}
		for feature := range progress.Reached {
			if line := strings.TrimPrefix(string(feature), feature.Sort()+": "); strings.HasPrefix(line, "mutant ") {
				a.Searched[line] = true
			}
		}
		return nil
	}
	for _, finding := range progress.Findings[a.Dismissed:] {
		without := finding.Case
		without.Scenario.Cluster.Failpoints = nil
		control, err := a.search.Try(ctx, without)
		if err != nil {
			return fmt.Errorf("the same case without the mutant: %w", err)
		}
		if control.Failure == nil {
			a.Caught = "explore: " + cmp.Or(string(finding.Failure.Property), "a node exits")
			a.Evidence = finding.Failure.Reason
			return nil
		}
		a.Dismissed++
		fmt.Fprintf(os.Stderr, "%s: not counted: with seed %d this fails without the mutant too (%s):\n%s", a.name,
			without.Seed, control.Failure.Reason, without.Scenario.Text())
	}
	return nil
}
