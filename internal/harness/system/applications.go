package system

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/base/applications"
	"muster/internal/base/words"
	"muster/internal/harness/programs"
	"muster/internal/harness/runs"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/live"
)

// This file adds a team's own providers and consumers to a system.

// resolveApplications checks the applications of the flags, and makes their relative paths begin in the working
// directory.
func (s Spec) resolveApplications() (_ Spec, err error) {
	a := &s.Applications
	for _, flag := range [][2]string{{"--provider", a.Provider}, {"--consumer", a.Consumer}} {
		if _, err := applications.Parse(flag[1]); err != nil && flag[1] != "" {
			return s, fmt.Errorf("%s: %w", flag[0], err)
		}
	}
	switch {
	case a.Any() && s.Finding != "":
		return s, errors.New("--hunt brings its own clients, so it cannot be combined with " +
			"--provider, --consumer or --service")
	case a.Provider+a.Consumer != "" && a.Folder == "":
		a.Folder, err = os.Getwd()
	}
	return s, err
}

// useApplications is the first step of fitting: it gives a scenario the applications of the flags.
func (s Spec) useApplications(scenario scenarios.Scenario) (scenarios.Scenario, error) {
	if s.Applications.Provider+s.Applications.Consumer != "" && s.Applications.Service == "" && scenario.File == "" {
		return scenario, errNoService
	}
	if !s.Applications.Any() && !scenario.Applications.Any() {
		return scenario, nil
	}
	if why := needsOwnClients(scenario); why != "" {
		return scenario, fmt.Errorf("%s cannot run with applications, because %s; muster scenarios lists those for "+
			"providers and consumers", scenario.Name, why)
	}
	if err := s.replacesBothCommands(scenario); err != nil {
		return scenario, err
	}
	scenario = scenario.WithApplications(s.Applications)
	if s.witnessesOverGRPC(scenario) {
		scenario = scenario.Over(model.GRPC)
	}
	scenario = scenario.JudgingApplications()
	if scenario.Applications.Service == "" {
		return scenario, errNoService
	}
	return scenario, cmp.Or(s.refusesApplications(scenario), scenario.Validate())
}

// replacesBothCommands returns an error if the flags would drop one of a file's commands. The commands share a folder,
// so they are replaced together.
func (s Spec) replacesBothCommands(scenario scenarios.Scenario) error {
	given, written := s.Applications, scenario.Applications
	switch {
	case given.Provider != "" && given.Consumer == "" && written.Consumer != "":
		return fmt.Errorf("--provider replaces both commands of %s; give --consumer too", scenario.Name)
	case given.Consumer != "" && given.Provider == "" && written.Provider != "":
		return fmt.Errorf("--consumer replaces both commands of %s; give --provider too", scenario.Name)
	}
	return nil
}

// witnessesOverGRPC reports whether muster's clients should use gRPC beside a team's applications on muster's node.
// Most libraries do, and only then does muster's subscriber show whether their pushes work.
func (s Spec) witnessesOverGRPC(scenario scenarios.Scenario) bool {
	a, load := scenario.Applications, scenario.Load
	registry, _ := s.Driver()
	isChosen := s.Protocol+s.Profile+s.Node != "" || load.Protocol != "" || len(scenario.Cluster.Arguments) > 0 ||
		slices.Index(scenario.Profiles, scenarios.Nacos1) == 0
	onlyWitnesses := len(load.Scripted)+len(load.Silences)+load.PersistentClients == 0
	return registry == nil && a.Provider+a.Consumer != "" && !isChosen && onlyWitnesses
}

var errNoService = errors.New("--service is missing; give the name under which the providers register")

// needsOwnClients returns why a scenario of the catalog makes no sense without its load, or "".
func needsOwnClients(scenario scenarios.Scenario) string {
	switch l := scenario.Load; {
	case scenario.Cluster.Accounts != nil && scenario.File == "":
		return "they would have to log in"
	case scenario.File == "" && len(l.Scripted)+len(l.Silences)+l.Servers > 0:
		return "it is about what muster's own clients do"
	}
	return ""
}

