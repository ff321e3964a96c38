package find

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
	"muster/scenarios"
)

// group holds the runs whose first violations are of one kind.
type group struct {
	kind signature.Signature
	runs []attempt
}

// groupFailures puts each failed run into one group. The largest group comes first. It includes violations other than
// the bug that was searched for, since their runs have failed too.
func groupFailures(attempts []attempt) (groups []group) {
	for _, a := range attempts {
		if len(a.violations) == 0 {
			continue
		}
		kind := signature.Of(a.violations[0])
		at := slices.IndexFunc(groups, func(g group) bool { return g.kind == kind })
		if at < 0 {
			at = len(groups)
			groups = append(groups, group{kind: kind})
		}
		groups[at].runs = append(groups[at].runs, a)
	}
	slices.SortStableFunc(groups, func(a, b group) int { return cmp.Compare(len(b.runs), len(a.runs)) })
	return groups
}

// summarize prints a table of the kinds of failure, and writes a report for the first run of each. A search that has
// stopped at a failure first explains that run.
func (f Finder) summarize(ctx context.Context, groups []group, done []attempt) (err error) {
	last := done[len(done)-1]
	explained := last.found && !f.KeepGoing
	if explained {
		err = f.explain(ctx, last.Job.Folder, last.worst)
	}
	for _, g := range groups {
		if folder := g.runs[0].Job.Folder; !explained || folder != last.Job.Folder {
			err = errors.Join(err, reports.WriteRun(ctx, folder))
		}
	}
	if len(groups) > 0 {
		err = errors.Join(err, f.printKinds(groups))
	}
	if len(groups) > 0 && !explained {
		fmt.Fprintf(f.Stdout, "The first seed of each kind has a report, such as %s.\n",
			groups[0].runs[0].Job.Folder.Path(run.ReportFile))
	}
	decided := func(a attempt) bool { return a.worst.Outcome != verdict.Undecided }
	if undecided := slices.DeleteFunc(slices.Clone(done), decided); len(undecided) > 0 {
		fmt.Fprintf(f.Stdout, "Undecided seeds: %s\n", seedsOf(undecided, 10))
	}
	return err
}

