//go:build !lean

package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"muster/cmd/muster/test"
	"muster/model/spelling"
)

var (
	// binaryFlags are passed to each test binary.
	binaryFlags = []string{"list", "short", "failfast", "shuffle", "count", "parallel", "fullpath"}
	// nativeFlags matter only for the check that go test builds a package.
	nativeFlags    = []string{"asmflags", "buildmode", "gccgoflags", "installsuffix", "p", "pgo", "pkgdir"}
	nativeSwitches = []string{"buildvcs", "linkshared", "modcacherw", "trimpath"}
	// idleFlags have no effect on a result, or only along with a flag that is refused.
	idleFlags = []string{
		"benchtime", "blockprofilerate", "fuzzminimizetime", "fuzztime", "memprofilerate", "mutexprofilefraction",
	}
	idleSwitches = []string{"a", "benchmem", "work", "x"}
)

// refusedTestFlags are the flags of go test that muster does not support, except with a value that changes nothing.
var refusedTestFlags = []struct{ names, harmless, reason string }{
	{"race", "false", "Go has no race detector for WebAssembly; --preempt finds races of another kind"},
	{"asan msan", "false", "it needs cgo; use go test"},
	{"c n", "false", "it only runs tests; use go test"},
	{"artifacts", "false", "nothing is written back from a machine; use go test"},
	{"blockprofile memprofile mutexprofile o trace", "", "nothing is written back from a machine; use go test"},
	{"bench", "", "computing takes no simulated time; use go test"},
	{"fuzz", "", "it needs several processes; the seed corpus runs without this flag"},
	{"cpu", "1", "a simulated machine has one processor"},
	{"compiler", "gc", "programs for simulated machines are built with gc"},
	{"exec overlay toolexec", "", "it builds and starts the tests in its own way; use go test"},
}

// forTests is the hidden flag into which withGoTestFlags puts the flags of the tests themselves.
const forTests = "for-tests"

// goTestFlags adds the flags that go test has too.
func goTestFlags(command *cobra.Command, c *test.Command) {
	flags := command.Flags()
	flags.StringVar(&c.Plan.Run, "run", "", "run only the tests that match this `regexp`")
	flags.StringVar(&c.Skip, "skip", "", "skip the tests that match this `regexp`")
	flags.String("list", "", "list the tests that match this `regexp`, and run none")
	flags.BoolVarP(&c.Verbose, "verbose", "v", false, "print all tests with their output")
	flags.BoolVar(&c.JSON, "json", false, "print the events of go test -json")
	flags.Bool("short", false, "ask long tests to shorten their run")
	flags.BoolVar(&c.FailFast, "failfast", false, "stop at the first failure")
	flags.Bool("cover", false, "print each package's coverage")
	flags.String("shuffle", "off", "the `order` of the tests: off, on (by the seed) or a number")
	flags.DurationVar(&c.Timeout, "timeout", 10*time.Minute,
		"print the goroutines of a test binary that runs longer, in simulated time; 0 means a day")
	flags.Var(number[int]{new(1), 0, "4"}, "count", "how often each process runs each test")
	countFlag(command, new(int), "parallel", "", 4, "how many tests that call t.Parallel run at a time")
	tagsFlag(command, &c.Tags, "the tests")
	flags.StringVar(&c.Vet, "vet", "", "the `checks` of go vet: off, all or a list (default: those of go test)")
	flags.StringP("chdir", "C", "", "change to this `folder` first")

	// The help of go test describes the others.
	listed := map[string]bool{}
	flags.VisitAll(func(f *pflag.Flag) { listed[f.Name] = true })
	flags.StringArray(forTests, nil, "")
	flags.BoolVar(&c.FullPath, "fullpath", false, "")
	flags.StringVar(&c.GoTest.Mod, "mod", "", "")
	flags.StringVar(&c.GoTest.ModFile, "modfile", "", "")
	flags.StringArrayVar(&c.GoTest.CompilerFlags, "gcflags", nil, "")
	flags.StringArray("ldflags", nil, "")
	for _, name := range slices.Concat(nativeFlags, idleFlags, []string{"covermode", "outputdir"}) {
		flags.String(name, "", "")
	}
	for _, name := range slices.Concat(nativeSwitches, idleSwitches) {
		flags.String(name, "", "")
		flags.Lookup(name).NoOptDefVal = "true"
	}
	for _, row := range refusedTestFlags {
		for name := range strings.FieldsSeq(row.names) {
			flags.Func(name, "", func(value string) error {
				if on, err := strconv.ParseBool(value); value == "" || value == row.harmless ||
					row.harmless == "false" && err == nil && !on {
					return nil
				}
				return refusal(row.reason)
			})
			if row.harmless == "false" {
				flags.Lookup(name).NoOptDefVal = "true"
			}
		}
	}
	flags.VisitAll(func(f *pflag.Flag) { f.Hidden = f.Hidden || !listed[f.Name] })
}

