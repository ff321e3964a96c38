package main

import (
	"crypto/sha256"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// variant is how runs differ from the ordinary ones of their scenarios.
type variant struct {
	// protocol is what clients speak, and profile the generation of Nacos that nodes are like; empty: what the scenario
	// says.
	protocol, profile string
	broken            defects
}

func (v *variant) flagsOn(command *cobra.Command) {
	v.broken.flagOn(command)
	command.Flags().StringVar(&v.protocol, "protocol", "",
		"what clients speak: http or grpc (otherwise what the scenario says)")
	command.Flags().StringVar(&v.profile, "profile", "",
		"which generation of Nacos the nodes are like: nacos1 or nacos2 (otherwise what the scenario says first)")
	completeFlag(command, "protocol", string(model.HTTP), string(model.GRPC))
	completeFlag(command, "profile", string(scenarios.Nacos1), string(scenarios.Nacos2))
}

// of returns scenarios in this variant. Of the whole catalog, it leaves out those that are not for the profile.
func (v variant) of(chosen []scenarios.Scenario, catalog bool) ([]scenarios.Scenario, error) {
	protocol, profile := model.Protocol(v.protocol), scenarios.Profile(v.profile)
	switch {
	case protocol != "" && protocol != model.HTTP && protocol != model.GRPC:
		return nil, fmt.Errorf("--protocol %q: want %s or %s", protocol, model.HTTP, model.GRPC)
	case profile != "" && profile != scenarios.Nacos1 && profile != scenarios.Nacos2:
		return nil, fmt.Errorf("--profile %q: want %s or %s", profile, scenarios.Nacos1, scenarios.Nacos2)
	}
	if err := v.broken.check(); err != nil {
		return nil, err
	}
	var changed []scenarios.Scenario
	for _, s := range chosen {
		if catalog && profile != "" && !slices.Contains(s.Profiles, profile) {
			continue
		}
		s.Cluster = s.Cluster.With(v.broken...)
		if protocol != "" {
			s = s.Over(protocol)
		}
		if profile != "" {
			var err error
			if s, err = s.As(profile); err != nil {
				return nil, fmt.Errorf("--profile: %w", err)
			}
		}
		changed = append(changed, s)
	}
	return changed, nil
}

// folderOf returns the folder of a run with a seed. The words after the scenario's name say what sets the run apart
// from the ordinary one, which it must not replace; empty ones are left out.
func folderOf(out string, seed uint64, words ...string) run.Folder {
	words = slices.DeleteFunc(words, func(word string) bool { return word == "" })
	return run.Folder(filepath.Join(out, fmt.Sprintf("%s-seed%d", strings.Join(words, "-"), seed)))
}

// defects is the flag --defect: what is wrong with the nodes of a run, on purpose.
type defects []string

// asNacos are the defects that bring back what was measured of real clusters, and what our node does otherwise.
var asNacos = defects{
	"consensus/keepBrokenConnections", "consensus/forwardToFormerLeader", "consensus/patientElections",
	"distro/changeFromAnyone", "distro/deleteFromAnyone", "liveness/takeOverLastBeats",
}

// flagOn adds the flag to a command's.
func (d *defects) flagOn(command *cobra.Command) {
	command.Flags().StringArrayVar((*[]string)(d), "defect", nil,
		"run nodes with this `DEFECT`, to see what notices (repeatable; muster scenarios --defects lists them)")
	var names []string
	for _, known := range scenarios.Defects() {
		names = append(names, known.Name)
	}
	completeFlag(command, "defect", names...)
}

func (d defects) check() error {
	for _, name := range d {
		if _, err := scenarios.FindDefect(name); err != nil {
			return fmt.Errorf("--defect %s: %w", name, err)
		}
	}
	return nil
}

// short names the defects in the name of a run's folder: up to two by what they do, more by the first and some digits
// that stand for them all; "" for none.
func (d defects) short() string {
	all := slices.Compact(slices.Sorted(slices.Values(d)))
	var names []string
	for _, name := range all {
		names = append(names, path.Base(name))
	}
	if len(names) > 2 {
		sum := sha256.Sum256([]byte(strings.Join(all, ",")))
		return fmt.Sprintf("%s-and-%d-more-%x", names[0], len(names)-1, sum[:3])
	}
	return strings.Join(names, "-")
}
