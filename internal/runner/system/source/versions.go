package source

import (
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner/system"
)

// This file has what built-in registries and system files share to name their other versions.

// withoutServer returns what another version of a registry keeps of a spec.
func (s Spec) withoutServer() Spec {
	return Spec{
		Variant: s.Variant, Preempting: s.Preempting, KnownTriggers: s.KnownTriggers,
		Live: s.Live, Loopback: s.Loopback, settings: s.settings,
	}
}

// versionNumber returns a text without the name of a registry and without a v, and whether it then begins with a digit.
func versionNumber(name, text string) (number string, numeric bool) {
	number = strings.TrimPrefix(strings.TrimPrefix(text, name+"@"), "v")
	return number, number != "" && number[0] >= '0' && number[0] <= '9'
}

// resolveNext finds the version of the registry that Next names.
func (s Spec) resolveNext(version func(text string) (Resolved, error)) (Spec, error) {
	if s.Next == "" || s.next != nil {
		return s, nil
	}
	next, err := version(s.Next)
	if err != nil {
		return s, fmt.Errorf("--node-next: %w", err)
	}
	s.next = &next
	return s, nil
}

// withNextRegistry adds the version of --node-next to the description of a registry.
func (s Spec) withNextRegistry(d system.Description) (system.Description, error) {
	if s.next == nil {
		return d, nil
	}
	if was, is := d.Server.Ports, s.next.Server.Ports; !slices.Equal(was, is) {
		return d, fmt.Errorf("--node-next: the ports must stay %v, got %v", was, is)
	}
	d.Server.Next = &s.next.Server
	d.Can.Upgrade = true
	return d, nil
}