// refusesApplications returns an error if the system cannot run a scenario's applications.
func (s Spec) refusesApplications(scenario scenarios.Scenario) error {
	a := scenario.Applications
	registry, _ := s.Driver()
	switch {
	case len(s.Target) > 0:
		return errors.New("applications cannot run on a --target, because they would register in its real services; " +
			"let muster start the same registry with --registry")
	case registry == nil || !registry.Facts().Own:
	case a.Provider == "" && a.Consumer != "" && s.file == nil:
		return fmt.Errorf("a consumer on %s needs --provider too, because each library stores its instances in its "+
			"own way", registry.Facts().Name)
	case a.Provider == "" && a.Consumer == "" && registry.Facts().Promises.NoWatch:
		return fmt.Errorf("%s promises no pushes, so muster's own client cannot be a consumer; give --provider and "+
			"--consumer", registry.Facts().Name)
	}
	for _, text := range []string{a.Provider, a.Consumer} {
		if command, err := applications.Parse(text); err == nil {
			if err := s.checkProgram(command, a.Folder); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkProgram returns an error unless the stage can run the program of a command.
func (s Spec) checkProgram(command applications.Command, folder string) error {
	_, missing := exec.LookPath(command.Package(folder))
	switch {
	case isPackage(command.Package(folder)):
		_, err := command.Files(folder)
		return err
	case missing != nil && !strings.Contains(command.Program, "/"):
		return fmt.Errorf("%s is not in PATH; for a folder or a file in %s, write ./%[1]s", command.Program, folder)
	case missing != nil:
		return fmt.Errorf("%s is neither the folder of a Go package nor an executable; relative paths begin at %s",
			command.Program, folder)
	case !s.Live:
		return fmt.Errorf("%s is not a Go package, and simulated machines run nothing else; use muster live",
			command.Program)
	}
	return nil
}

// isPackage reports whether the program of a command is a Go package: a folder, a built module or an import path.
func isPackage(program string) bool {
	info, err := os.Stat(program)
	if filepath.IsAbs(program) {
		return err == nil && (info.IsDir() || strings.HasSuffix(program, ".wasm"))
	}
	return strings.Contains(program, "/")
}

// judgeApplications is the last step of fitting. It undoes what the earlier ones have added for muster's own clients.
func (s Spec) judgeApplications(scenario scenarios.Scenario) scenarios.Scenario {
	if registry, _ := s.Driver(); registry == nil || !registry.Facts().Compacts {
		scenario.Load.CompactInterval = 0
	}
	return scenario.JudgingApplications()
}

// applicationReasons explains what the steps for applications leave out.
func applicationReasons() reasons {
	return reasons{
		"": "the applications take the place of muster's clients", fieldCompaction: "this registry has no history",
		string(checker.Pushed): "there is no consumer",
	}
}

// HeartbeatOmission names the properties that no run with applications judges.
func HeartbeatOmission() run.Omission {
	var names []string
	for _, property := range scenarios.HeartbeatProperties {
		names = append(names, string(property))
	}
	return run.Omission{
		Kind: run.NotJudged, What: strings.Join(names, ", "), Why: "muster cannot see the heartbeats of applications",
	}
}

// withHeartbeatOmission replaces the omissions of the properties that need heartbeats by HeartbeatOmission.
func withHeartbeatOmission(omitted []run.Omission) []run.Omission {
	omitted = slices.DeleteFunc(omitted, func(o run.Omission) bool {
		return o.Kind == run.NotJudged && slices.Contains(scenarios.HeartbeatProperties, checker.Property(o.What))
	})
	return slices.Insert(omitted, 0, HeartbeatOmission())
}

// describeClients says whose experience the figures of a scenario describe.
func (s Spec) describeClients(scenario scenarios.Scenario) run.Omission {
	const own = "muster's own client"
	a, o := scenario.Applications, run.Omission{Kind: run.MeasuredWith}
	switch {
	case len(s.Target) > 0:
		o.What, o.Why = own, "your library may recover more slowly"
		return o
	case a.Provider+a.Consumer == "":
		o.What, o.Why = own, "your library may recover more slowly; give it with --provider and --consumer"
		return o
	case a.Provider == "":
		o.What = "your consumer, and " + own + " as the provider"
	case a.Consumer == "":
		o.What = "your provider"
	default:
		o.What = "your provider and consumer"
	}
	o.Why = "in the figures of lists; those of calls describe " + own
	return o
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
		command, err := applications.Parse(text)
		if err != nil {
			continue // there is none
		}
		// A simulated run needs a package, so a folder that is gone is reported when it is built.
		pack := command.Package(a.Folder)
		if needsBuild := !s.Live || isPackage(pack); needsBuild && !slices.Contains(s.packages, pack) {
			s.packages = append(slices.Clip(s.packages), pack)
		}
	}
	return s
}

// HasApplications reports whether the system has providers or consumers that are Go packages.
func (s Spec) HasApplications() bool { return len(s.withPackagesOf(s.Applications).packages) > 0 }

// addApplications builds the applications' packages for simulated machines.
func (s *System) addApplications(ctx context.Context, log io.Writer) error {
	for _, pack := range s.Spec.packages {
		built, err := buildNode(ctx, "the application", cmp.Or(s.Spec.substitutes[pack], pack), nil, log)
		if err == nil {
			err = s.Programs.UseApplication(ctx, pack, built)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// buildApplications builds the applications' packages for this host, and returns their executables.
func (s Spec) buildApplications(ctx context.Context) (_ *live.Executables, err error) {
	executables := live.Executables{}
	for _, pack := range s.packages {
		if executables[pack], err = buildNative(ctx, "the application", pack, nil); err != nil {
			return nil, err
		}
	}
	return &executables, nil
}

// applicationsWord identifies the applications of the flags in a folder's name.
func (v Variant) applicationsWord() string {
	if !v.Applications.Any() {
		return ""
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%#v", v.Applications))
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
		b.Spec.substitutes[pack], b.Name, b.Argument, b.byHand = substitute, one.Name, one.Argument, one.byHand
		b.Notes = slices.Compact(append(b.Notes, one.Notes...))
	}
	return nil
}

// Searched returns the scenario of a search for bugs of the applications of the flags, or nil if there are none. base
// is fitted to the resolved spec.
func (s Spec) Searched(base scenarios.Scenario) (*scenarios.Scenario, error) {
	if !s.Applications.Any() {
		return nil, nil
	}
	fitted, err := s.Fit(base)
	return &fitted, err
}
