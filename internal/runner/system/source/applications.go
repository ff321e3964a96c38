package source

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"muster/internal/runner/programs"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/applaunch"
	"muster/model/words"
	"muster/scenarios"
)

// resolveApplications checks the applications of the flags, and makes their relative paths begin in the working
// directory.
func (s Spec) resolveApplications() (_ Spec, err error) {
	a := &s.Applications
	for _, flag := range [][2]string{{"--provider", a.Provider}, {"--consumer", a.Consumer}} {
		if _, err := applaunch.Parse(flag[1]); err != nil && flag[1] != "" {
			return s, fmt.Errorf("%s: %w", flag[0], err)
		}
	}
	if a.Provider+a.Consumer != "" && a.Folder == "" {
		a.Folder, err = os.Getwd()
	}
	return s, err
}

// WithPackagesOf returns a spec that also builds the Go packages of a scenario's applications, unless the flags replace
// them.
func (s Spec) WithPackagesOf(scenario scenarios.Scenario) Spec {
	if s.Applications.Provider+s.Applications.Consumer != "" {
		return s
	}
	return s.withPackagesOf(scenario.Applications)
}

// withPackagesOf returns a spec that also builds the Go packages of some applications.
func (s Spec) withPackagesOf(a model.Applications) Spec {
	for _, text := range []string{a.Provider, a.Consumer} {
		command, err := applaunch.Parse(text)
		if err != nil {
			continue // there is none
		}
		// A simulated run needs a package, so a folder that is gone is reported when it is built.
		pack := command.Package(a.Folder)
		needsBuild := !s.Live || fit.IsPackage(pack)
		if needsBuild && !slices.Contains(s.packages, pack) {
			s.packages = append(slices.Clip(s.packages), pack)
		}
	}
	return s
}

// HasApplications reports whether the system has providers or consumers that are Go packages.
func (s Spec) HasApplications() bool { return len(s.Packages()) > 0 }

// Packages returns the Go packages of the providers and consumers. Each maps to the package that is built for it, which
// differs in a base.
func (s Spec) Packages() map[string]string {
	all := map[string]string{}
	for _, pack := range s.withPackagesOf(s.Applications).packages {
		all[pack] = cmp.Or(s.substitutes[pack], pack)
	}
	return all
}

// applicationsWord identifies the applications of the flags in a folder's name.
func (v Variant) applicationsWord() string {
	if !v.Applications.Any() {
		return ""
	}
	text, _ := json.Marshal(applaunch.Hide(v.Applications)) // flags give only texts and whole numbers
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%s-%x", runs.Word(words.Truncated(v.Applications.Scoped().Name, 30)), sum[:3])
}

// findApplications makes the base's applications those of a revision or of another checkout.
func (b *Base) findApplications(ctx context.Context) error {
	against := b.Argument
	b.Spec.substitutes = map[string]string{}
	for _, pack := range b.Spec.packages {
		one := Base{Name: against, Argument: against}
		substitute, err := one.findNode(ctx, programs.Absolute(pack), nil)
		if err != nil {
			return err
		}
		b.Spec.substitutes[pack] = substitute
		b.Name = one.Name
		b.Argument = one.Argument
		b.ByHand = one.ByHand
		b.Notes = slices.Compact(append(b.Notes, one.Notes...))
	}
	return nil
}