// prepareTest applies the flags on which others depend: -C, those of GOFLAGS, and those that ask for coverage.
func prepareTest(command *cobra.Command, c *test.Command) error {
	flags := command.Flags()
	value := func(name string) string { return flags.Lookup(name).Value.String() }
	if dir := value("chdir"); dir != "" {
		if err := os.Chdir(dir); err != nil {
			return fmt.Errorf("-C must be a folder: %w", err)
		}
	}
	defaults, err := c.ReadGoEnv(command.Context())
	if err != nil {
		return err
	}
	if err := applyDefaults(command, c, defaults); err != nil {
		return err
	}
	if !slices.Contains([]string{"", "set", "count", "atomic"}, value("covermode")) {
		return fmt.Errorf("-covermode must be set, count or atomic; got %q", value("covermode"))
	}
	if list := value("coverpkg"); list != "" {
		_ = flags.Set("coverpkg", test.ImportPaths(list)) // any string will do
	}
	switch profile := value("coverprofile"); {
	case profile != "" && !filepath.IsAbs(profile):
		return flags.Set("coverprofile", filepath.Join(value("outputdir"), profile))
	case profile == "" && (value("cover") == "true" || value("coverpkg")+value("covermode") != ""):
		return flags.Set("coverprofile", os.DevNull)
	}
	return nil
}

// applyDefaults sets the flags of GOFLAGS as if they preceded those of the command line.
func applyDefaults(command *cobra.Command, c *test.Command, defaults []string) error {
	flags := command.Flags()
	// Only the last value of a flag counts, unless it can be repeated.
	for _, word := range slices.Backward(defaults) {
		name, value, hasValue := strings.Cut(strings.TrimPrefix(strings.TrimLeft(word, "-"), "test."), "=")
		if name == "v" {
			name = "verbose"
		}
		flag := flags.Lookup(name)
		if flag == nil {
			continue // it is for another go command
		}
		if !hasValue {
			if value = flag.NoOptDefVal; value == "" {
				return fmt.Errorf("in GOFLAGS, %s needs a value: write %[1]s=VALUE", word)
			}
		}
		var err error
		if list, repeats := flag.Value.(pflag.SliceValue); repeats {
			err = list.Replace(append([]string{value}, list.GetSlice()...))
		} else if !flag.Changed {
			err = flags.Set(name, value)
		}
		// The user has not typed it for muster, so it must not prevent the run.
		if reason, refused := errors.AsType[refusal](err); refused {
			flag.Changed, c.Ignored = true, append(c.Ignored, "-"+name)
			if !c.JSON {
				fmt.Fprintf(command.ErrOrStderr(), "muster: ignoring %s in GOFLAGS: %v\n", word, reason)
			}
		} else if err != nil {
			return fmt.Errorf("in GOFLAGS: %w", err)
		}
	}
	return nil
}

// completeTest checks the flags, and sets the fields that depend on several.
func completeTest(command *cobra.Command, c *test.Command) error {
	flags := command.Flags()
	value := func(name string) string { return flags.Lookup(name).Value.String() }
	for _, name := range []string{"max-delay", "runs", "for"} {
		if flags.Changed(name) && !c.Preempt {
			return fmt.Errorf("--%s has no effect without --preempt", name)
		}
	}
	for _, name := range []string{"run", "skip", "list"} {
		if _, err := regexp.Compile(value(name)); err != nil {
			return fmt.Errorf("-%s: %w", name, err)
		}
	}
	order := value("shuffle")
	if _, err := strconv.ParseInt(order, 10, 64); err != nil && order != "on" && order != "off" {
		return errors.New("-shuffle must be off, on or a number; got " + strconv.Quote(order))
	}
	if !slices.Contains([]string{"", "mod", "readonly", "vendor"}, c.GoTest.Mod) {
		return fmt.Errorf("-mod must be mod, readonly or vendor; got %q", c.GoTest.Mod)
	}
	linkerFlags := flags.Lookup("ldflags").Value.(pflag.SliceValue).GetSlice()
	if err := c.SetVariables(linkerFlags); err != nil {
		return err
	}
	for _, name := range binaryFlags {
		c.Flags = append(c.Flags, "-test."+name+"="+value(name))
	}
	c.BuildFlags = spelled(command, slices.Concat([]string{"mod", "modfile", "gcflags", "ldflags"}, nativeFlags,
		nativeSwitches)...)
	// The go command gets this one anyway, and the default may fail in a container.
	c.BuildFlags = slices.DeleteFunc(c.BuildFlags, func(flag string) bool { return flag == "-buildvcs=false" })
	covered, _ := command.Context().Value(coveringKey{}).(covering)
	if c.Profile, c.Covered = covered.profile, covered.packages; c.Profile != nil {
		c.Profile.Mode = value("covermode")
	}
	c.HideEnv()
	c.Typed = repeatedFlags(command, c)
	c.List, c.Timeout = value("list") != "", cmp.Or(c.Timeout, 24*time.Hour)
	c.OnlyBuilds = value("count") == "0"
	c.FullPath = c.FullPath && value("trimpath") != "true"
	addOwnFlags(command, c)
	return nil
}

