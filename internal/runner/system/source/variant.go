package source

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"

	"muster/model"
	"muster/model/nacosrelease"
	"muster/scenarios"
)

// Variant holds the options that change the scenario and not the programs.
type Variant struct {
	// Protocol is the clients' protocol, and Profile the Nacos generation. If empty, the scenario decides.
	Protocol, Profile string
	// Defects are the deliberate bugs to switch on.
	Defects []string
	// AsNacos makes muster's node behave as Nacos does, and judges it like Nacos.
	AsNacos bool
	// NacosRelease is the release that AsNacos names, if any.
	NacosRelease nacosrelease.Release
	// Settings is the path of the file that the server reads. It replaces that of the scenario.
	Settings string
	// Production runs built-in scenarios without harsh settings.
	Production bool
	// Applications are a team's own providers and consumers. Their fields replace those of the scenario.
	Applications model.Applications
}

func (v Variant) check() error {
	protocol, profile := model.Protocol(v.Protocol), scenarios.Profile(v.Profile)
	switch {
	case protocol != "" && protocol != model.HTTP && protocol != model.GRPC:
		return fmt.Errorf("--protocol must be %s or %s, got %q", model.HTTP, model.GRPC, protocol)
	case profile != "" && profile != scenarios.Nacos1 && profile != scenarios.Nacos2:
		return fmt.Errorf("--profile must be %s or %s, got %q", scenarios.Nacos1, scenarios.Nacos2, profile)
	}
	for _, name := range v.Defects {
		if _, err := scenarios.FindDefect(name); err != nil {
			return fmt.Errorf("--defect %s: %w", name, err)
		}
	}
	return nil
}

// Flags returns the flags that select the variant.
func (v Variant) Flags() (flags []string) {
	if v.Protocol != "" {
		flags = append(flags, "--protocol", v.Protocol)
	}
	if v.Profile != "" {
		flags = append(flags, "--profile", v.Profile)
	}
	if v.AsNacos {
		flags = append(flags, v.NacosRelease.Flag())
	}
	if v.Settings != "" {
		flags = append(flags, "--settings", v.Settings)
	}
	if v.Production {
		flags = append(flags, "--production")
	}
	for _, defect := range v.Defects {
		flags = append(flags, "--defect", defect)
	}
	return flags
}

// defectsWord abbreviates the defects for a folder name: up to two base names, or else the first and a hash of all.
func (v Variant) defectsWord() string {
	all := slices.Compact(slices.Sorted(slices.Values(v.Defects)))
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
