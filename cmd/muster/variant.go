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

// variant holds the flags that modify scenarios.
type variant struct {
	// protocol is the clients' protocol and profile the Nacos generation. If empty, the scenario decides.
	protocol, profile string
	broken            defects
}

func (v *variant) flagsOn(command *cobra.Command) {
	v.broken.flagOn(command)
	command.Flags().StringVar(&v.protocol, "protocol", "", "client protocol: http or grpc (default: the scenario's)")
	command.Flags().StringVar(&v.profile, "profile", "",
		"the Nacos generation that nodes imitate: nacos1 or nacos2 (default: the scenario's first)")
	completeFlag(command, "protocol", string(model.HTTP), string(model.GRPC))
	completeFlag(command, "profile", string(scenarios.Nacos1), string(scenarios.Nacos2))
}

// of applies the variant to scenarios. If catalog is set, it skips those that do not support the profile.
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

// folderOf returns the run folder OUT/WORDS-seedN, without empty words. The first word is the scenario's name. The
// others keep a variant from overwriting the ordinary run.
func folderOf(out string, seed uint64, words ...string) run.Folder {
	words = slices.DeleteFunc(words, func(word string) bool { return word == "" })
	return run.Folder(filepath.Join(out, fmt.Sprintf("%s-seed%d", strings.Join(words, "-"), seed)))
}

// defects is the value of --defect.
type defects []string

// asNacos lists the defects that reproduce the measured behaviour of real clusters.
var asNacos = defects{
	"consensus/keepBrokenConnections", "consensus/forwardToFormerLeader", "consensus/patientElections",
	"distro/changeFromAnyone", "distro/deleteFromAnyone", "liveness/takeOverLastBeats",
}

// flagOn adds --defect to a command.
func (d *defects) flagOn(command *cobra.Command) {
	command.Flags().StringArrayVar((*[]string)(d), "defect", nil,
		"switch on this `DEFECT` (repeatable; muster scenarios --defects lists them)")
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

// short abbreviates the defects for a folder name. It gives up to two base names, or else the first and a hash of all.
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
