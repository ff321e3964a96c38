package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"muster/cmd/muster/explore/discovery"
	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/internal/runner/findings"
	"muster/internal/runner/system/source"
	"muster/model"
	"muster/model/nacosrelease"
	"muster/scenarios"
)

// systemFlags adds the flags that select what is under test. A command that tests one system has all of them, so that
// it can say why one cannot work; registries takes its systems as arguments instead. The flags named in
// unsupported are hidden from the help. If the command has its own --profile or --target, that flag stays.
func systemFlags(command *cobra.Command, spec *source.Spec, unsupported ...string) {
	flags := command.Flags()
	registries := source.SimulatedRegistries()
	others := "or a store or a known bug, such as raft or etcd#14370 (muster scenarios --bugs lists them)"
	if spec.Live {
		registries = source.Registries()
		others = "nacos@FOLDER runs an unpacked release"
	}
	usage := "test this registry (`NAME`, NAME@VERSION or NAME@FOLDER) instead of muster's node: " +
		strings.Join(registries, ", ") + "; " + others
	flags.Func("registry", usage, func(text string) error {
		if _, _, isClient := discovery.Find(text); isClient && command.Name() != "explore" {
			return errors.New("only muster explore reproduces a bug of a client library")
		}
		spec.Select(text)
		return nil
	})
	flags.StringVar(&spec.System, "system", "", "test the registry that this system `FILE` describes")
	flags.StringVar(&spec.Node, "node", "",
		"test this main `package` instead of muster's node, or of the server of --system")
	flags.StringVar(&spec.Next, "node-next", "",
		"main `package` or registry version that nodes are upgraded to (default for a node: a copy of it)")
	tagsFlag(command, &spec.Tags, "--node and --node-next")
	flags.StringArrayVar(&spec.Defects, "defect", nil,
		"switch on this deliberate `DEFECT` (repeatable; muster scenarios --defects lists them)")
	asNacosFlag(command, &spec.Variant)
	fileFlag(command, &spec.Settings, "settings", "put all settings into one file",
		"run with the safe settings of this `FILE`, which your server reads (see docs/settings.md)")
	flags.StringVar(&spec.Protocol, "protocol", "", "the clients' `protocol`: http or grpc (default: the scenario's)")
	if flags.Lookup("profile") == nil {
		flags.StringVar(&spec.Profile, "profile", "",
			"the Nacos `version` that nodes imitate: nacos1 or nacos2 (default: the first that the scenario lists)")
	}
	applicationFlags(command, &spec.Applications)
	knownFlag(command, &spec.Known.File)
	verboseFlag(command)
	completeFlagBy(command, "registry", func() []string {
		if !spec.Live {
			for _, f := range slices.Concat(findings.Stores(), findings.All()) {
				registries = append(registries, f.Name)
			}
		}
		return registries
	})
	completeFlagBy(command, "defect", func() (names []string) {
		for _, defect := range scenarios.Defects() {
			names = append(names, defect.Name)
		}
		return names
	})
	completeFlag(command, "protocol", string(model.HTTP), string(model.GRPC))
	completeFlag(command, "profile", string(scenarios.Nacos1), string(scenarios.Nacos2))
	hideFlags(command, unsupported...)
	if flags.Lookup("target") == nil {
		refuseFlag(command, "target", "simulated machines cannot reach a running cluster; use muster live --target")
	}
}

// asNacosFlag adds --as-nacos, which takes a boolean or a release.
func asNacosFlag(command *cobra.Command, variant *source.Variant) {
	const usage = "make muster's node behave as Nacos does, or with --as-nacos=2.2.3 as that release, " +
		"to predict a real cluster (see docs/reference/timings.md)"
	command.Flags().BoolFunc("as-nacos", usage, func(text string) (err error) {
		variant.NacosRelease = ""
		if variant.AsNacos, err = strconv.ParseBool(text); err == nil {
			return nil
		}
		variant.AsNacos = true
		variant.NacosRelease, err = nacosrelease.Parse(text)
		return err
	})
	check := command.Args
	command.Args = func(command *cobra.Command, arguments []string) error {
		for _, argument := range arguments {
			release, _ := nacosrelease.Nearest(argument)
			isVersion := release != "" && strings.Contains(argument, ".") && !strings.ContainsAny(argument, "-_")
			if isVersion && command.Flags().Changed("as-nacos") {
				return fmt.Errorf("--as-nacos takes its release after an equals sign: --as-nacos=%s", argument)
			}
		}
		if check == nil {
			return nil
		}
		return check(command, arguments)
	}
}

