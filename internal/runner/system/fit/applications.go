package fit

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/applaunch"
	"muster/model/run"
	"muster/scenarios"
)

// useApplications is the first step of fitting: it gives a scenario the applications of the flags.
func useApplications(d system.Description, scenario scenarios.Scenario) (scenarios.Scenario, error) {
	given := d.Clients.Applications
	if given.Provider+given.Consumer != "" && given.Service == "" && scenario.IsBuiltIn() {
		return scenario, errNoService
	}
	if !given.Any() && !scenario.Applications.Any() {
		return scenario, nil
	}
	if why := needsOwnClients(scenario); why != "" {
		return scenario, fmt.Errorf("%s cannot run with applications, because %s; muster scenarios lists those for "+
			"providers and consumers", scenario.Name, why)
	}
	if err := replacesBothCommands(d, scenario); err != nil {
		return scenario, err
	}
	scenario = scenario.WithApplications(given)
	if witnessesOverGRPC(d, scenario) {
		scenario = scenario.Over(model.GRPC)
	}
	scenario = scenario.JudgingApplications()
	if scenario.Applications.Service == "" {
		return scenario, errNoService
	}
	return scenario, cmp.Or(refusesApplications(d, scenario), scenario.Validate())
}

// replacesBothCommands returns an error if the flags would drop one of a file's commands. The commands share a folder,
// so they are replaced together.
func replacesBothCommands(d system.Description, scenario scenarios.Scenario) error {
	given, written := d.Clients.Applications, scenario.Applications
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
func witnessesOverGRPC(d system.Description, scenario scenarios.Scenario) bool {
	a := scenario.Applications
	load := scenario.Load
	isChosen := cmp.Or(d.Clients.Protocol, load.Protocol) != "" || d.Server.Profile != "" ||
		len(scenario.Cluster.Arguments) > 0 || slices.Index(scenario.Profiles, scenarios.Nacos1) == 0
	onlyWitnesses := len(load.Scripted)+len(load.Silences)+load.PersistentClients == 0
	return d.Server.Is(system.KindOwnNode) && a.Provider+a.Consumer != "" && !isChosen && onlyWitnesses
}

var errNoService = errors.New("--service is missing; give the name under which the providers register")

// needsOwnClients returns why a scenario of the catalog makes no sense without its load, or "".
func needsOwnClients(scenario scenarios.Scenario) string {
	switch l := scenario.Load; {
	case scenario.Cluster.Accounts != nil && scenario.IsBuiltIn():
		return "they would have to log in"
	case scenario.IsBuiltIn() && len(l.Scripted)+len(l.Silences)+l.Servers > 0:
		return "it is about what muster's own clients do"
	}
	return ""
}

// refusesApplications returns an error if the system cannot run a scenario's applications.
func refusesApplications(d system.Description, scenario scenarios.Scenario) error {
	a, err := applaunch.Reveal(scenario.Applications)
	switch {
	case err != nil:
		return err
	case !d.Can.StartNodes:
		return errors.New("applications cannot run on a --target, because they would register in its real services; " +
			"let muster start the same registry with --registry")
	case d.Can.SpeakNacos:
	case a.Provider == "" && a.Consumer != "" && !d.Can.StandInForProvider:
		return fmt.Errorf("a consumer on %s needs --provider too, because each library stores its instances in its "+
			"own way", d.Server.Name)
	case a.Provider == "" && a.Consumer == "" && d.Design.NoWatch:
		return fmt.Errorf("%s promises no pushes, so muster's own client cannot be a consumer; give --provider and "+
			"--consumer", d.Server.Name)
	}
	for _, text := range []string{a.Provider, a.Consumer} {
		if command, err := applaunch.Parse(text); err == nil {
			if err := checkProgram(d, command, a.Folder); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkProgram returns an error unless the stage can run the program of a command.
func checkProgram(d system.Description, command applaunch.Command, folder string) error {
	_, missing := exec.LookPath(command.Package(folder))
	switch {
	case IsPackage(command.Package(folder)):
		_, err := command.Files(folder)
		return err
	case missing != nil && !strings.Contains(command.Program, "/"):
		return fmt.Errorf("%s is not in PATH; for a folder or a file in %s, write ./%[1]s", command.Program, folder)
	case missing != nil:
		return fmt.Errorf("%s is neither the folder of a Go package nor an executable; relative paths begin at %s",
			command.Program, folder)
	case !d.Can.RunExecutables:
		return fmt.Errorf("%s is not a Go package, and simulated machines run nothing else; use muster live",
			command.Program)
	}
	return nil
}

// IsPackage reports whether the program of a command is a Go package: a folder, a built module or an import path.
func IsPackage(program string) bool {
	info, err := os.Stat(program)
	if filepath.IsAbs(program) {
		if err != nil {
			return false
		}
		return info.IsDir() || strings.HasSuffix(program, ".wasm")
	}
	return strings.Contains(program, "/")
}

// judgeApplications is the last step of fitting. It undoes what the earlier ones have added for muster's own clients.
func judgeApplications(d system.Description, scenario scenarios.Scenario) scenarios.Scenario {
	if !d.Can.CompactHistory {
		scenario.Load.CompactInterval = 0
	}
	return scenario.JudgingApplications()
}

// applicationReasons explains what the steps for applications leave out.
func applicationReasons() reasons {
	return reasons{
		"": "the applications take the place of muster's clients", fieldCompaction: "this registry has no history",
		string(verdict.Pushed): "no consumer shows a list",
	}
}

// HeartbeatOmission names the properties that no run with applications judges.
func HeartbeatOmission() run.Omission {
	var names []string
	for _, property := range scenarios.HeartbeatProperties {
		names = append(names, string(property))
	}
	return run.Omission{
		Kind: run.NotChecked, What: strings.Join(names, ", "), Why: "muster cannot see the heartbeats of applications",
	}
}

// withHeartbeatOmission replaces the omissions of the properties that need heartbeats by HeartbeatOmission.
func withHeartbeatOmission(omitted []run.Omission) []run.Omission {
	omitted = slices.DeleteFunc(omitted, func(o run.Omission) bool {
		return o.Kind == run.NotChecked && slices.Contains(scenarios.HeartbeatProperties, verdict.Property(o.What))
	})
	return slices.Insert(omitted, 0, HeartbeatOmission())
}

// describeClients says whose experience the figures of a scenario describe.
func describeClients(d system.Description, scenario scenarios.Scenario) run.Omission {
	const own = "muster's own client"
	a, o := scenario.Applications, run.Omission{Kind: run.MeasuredWith}
	switch {
	case !d.Can.StartNodes:
		o.What, o.Why = own, "your library may recover more slowly"
		return o
	case a.Provider+a.Consumer == "":
		o.What, o.Why = own, "your library may recover more slowly; give it with --provider and --consumer"
		if takesSDK(d, scenario) && len(keptFromSDK(scenario)) == 0 {
			o.What += ", with the timeouts and the choice of nodes of Nacos's Java SDK"
		}
		return o
	case a.Provider == "":
		o.What = "your consumer, and " + own + " as the provider"
	case a.Consumer == "":
		o.What = "your provider"
	default:
		o.What = "your provider and consumer"
	}
	o.Why = "muster's own clients and closing steps do not count"
	return o
}