// spelled returns the flags that differ from their defaults, as go test takes them.
func spelled(command *cobra.Command, names ...string) (all []string) {
	for _, name := range names {
		flag := command.Flags().Lookup(name)
		if list, repeats := flag.Value.(pflag.SliceValue); repeats {
			for _, value := range list.GetSlice() {
				all = append(all, "-"+name+"="+value)
			}
		} else if value := flag.Value.String(); value == flag.NoOptDefVal && value != flag.DefValue {
			all = append(all, "-"+name)
		} else if value != flag.DefValue {
			all = append(all, "-"+name+"="+value)
		}
	}
	return all
}

// repeatedFlags returns the flags that a command needs to repeat a run, even with other GOFLAGS.
func repeatedFlags(command *cobra.Command, c *test.Command) (all []string) {
	if dir, _ := command.Flags().GetString("chdir"); dir != "" {
		all = append(all, "-C", dir)
	}
	all = append(all, slices.Compact(spelled(command, slices.Concat(binaryFlags, // GOFLAGS may repeat a flag
		[]string{"timeout", "vet", "mod", "modfile", "gcflags", "ldflags", "coverpkg"})...))...)
	if c.Profile != nil && len(c.Covered) == 0 { // covered code is compiled differently
		all = append(all, "-cover")
	}
	if len(c.Tags) > 0 {
		all = append(all, "-tags="+strings.Join(c.Tags, ","))
	}
	for _, variable := range c.Env {
		all = append(all, "--env", variable)
	}
	return all
}

// addOwnFlags adds the flags of the tests to their arguments, and notes those that may be misspelt flags of muster.
func addOwnFlags(command *cobra.Command, c *test.Command) {
	known := visibleFlags(command)
	own := command.Flags().Lookup(forTests).Value.(pflag.SliceValue).GetSlice()
	c.Arguments, c.Doubtful = slices.Concat(own, c.Arguments), map[string]error{}
	for _, argument := range own {
		name, _, _ := strings.Cut(strings.TrimLeft(argument, "-"), "=")
		// Test frameworks compose names such as ginkgo.skip, so their sources need not mention them.
		if guess := spelling.Guess("--"+name, known); guess != "" && isFlag(argument) && !strings.Contains(name, ".") {
			c.Doubtful[name] = fmt.Errorf("unknown flag: --%s: %s If it is a flag of the tests, put it after -args",
				name, guess)
		}
	}
}

func isFlag(argument string) bool { return len(argument) > 1 && argument[0] == '-' }

// shortJobs matches --jobs in the form -j2.
var shortJobs = regexp.MustCompile(`^-j\d+$`)

// withGoTestFlags translates the flags of muster test from go test's spelling, such as -run and -test.v, to muster's.
// As for go test, unknown flags belong to the tests, and no package follows them. It does not change the arguments of
// other commands.
func withGoTestFlags(root *cobra.Command, arguments []string) []string {
	if len(arguments) == 0 || arguments[0] != "test" {
		return arguments
	}
	command, _, _ := root.Find(arguments[:1])
	command.InitDefaultHelpFlag()
	translated, sawUnknown := []string{"test"}, false
	for rest := arguments[1:]; len(rest) > 0; {
		argument := rest[0]
		typed := strings.TrimPrefix(strings.TrimLeft(argument, "-"), "test.")
		name, _, hasValue := strings.Cut(typed, "=")
		flag := command.Flags().Lookup(name)
		if flag == nil && len(name) == 1 {
			flag = command.Flags().ShorthandLookup(name)
		}
		switch rest = rest[1:]; {
		case argument == "--" || isFlag(argument) && typed == "args":
			return slices.Concat(translated, []string{"--"}, rest)
		case !isFlag(argument) && sawUnknown:
			return slices.Concat(translated, []string{"--", argument}, rest)
		case !isFlag(argument) || shortJobs.MatchString(argument):
			translated = append(translated, argument)
		case flag != nil:
			translated = append(translated, "--"+flag.Name+typed[len(name):])
			if flag.NoOptDefVal == "" && !hasValue && len(rest) > 0 {
				translated, rest = append(translated, rest[0]), rest[1:]
			}
		default:
			translated, sawUnknown = append(translated, "--"+forTests+"="+argument), true
			if !hasValue && len(rest) > 0 && !isFlag(rest[0]) { // it may be the flag's value
				translated, rest = append(translated, "--"+forTests+"="+rest[0]), rest[1:]
			}
		}
	}
	return translated
}