const applicationsHelp = `--provider and --consumer judge your own programs in place of muster's clients, and say who is at
fault: one of their libraries, or the registry. They register and follow the --service. With --request, muster calls the
consumers and judges whether the calls succeed (see docs/applications.md).`

// applicationFlagNames are the flags of applicationFlags.
var applicationFlagNames = []string{
	"provider", "consumer", "service", "request", "consumer-list", "grace-period", "restart-on-exit",
}

// applicationFlags adds the flags for a team's own providers and consumers.
func applicationFlags(command *cobra.Command, a *model.Applications) {
	flags := command.Flags()
	flags.StringVar(&a.Provider, "provider", "",
		"judge the provider that this `COMMAND` starts, with {servers} and {ip} (see docs/applications.md)")
	flags.StringVar(&a.Consumer, "consumer", "", "judge the consumer that this `COMMAND` starts, with {servers}")
	flags.StringVar(&a.Service, "service", "", "the `NAME` under which the providers register")
	flags.Func("request", "call this `URL` of each consumer, such as :8080/order, and judge whether the calls succeed",
		func(url string) error {
			a.Request = &model.Request{URL: url}
			return nil
		})
	flags.StringVar(&a.List, "consumer-list", "",
		"a consumer prints its list after this `TEXT` (providers: without --request), or serves it at :PORT/PATH")
	flags.DurationVar(&a.GracePeriod, "grace-period", 0,
		"kill a provider or a consumer that still runs this long after SIGTERM (default 30s)")
	flags.BoolVar(&a.RestartOnExit, "restart-on-exit", false,
		"restart a provider or a consumer that exits, instead of failing the run")
}

// knownFlag adds --known.
func knownFlag(command *cobra.Command, file *string) {
	fileFlag(command, file, "known", "put all entries into one file",
		"accept the failures that this `FILE` lists, or those of a release such as nats@2.15.2 "+
			"(see docs/reference/known-failures.md)")
}

// fileFlag adds a flag that takes one file. advice is for a user who gives two.
func fileFlag(command *cobra.Command, file *string, name, advice, usage string) {
	command.Flags().Func(name, usage, func(path string) error {
		if *file != "" && *file != path {
			return errors.New("may be given only once; " + advice)
		}
		*file = path
		return nil
	})
}

// verboseFlag adds --verbose, which isVerbose reads.
func verboseFlag(command *cobra.Command) {
	command.Flags().BoolP("verbose", "v", false, "also print each check, what was left out, and the figures")
}

func isVerbose(command *cobra.Command) bool {
	verbose, _ := command.Flags().GetBool("verbose") // some commands lack the flag
	return verbose
}

// preemptFlag adds --preempt to a command that draws its faults.
func preemptFlag(command *cobra.Command, spec *source.Spec, where string) {
	usage := "preempt goroutines in every run " + where + ", or with --preempt=false in none (default: in some)"
	command.Flags().BoolFunc("preempt", usage, func(text string) error {
		all, err := strconv.ParseBool(text)
		if err != nil {
			return errors.New("must be true or false")
		}
		spec.Preempting = scenarios.PreemptNone
		if all {
			spec.Preempting = scenarios.PreemptAll
		}
		return nil
	})
}

// refuseFlag adds a hidden flag that other commands have, so that the user learns why this one cannot support it.
func refuseFlag(command *cobra.Command, name, reason string) {
	command.Flags().Func(name, "", func(string) error { return refusal(reason) })
	hideFlags(command, name)
}

// refusal is the reason why a command does not support a flag.
type refusal string

func (r refusal) Error() string { return string(r) }

// hideFlags keeps flags working, but leaves them out of the help.
func hideFlags(command *cobra.Command, names ...string) {
	for _, name := range names {
		command.Flags().Lookup(name).Hidden = true
	}
}

// given returns value if the user set the named flag, and otherwise nil.
func given[T any](command *cobra.Command, name string, value *T) *T {
	if command.Flags().Changed(name) {
		return value
	}
	return nil
}

// newBatch returns a batch that writes to a command's output.
func newBatch(command *cobra.Command, r runner.Runner) simulate.Batch {
	return simulate.Batch{
		Runner: r, Verbose: isVerbose(command), Stdout: command.OutOrStdout(), Stderr: command.ErrOrStderr(),
	}
}
