package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"muster/internal/command/scenarios/faultpage"
	"muster/internal/command/scenarios/schema"
	"muster/internal/engine/runs"
	"muster/model/document"
	"muster/registries/known"
	"muster/scenarios"
)

func newScenariosCommand() *cobra.Command {
	var asJSON, asYAML, listDefects, listFaults, listFields, printSchema bool
	command := &cobra.Command{
		Use:   "scenarios [SCENARIO...]",
		Short: "List the built-in scenarios, faults or defects",
		Long: `Lists the named scenarios, or the whole catalog, with the claim that each one tests.

To write your own, save the closest scenario with --yaml or --json. Rename it, then edit its faults (--faults lists
them) and other fields (--fields). Pass the file, or a folder of such files, to muster simulate in place of a name. It
must end in .yaml, .yml, .json or .jsonc. JSON may have comments and trailing commas. Write times as text ("at": "15s")
or as nanoseconds ("at_ns": 15000000000). With the file that --schema prints, editors complete and check the fields.`,
		Example: `  muster scenarios                                  # names and claims
  muster scenarios --json leader-killed             # its cluster, load, plan and expected verdicts
  muster scenarios --json zone-cut-off > zone.json  # edit it, then: muster simulate zone.json
  muster scenarios --yaml zone-cut-off > zone.yaml  # the same in YAML
  muster scenarios --schema > scenario.schema.json  # for your editor
  muster scenarios --faults                         # all faults, and how to write them in a file
  muster scenarios --defects                        # the node's deliberate defects, and what detects each`,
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
				{listFaults, "--faults lists all faults", faultpage.Write},
				{listFields, "--fields lists all fields", schema.WritePage},
				{printSchema, "--schema prints the schema of all scenarios", schema.Write},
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
			chosen, err := choose(names)
			if len(names) == 0 {
				chosen = scenarios.Catalog()
			}
			switch {
			case err != nil:
				return err
			case listDefects && asJSON:
				return writeIndented(command.OutOrStdout(), scenarios.Defects())
			case listDefects:
				for _, d := range scenarios.Defects() {
					fmt.Fprintf(command.OutOrStdout(), "%s\n  %s\n  source      %s\n  found by    %s\n", d.Name,
						d.Does, d.Source, d.Noticed)
				}
				_, err := fmt.Fprintln(command.OutOrStdout(),
					"\n(varied): only with the changed times or load in scenarios/defects_test.go;",
					"the scenario in the catalog may miss the defect")
				return err
			case asJSON:
				return writeIndented(command.OutOrStdout(), chosen)
			case asYAML:
				var documents []string
				for _, s := range chosen {
					documents = append(documents, s.YAML())
				}
				_, err := io.WriteString(command.OutOrStdout(), strings.Join(documents, "---\n"))
				return err
			}
			width := 0
			for _, s := range chosen {
				width = max(width, len(s.Name))
			}
			for _, s := range chosen {
				fmt.Fprintf(command.OutOrStdout(), "%-*s  %s\n", width, s.Name, s.Claim)
			}
			return nil
		},
	}
	command.Flags().BoolVar(&asJSON, "json", false, "print the complete scenarios as JSON")
	command.Flags().BoolVar(&asYAML, "yaml", false, "print the complete scenarios as YAML")
	command.Flags().BoolVar(&listFields, "fields", false, "print the reference of all fields of a file, as Markdown")
	command.Flags().BoolVar(&printSchema, "schema", false, "print the JSON Schema of scenario files")
	command.Flags().BoolVar(&listDefects, "defects", false, "list the defects that --defect can switch on")
	command.Flags().BoolVar(&listFaults, "faults", false, "print the reference of all faults and defects, as Markdown")
	return command
}

func writeIndented(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

// choose returns the scenarios given by name or file, without duplicates. It returns none for no names.
func choose(names []string) ([]scenarios.Scenario, error) {
	var chosen []scenarios.Scenario
	from := map[string]string{}
	for _, name := range names {
		found, err := named(name)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			if other, there := from[s.Name]; there && other != name {
				return nil, fmt.Errorf("%s and %s both define a scenario %s; rename one", other, name, s.Name)
			} else if !there {
				chosen = append(chosen, s)
			}
			from[s.Name] = name
		}
	}
	return chosen, nil
}

// named returns the catalog's scenario with that name, or the scenarios in that file or folder.
func named(name string) ([]scenarios.Scenario, error) {
	if _, err := scenarios.Find(name); err != nil && runs.HoldsScenarios(name) {
		return runs.ReadScenarios(name)
	}
	if document.HasExtension(name) {
		return scenarios.ReadFile(name)
	}
	if strings.ContainsAny(name, "./") {
		return nil, fmt.Errorf("unknown scenario %q; give a name from the catalog, a folder of scenario files, or a "+
			"file that ends in %s", name, strings.Join(document.Extensions(), ", "))
	}
	if _, _, err := known.Find(name); err == nil {
		return nil, fmt.Errorf("%s is a registry, not a scenario; try leader-killed --registry %[1]s", name)
	}
	s, err := scenarios.Find(name)
	return []scenarios.Scenario{s}, err
}

// completeScenarios offers the catalog's names, with their claims, to the shell.
func completeScenarios(_ *cobra.Command, given []string, start string) ([]string, cobra.ShellCompDirective) {
	var offers []string
	for _, s := range scenarios.Catalog() {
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

// completeOneScenario is completeScenarios for commands that take a single scenario.
func completeOneScenario(command *cobra.Command, given []string, start string) ([]string, cobra.ShellCompDirective) {
	if len(given) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return completeScenarios(command, given, start)
}

func completeFlag(command *cobra.Command, flag string, values ...string) {
	// This fails only for an undefined flag.
	_ = command.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
}
