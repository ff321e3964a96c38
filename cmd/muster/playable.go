package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// playable returns the scenarios whose flags another registry's node accepts. It prints the other scenarios with the
// flag that they need. It returns an error if none is left.
func playable(
	command *cobra.Command, programs *simulated.Programs, node string, chosen []scenarios.Scenario,
) ([]scenarios.Scenario, error) {
	refused := map[string]string{} // by the result of nodeFlagsKey
	var able []scenarios.Scenario
	lacking := map[string][]string{}
	for _, s := range chosen {
		wants := nodeFlagsKey(s)
		flag, tried := refused[wants]
		if !tried {
			var err error
			if flag, err = programs.RefusedFlag(s); err != nil {
				return nil, fmt.Errorf("--node %s: %w", node, err)
			}
			refused[wants] = flag
		}
		if flag == "" {
			able = append(able, s)
		} else {
			lacking[flag] = append(lacking[flag], s.Name)
		}
	}
	var said []string
	for flag, names := range lacking {
		said = append(said, fmt.Sprintf("%s does not know the flag %s, which these scenarios need: %s",
			node, flag, strings.Join(names, ", ")))
	}
	slices.Sort(said)
	if len(able) == 0 {
		return nil, fmt.Errorf("--node: %s", strings.Join(said, "; "))
	}
	for _, line := range said {
		fmt.Fprintf(command.ErrOrStderr(), "skipped: %s\n", line)
	}
	return able, nil
}

// nodeFlagsKey returns a key that is equal for scenarios that start their nodes with the same flags.
func nodeFlagsKey(s scenarios.Scenario) string {
	kinds := s.Drawn(1).Plan.Kinds()
	needs := func(need run.Need) bool {
		return slices.ContainsFunc(kinds, func(kind run.Kind) bool { return kind.Needs(need) })
	}
	return fmt.Sprint(needs(run.NeedsMembersFile), needs(run.NeedsFailpointsFile),
		s.Cluster.Accounts != nil, s.Cluster.Arguments)
}
