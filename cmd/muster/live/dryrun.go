package live

import (
	"context"
	"fmt"
	"strings"

	"muster/checker/exit"
	"muster/internal/runner/drill"
	"muster/internal/runner/system/source"
	"muster/internal/runner/target"
	"muster/reports"
	"muster/scenarios"
)

// DryRun prints the commands that Run would run. It runs none, and contacts nothing.
func (s Session) DryRun(ctx context.Context) error {
	s.AllowsFaults = true
	selected := s.cluster().Select(s.Scenarios, s.seeds(), "--")
	selected.NotRun = source.NewRequest(s.Scenarios, selected.NotRun...).WithGaps(selected.NotRun)
	if len(selected.Scenarios) == 0 {
		return nothingToRun(selected.NotRun)
	}
	s.Scenarios = selected.Scenarios
	for _, line := range reports.OmissionLines(selected.NotRun) {
		fmt.Fprintln(s.Stderr, line)
	}
	if err := s.check(); err != nil {
		return err
	}
	separator := ""
	for _, scenario := range s.Scenarios {
		fitted, err := s.cluster().Fit(scenario)
		if err != nil {
			return err
		}
		for _, seed := range s.seeds() {
			fmt.Fprint(s.Stdout, separator)
			if err := s.printCommands(ctx, fitted, seed); err != nil {
				return err
			}
			separator = "\n"
		}
	}
	return exit.ForGaps(selected.NotRun)
}

// printCommands prints the commands of one run of a fitted scenario.
func (s Session) printCommands(ctx context.Context, scenario scenarios.Scenario, seed uint64) error {
	r, err := drill.Rehearse(ctx, s.cluster(), scenario, seed)
	if err != nil {
		return err
	}
	var text strings.Builder
	fmt.Fprintf(&text, "# %s with seed %d. Nothing has run.\n", scenario.Name, seed)
	fmt.Fprintf(&text, "# It takes about %.0f s plus the time of your commands, and %s.\n", r.Lasts.Seconds(),
		describeHarm(r))
	if scenario.Load.UsesGRPC() {
		fmt.Fprintf(&text, "# %s. A real run first confirms these addresses.\n", target.DescribeGRPC(s.Spec.Target))
	}
	text.WriteString("# Roles are examples: here the first running node leads. Slow commands postpone later steps.\n")
	for i, step := range r.Steps {
		if step.Skipped != "" {
			step.Text += ": skipped, because " + step.Skipped
		}
		fmt.Fprintf(&text, "\n# at %.1f s: %s\n%s", step.At.Seconds(), step.Text, strings.Join(r.Commands[i+1], ""))
	}
	if last := r.Commands[0]; len(last) > 0 {
		fmt.Fprintf(&text, "\n# at the end: undo the faults that are still in force\n%s", strings.Join(last, ""))
	}
	if _, err := fmt.Fprint(s.Stdout, text.String()); err != nil {
		return err
	}
	if err := s.Commands.FindPrograms(r.Kinds); err != nil {
		fmt.Fprintf(s.Stderr, "muster: a real run would be refused: %v\n", err)
	}
	return nil
}

// describeHarm says when a run will harm the cluster.
func describeHarm(r drill.Script) string {
	if len(r.Steps) == 0 {
		return "has no faults"
	}
	until := fmt.Sprintf("%.0f s", r.Steps[len(r.Steps)-1].At.Seconds())
	if len(r.Commands[0]) > 0 {
		until = "the end"
	}
	return fmt.Sprintf("has faults from %.0f s to %s", r.Steps[0].At.Seconds(), until)
}
