package main

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"muster/registries"
	"muster/registries/known"
	"muster/scenarios"
	"muster/scenarios/foreign"
	"muster/scenarios/simulated"
)

// guestRegistryNames returns the names of the registries that run on simulated machines.
func guestRegistryNames() []string {
	var names []string
	for _, registry := range known.All() {
		if facts := registry.Facts(); facts.Guest != nil {
			names = append(names, facts.Name)
		}
	}
	return names
}

// guestRegistry finds a registry that runs on simulated machines, and its version, by NAME or NAME@VERSION.
func guestRegistry(text string) (registries.Registry, string, error) {
	registry, version, err := known.Find(text)
	if err == nil && registry.Facts().Guest == nil {
		err = fmt.Errorf("%s does not run on simulated machines: want %s, or muster live --registry %[1]s",
			text, strings.Join(guestRegistryNames(), ", "))
	}
	return registry, version, err
}

// guestRegistry checks --registry against the variant and the package of --node. It returns the registry and its full
// NAME@VERSION, so that a run has one folder however the version was written.
func (v variant) guestRegistry(text, node string) (registries.Registry, string, error) {
	if len(v.broken) > 0 || cmp.Or(node, v.protocol, v.profile) != "" {
		return nil, "", errors.New("--registry starts nodes that are not muster's own: " +
			"want it without --node, --node-next, --defect, --protocol and --profile")
	}
	registry, version, err := guestRegistry(text)
	if err != nil {
		return nil, "", fmt.Errorf("--registry: %w", err)
	}
	return registry, registry.Facts().Name + "@" + version, nil
}

// fit adapts scenarios to --registry. If catalog is set, it skips and lists those that need muster's node.
func (f *simulateFlags) fit(
	command *cobra.Command, chosen []scenarios.Scenario, catalog bool,
) ([]scenarios.Scenario, error) {
	registry, name, err := f.guestRegistry(f.registry, cmp.Or(f.node, f.next))
	if err != nil {
		return nil, err
	}
	f.registry = name
	var fitted []scenarios.Scenario
	var skipped []string
	for _, s := range chosen {
		s, err := foreign.Fit(s, registry)
		if err != nil && !catalog {
			return nil, err
		}
		for _, kind := range s.Plan.Kinds() {
			err = cmp.Or(err, foreign.Takes(kind))
		}
		if err != nil && catalog {
			skipped = append(skipped, s.Name)
			continue
		}
		fitted = append(fitted, s)
	}
	if len(skipped) > 0 {
		fmt.Fprintf(command.ErrOrStderr(), "skipped, as they need muster's own node: %s\n", strings.Join(skipped, ", "))
	}
	return fitted, nil
}

// registryPrograms builds a registry, NAME or NAME@VERSION, and its clients for simulated machines.
func registryPrograms(command *cobra.Command, name string) (*simulated.Programs, error) {
	registry, version, err := guestRegistry(name)
	if err != nil {
		return nil, err
	}
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	options, err := guestOptions(root)
	if err != nil {
		return nil, err
	}
	notes := command.ErrOrStderr()
	defer sayIfSlow(notes, "loading "+name+" for simulated machines; the first time it is built, in some minutes …")()
	return simulated.RegistryPrograms(command.Context(), registry, version, root, options.Cache, notes)
}
