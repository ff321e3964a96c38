package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	scenarioscmd "muster/cmd/muster/scenarios"
	"muster/internal/runner/system/source"
	"muster/model/document"
	"muster/scenarios"
)

func newScenariosCommand() *cobra.Command {
	var asJSON, asYAML, listBugs, listDefects, listFaults, listFields, printSchema bool
	command := &cobra.Command{
		Use:   "scenarios [SCENARIO...]",
		Short: "List the built-in scenarios, faults, defects or known bugs",
		Long: `Lists the named scenarios, or the whole catalog by group, with the claim that each one tests. Given a
system file, it checks that file without starting anything, and lists the scenarios that apply.

A group, such as failover, stands for its scenarios in every command. Scenarios and groups after the word "except" are
left out; with nothing before that word, they are left out of the whole catalog.

Your own file needs only a plan of faults (--faults lists them). The other fields (--fields) have defaults, which --yaml
and --json fill in. You can also save the closest scenario with one of these flags, then rename and edit it.

Pass the file, or a folder of such files, to muster simulate in place of a name. It must end in .yaml, .yml, .json or
.jsonc. JSON may have comments and trailing commas. Write times as text ("at": "15s") or as nanoseconds ("at_ns":
15000000000). With the file that --schema prints, editors complete and check the fields.`,
		Example: `  muster scenarios                                  # names and claims
  muster scenarios failover except crashes          # what these words select
  muster scenarios --json leader-killed             # its cluster, load, plan and expected verdicts
  muster scenarios --json zone-cut-off > zone.json  # edit it, then: muster simulate zone.json
  muster scenarios --yaml zone-cut-off > zone.yaml  # the same in YAML
  muster scenarios ours.yaml system.yaml            # check a scenario file and a system file
  muster scenarios --schema > scenario.schema.json  # for your editor
  muster scenarios --faults                         # all faults, and how to write them in a file
  muster scenarios --defects                        # the node's deliberate defects, and what detects each
  muster scenarios --bugs                           # the known bugs of released software, for muster explore`,
		ValidArgsFunction: completeScenarios,
		RunE: func(command *cobra.Command, names []string) error {
			if listDefects && len(names) > 0 {
				return fmt.Errorf("--defects lists all defects and takes no scenario; leave out %s",
					strings.Join(names, ", "))
			}
			for _, reference := range []struct {
				asked bool
				what  string
				write func(io.Writer) error
			}{
				{listBugs, "--bugs lists all known bugs", scenarioscmd.ListBugs},
				{listFaults, "--faults lists all faults", scenarioscmd.WriteFaultPage},
				{listFields, "--fields lists all fields", scenarioscmd.WriteFieldPage},
				{printSchema, "--schema prints the schema of all scenarios", scenarioscmd.WriteSchema},
			} {
				if !reference.asked {
					continue
				}
				if len(names) > 0 || command.Flags().NFlag() > 1 {
					return errors.New(reference.what + " and takes no scenario or other flag")
				}
				return reference.write(command.OutOrStdout())
			}
			if asYAML && (asJSON || listDefects) {
				return errors.New("--yaml prints scenarios, and cannot be used with --json or --defects")
			}
			if len(names) > 0 && !asJSON && !asYAML {
				var err error
				if names, err = scenarioscmd.CheckSystems(command.OutOrStdout(), names); len(names) == 0 {
					return err
				}
			}
			chosen, err := source.Spec{}.FindScenarios(names)
			if len(names) == 0 {
				chosen = scenarios.Catalog()
			}
			isImpliedFamily := func(s scenarios.Scenario) bool {
				_, isFamily := s.Family()
				return isFamily && s.IsImplied
			}
			printable := slices.DeleteFunc(slices.Clone(chosen), isImpliedFamily)
			if (asJSON || asYAML) && len(printable) > 0 {
				chosen = printable
			}
			for i, s := range chosen {
				if _, isFamily := s.Family(); isFamily && (asJSON || asYAML) {
					return fmt.Errorf("%s is a family, whose runs are made from what the system does, so no file can "+
						"hold it; muster shrink writes a file for a run of it that has failed", s.Name)
				}
				chosen[i] = s.AsCopy()
			}
			switch out := command.OutOrStdout(); {
			case err != nil:
				return err
			case listDefects && asJSON:
				return scenarioscmd.WriteJSON(out, scenarios.Defects())
			case listDefects:
				return scenarioscmd.ListDefects(out)
			case asJSON:
				return scenarioscmd.WriteJSON(out, chosen)
			case asYAML:
				return scenarioscmd.WriteYAML(out, chosen)
			case len(names) == 0:
				return scenarioscmd.ListByGroup(out)
			default:
				return scenarioscmd.List(out, chosen)
			}
		},
	}
	command.Flags().BoolVar(&asJSON, "json", false, "print the complete scenarios as JSON")
	command.Flags().BoolVar(&asYAML, "yaml", false, "print the complete scenarios as YAML")
	command.Flags().BoolVar(&listFields, "fields", false, "print the reference of all fields of a file, as Markdown")
	command.Flags().BoolVar(&printSchema, "schema", false, "print the JSON Schema of scenario files")
	command.Flags().BoolVar(&listDefects, "defects", false, "list the defects that --defect can switch on")
	command.Flags().BoolVar(&listBugs, "bugs", false, "list the known bugs and the stores that --registry can name")
	command.Flags().BoolVar(&listFaults, "faults", false, "print the reference of all faults and defects, as Markdown")
	return command
}

// completeScenarios offers the catalog's names, with their claims, to the shell.
func completeScenarios(_ *cobra.Command, given []string, start string) ([]string, cobra.ShellCompDirective) {
	var offers []string
	for _, t := range scenarios.Topics() {
		if !slices.Contains(given, t.Name) && strings.HasPrefix(t.Name, start) {
			offers = append(offers, t.Name+"\ta group: "+t.About)
		}
	}
	for _, s := range slices.Concat(scenarios.Entries(), scenarios.ApplicationCatalog()) {
		if !slices.Contains(given, s.Name) && strings.HasPrefix(s.Name, start) {
			offers = append(offers, s.Name+"\t"+s.Claim)
		}
	}
	if len(offers) == 0 {
		for _, extension := range document.Extensions() {
			offers = append(offers, strings.TrimPrefix(extension, "."))
		}
		return offers, cobra.ShellCompDirectiveFilterFileExt
	}
	return offers, cobra.ShellCompDirectiveNoFileComp
}

func completeFlag(command *cobra.Command, flag string, values ...string) {
	completeFlagBy(command, flag, func() []string { return values })
}

// completeFlagBy is like completeFlag for values that take time to list.
func completeFlagBy(command *cobra.Command, flag string, values func() []string) {
	// This fails only for an undefined flag.
	_ = command.RegisterFlagCompletionFunc(flag,
		func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return values(), cobra.ShellCompDirectiveNoFileComp
		})
}
