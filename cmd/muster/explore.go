//go:build !lean

package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"muster/cmd/muster/explore"
	"muster/cmd/muster/explore/discovery"
	"muster/cmd/muster/sweep"
	"muster/internal/search/against"
)

const exploreHelp = `Searches for a run in which the system violates a property. It needs no scenario: it generates the cluster,
each node's settings, the load and the faults from the seed, and prefers faults that it has not tried. Other runs are
trials of the catalog's families, such as every-place; with a FAMILY, all new runs are. To vary a run, it replays it
until a node logs an event, and injects a fault there. Some runs also preempt goroutines. A variation of such a run may
stop a node while one of its goroutines is delayed. Some runs send generated requests to any route. A --registry is also
used as a store with revisions. The triggers of its known bugs are left out.

--registry also names a store, such as raft, or a known bug; muster scenarios --bugs lists both. For a bug, muster
builds the release that has it, and runs the bug's scenario with one seed after another until its symptom shows. The
same seeds then run on the build that fixes it, BUG@fixed, and for a race also without preemption. A bug of a client
library runs in a Go test instead, with at most 500 seeds unless you give --runs.

The search ends at the first failure, at the time limit, or when runs stop showing new behaviour. Each kind of failure
leaves a scenario file and an ordinary run folder, for muster replay and muster shrink. An index page and a JUnit file
list them. If the server's sources have uncommitted edits, each failing case also runs on the last commit. More seeds
then run on both builds; if they do not confirm the blame, it says so. Without edits, a case of another
implementation in --node runs on muster's own node. A failure in --known does not end the search.

The corpus and the results are in OUT/explore. Options that change what is tested add words to that name. Repeat the
command to resume, even after Ctrl-C or a kill. If the programs have changed, the search first runs the cases of its
corpus again, beginning with those that failed.

Searches on several computers share their corpus and their failures through --queue. Each search needs its own seed, and
picks a random one unless you give --seed.

` + applicationsHelp + `
Such a search draws faults that hurt clients, and is not guided.

` + againstHelp + `

Exit codes: 0 no run failed; 1 a run failed; 2 the search was interrupted, could not run, or could judge no run.`

func newExploreCommand() *cobra.Command {
	var s explore.Search
	var compare against.Options
	var seed uint64
	var queue sweep.Queue
	command := &cobra.Command{
		Use:         "explore [FAMILY...]",
		SuggestFor:  []string{"find"},
		Short:       "Search for faults under which the system violates a property",
		Annotations: simulating,
		Long:        exploreHelp,
		Example: `  muster explore --for 10m
  muster explore --defect consensus/snapshotTwice    # watch it find a deliberate defect
  muster explore --node ../other/registry --protocol http --ignore probed
  muster explore --registry etcd                     # real etcd servers under virtual time
  muster explore --registry etcd@../etcd             # your checkout
  muster explore --registry raft                     # hashicorp/raft, inside a small store
  muster explore --registry nats#7564                # reproduce a known bug, and check its fix
  muster explore --registry nats#7564@v2.12.1        # does another release have it?
  muster explore --against main --for 3m             # search for a regression
  muster explore every-pair                          # start only from this family's trials
  muster explore --preempt                           # look for races in every run
  muster explore --for 8h --stop-after 5             # up to five kinds of failure`,
		RunE: func(command *cobra.Command, families []string) error {
			s.Families = families
			s.Seed, s.Queue, s.Login = given(command, "seed", &seed), queue.Address, queue.Login
			s.Stdout, s.Stderr = command.OutOrStdout(), command.ErrOrStderr()
			s.Verbose = isVerbose(command) || s.ListReached
			covered, _ := command.Context().Value(coveringKey{}).(covering)
			s.Packages, s.Profile = covered.packages, covered.profile
			defer endAtSecondSignal(s.Stderr)()
			if bug, release, ok := discovery.Find(cmp.Or(s.Spec.Finding, s.Spec.Registry)); ok {
				if err := checkFlagsOfClientBug(command); err != nil {
					return err
				}
				return s.RunInClient(command.Context(), bug, release)
			}
			if command.Flags().Changed("against") {
				compare.Spec, compare.Seed, compare.Jobs, compare.Out = s.Spec, s.Seed, s.Jobs, s.Out
				compare.Limit, compare.StopAfter = s.Limit, s.StopAfter
				return compare.Explore(command.Context(), families, s.Ignored, s.Runs)
			}
			return s.Run(command.Context())
		},
	}
	flags := command.Flags()
	flags.DurationVar(&s.Limit, "for", 10*time.Minute, "how long to search at most")
	countFlag(command, &s.Runs, "runs", "", 0, "stop after this many runs, including those of earlier commands")
	countFlag(command, &s.Patience, "patience", "", 400,
		"stop after this many runs in a row show no new behaviour, except for a known bug")
	countFlag(command, &s.StopAfter, "stop-after", "", 1, "stop after this many kinds of failure")
	jobsFlag(command, &s.Jobs)
	seedFlag(command, &seed, 1, "the seed of the search; with --queue, a random one is the default")
	flags.StringVarP(&s.Out, "out", "o", "runs", "folder `OUT` in which the search creates its folder")
	flags.StringSliceVar(&s.Ignored, "ignore", nil, "do not judge this `PROPERTY` (repeatable)")
	flags.BoolVar(&s.ListReached, "reached", false,
		"at the end, list the behaviours that were seen, the coverage of each package, and the unreached assertions")
	flags.StringVar(&s.Reach, "reach", "", "stop at the first run that reaches this `FILE:LINE`, and save that run")
	flags.BoolVar(&s.Spec.KnownTriggers, "known-triggers", false,
		"also draw what triggers the server's known bugs, such as the strict disk; test a fix with it")
	systemFlags(command, &s.Spec, "node-next")
	preemptFlag(command, &s.Spec, "of the search")
	queueFlags(command, &queue, "a NATS server through which to share the corpus")
	flags.BoolVar(&compare.Again, "again", false, "with --against: ignore what earlier comparisons have cached")
	againstFlag(command, &compare, []string{"queue", "reach", "reached", "patience"}, []string{"again"})
	refuseFlag(command, "hunt", "name the server with --registry, as in: --registry etcd")
	flags.Lookup("protocol").Usage = "the clients' `protocol`: http or grpc (default: both)"
	flags.Lookup("profile").Usage = "the Nacos `version` that nodes imitate: nacos1 or nacos2 (default: both)"
	return command
}

// checkFlagsOfClientBug refuses the flags that the test of a client library would ignore.
func checkFlagsOfClientBug(command *cobra.Command) (err error) {
	if command.Flags().NArg() > 0 {
		return fmt.Errorf("a bug of a client library has its own test, and takes no family; got %s",
			command.Flags().Arg(0))
	}
	command.Flags().Visit(func(flag *pflag.Flag) {
		if !slices.Contains([]string{"registry", "seed", "runs", "for", "jobs", "out"}, flag.Name) {
			err = fmt.Errorf("a bug of a client library takes only --seed, --runs, --for, --jobs and --out; got --%s",
				flag.Name)
		}
	})
	return err
}