// printKinds prints one line for each group. It also names the violations that were never a run's first, because a
// frequent bug may precede a rare one.
func (f Finder) printKinds(groups []group) error {
	table := tabwriter.NewWriter(f.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprint(table, "\nruns\tfirst violation\tseeds\tall have\tsimilar known bugs\n")
	for _, g := range groups {
		fmt.Fprintf(table, "%4d\t%s\t%s\t%s\t%s\n", len(g.runs), label(g.runs[0].violations[0]), seedsOf(g.runs, 3),
			cmp.Or(strings.Join(g.shared(), " "), "-"), cmp.Or(strings.Join(f.similar(g), " "), "-"))
	}
	fmt.Fprintln(table)
	if later := neverFirst(groups); len(later) > 0 {
		fmt.Fprintf(table, "Seen only after another violation: %s\n", strings.Join(later, "; "))
	}
	return table.Flush()
}

// neverFirst names each kind of violation that has no group of its own, with one seed that shows it.
func neverFirst(groups []group) (names []string) {
	listed := map[signature.Signature]bool{}
	for _, g := range groups {
		listed[g.kind] = true
	}
	for _, g := range groups {
		for _, a := range g.runs {
			for _, v := range a.violations {
				if kind := signature.Of(v); !listed[kind] {
					listed[kind] = true
					names = append(names, fmt.Sprintf("%s (seed %d)", label(v), a.Job.Seed))
				}
			}
		}
	}
	return names
}

// shared returns the traits that all runs of a group have, as a hint at its cause. Fewer than three runs share too
// many by chance.
func (g group) shared() []string {
	if len(g.runs) < 3 {
		return nil
	}
	common := traitsOf(g.runs[0].Job.Scenario)
	for _, a := range g.runs[1:] {
		own := traitsOf(a.Job.Scenario)
		common = slices.DeleteFunc(common, func(trait string) bool { return !slices.Contains(own, trait) })
	}
	return common
}

// traitsOf names a scenario's features and kinds of faults, sorted. It omits slow disks, which most runs have.
func traitsOf(s scenarios.Scenario) (traits []string) {
	uses := s.Load.StoreFeatures
	for trait, has := range map[string]bool{
		"strict": s.Cluster.Disk == scenarios.StrictDisk, "compaction": s.Load.CompactInterval > 0,
		"transactions": uses.Transactions, "defrag": uses.DefragmentInterval > 0, "logins": uses.LoginsAt > 0,
		"transfers": uses.TransferInterval > 0, "removal": uses.RemoveAt > 0,
		"progress": s.Load.Subscribers > 0 && !uses.NoProgress,
	} {
		if has {
			traits = append(traits, trait)
		}
	}
	for _, kind := range s.Plan.Kinds() {
		if !kind.Ends() && kind != run.KindSlowDisk {
			traits = append(traits, string(kind))
		}
	}
	slices.Sort(traits)
	return traits
}

// similar returns the known bugs that the build may have, and whose symptom at least half of a group's runs show. Of
// the later violations, it considers only lost or diverged data, which clients often notice before a full read does.
func (f Finder) similar(g group) (names []string) {
	finding, build, _ := f.Spec.Bug()
	half := (len(g.runs) + 1) / 2
	runsWith := map[string]int{} // by the name of a bug
	for _, a := range g.runs {
		var shown []string
		for i, v := range a.violations {
			if i == 0 || v.Property == verdict.Stored || v.Property == verdict.Alike {
				shown = append(shown, finding.Similar(build, &a.Job.Scenario, v)...)
			}
		}
		slices.Sort(shown)
		for _, name := range slices.Compact(shown) {
			runsWith[name]++
			if runsWith[name] == half {
				names = append(names, name)
			}
		}
	}
	return names
}

// label names a kind of violation in a few words.
func label(v verdict.Verdict) string {
	const width = 56
	kind := strings.TrimPrefix(signature.Of(v).Kind, string(v.Cause)+": ")
	var lastWords struct{ Msg string }
	if _, line, _ := strings.Cut(v.Subject, ": "); json.Unmarshal([]byte(line), &lastWords) == nil {
		kind = cmp.Or(lastWords.Msg, kind) // the server has a log in JSON
	}
	if incident := signature.Of(v).Incident; incident == verdict.Late {
		kind += ", " + string(incident)
	}
	text := []rune(string(v.Property) + ": " + words.OneLine(strings.TrimPrefix(kind, "exit status …, ")))
	if len(text) > width {
		text = append(text[:width-1], '…')
	}
	return string(text)
}

// seedsOf lists the seeds of the first few runs.
func seedsOf(runs []attempt, maximum int) string {
	var seeds []string
	for _, a := range runs[:min(len(runs), maximum)] {
		seeds = append(seeds, strconv.FormatUint(a.Job.Seed, 10))
	}
	if len(runs) > maximum {
		seeds = append(seeds, "…")
	}
	return strings.Join(seeds, " ")
}

// progress holds the kinds of failure that a running hunt has reported.
type progress map[signature.Signature]bool

// report prints a line if the last run has failed in a new way, and the totals at doubling intervals.
func (p progress) report(w io.Writer, done []attempt) {
	if a := done[len(done)-1]; len(a.violations) > 0 && !p[signature.Of(a.violations[0])] {
		p[signature.Of(a.violations[0])] = true
		fmt.Fprintf(w, "  seed %d: %s\n", a.Job.Seed, label(a.violations[0]))
	}
	isPowerOfTwo := bits.OnesCount(uint(len(done))) == 1
	if len(done) >= 16 && isPowerOfTwo {
		fmt.Fprintf(w, "  so far: %s\n", effortOf(done))
	}
}
