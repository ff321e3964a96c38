package test

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/search"
	"muster/model/secret"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/machine"
	"muster/sim/random"
)

// Binary is the test binary of a package. After Install, it is safe for concurrent use.
type Binary struct {
	Program sim.Program
	Source  Source
	// Timeout limits a run, in simulated time. It must be positive.
	Timeout time.Duration
	// Flags are further flags of package testing, and Arguments those of the tests.
	Flags, Arguments []string
	// FullPath names the module's files in the tests' logs by their paths on this computer. It needs -test.fullpath.
	FullPath bool
	// Secrets are hidden in the output.
	Secrets *secret.Set

	disk *disk.Disk
	// observe is that of each transcript.
	observe func(*Test)
}

// Selection holds the patterns of -run and -skip.
type Selection struct{ Run, Skip string }

// MayHave reports whether the selection may have a top-level test. It errs towards true for patterns of subtests.
func (s Selection) MayHave(name string) bool {
	run, rest, _ := strings.Cut(s.Run, "/")
	if skipped, _ := regexp.MatchString(s.Skip, name); skipped && s.Skip != "" {
		return false
	}
	runs, err := regexp.MatchString(run, name)
	return runs || err != nil || strings.Contains(rest, "|")
}

// without returns the selection without some top-level tests.
func (s Selection) without(names []string) Selection {
	if len(names) > 0 {
		s.Skip = strings.TrimSuffix(exactly(names...)+"|"+s.Skip, "|")
	}
	return s
}

// only narrows the selection, which has the given top-level tests, to one of them.
func (s Selection) only(name string, all []string) Selection {
	if strings.Contains(s.Run, "/") { // the pattern must still select subtests
		return s.without(slices.DeleteFunc(slices.Clone(all), func(other string) bool { return other == name }))
	}
	return Selection{exactly(name), s.Skip}
}

func exactly(names ...string) string {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.Join(names, " ")), " ", "|")
	if len(names) > 1 {
		pattern = "(" + pattern + ")"
	}
	return "^" + pattern + "$"
}

const hostName = "test"

// Install prepares the disk with which each run starts.
func (b *Binary) Install() error {
	world, err := sim.New(sim.Options{})
	if err != nil {
		return err
	}
	defer world.Close()
	m, err := world.Boot(hostName, b.Program)
	if err == nil {
		err = b.Source.copyTo(m.Disk())
		b.disk = m.Disk().Clone()
	}
	return err
}

// execution is one run of a binary.
type execution struct {
	transcript
	// sites holds the sites that were reached, and delayed the delays that occurred.
	sites   []machine.SiteVisits
	delayed []sim.Delay
	lasted  time.Duration
	// missed is true if anything asked for what machines lack.
	missed bool
	// cutShort is true if the run has outlasted its patience. It might still have passed.
	cutShort bool
}

// result returns the first failed execution of a top-level test, or else its first, or nil.
func (e *execution) result(name string) (first *Test) {
	for _, t := range e.tests {
		if t.Name == name && (first == nil || t.Status == Fail && first.Status != Fail) {
			first = t
		}
	}
	return first
}

// hung is the cause of a test that did not end.
const hung = "hung"

// errorFunctions are the functions of package testing that log an error.
var errorFunctions = []string{
	"testing.(*common).Error", "testing.(*common).Errorf", "testing.(*common).Fatal", "testing.(*common).Fatalf",
}

// execute runs the selected tests in one process. If patience is not 0, it takes them for hung after that long.
// After an interrupt, it returns the tests that had ended, with the error.
func (b *Binary) execute(ctx context.Context, s Selection, c Case, patience time.Duration) (*execution, error) {
	world, err := sim.New(sim.Options{Seed: c.Seed})
	if err != nil {
		return nil, err
	}
	defer world.Close()
	world.SetContext(ctx)
	m, err := b.boot(world, s)
	if err != nil {
		return nil, err
	}
	e := &execution{transcript: transcript{observe: b.observe, secrets: b.Secrets}}
	probe, err := m.SetTestbed(machine.Testbed{
		Dir: b.Source.onMachine(b.Source.Dir), Shuffle: c.Seed%2 == 0, Delays: c.Load, Missing: e.miss,
	})
	if err != nil {
		return nil, err
	}
	// The runtime's last words go to standard error. They are held back, since it is not known yet whose they are.
	var last []string
	release := func() {
		for _, line := range last {
			e.print(e.active(), line)
		}
		last = nil
	}
	world.SetOutput(func(l sim.Line) {
		if l.Stream == 1 || l.At > e.lasted {
			release()
		}
		e.lasted = l.At
		if l.Stream == 1 {
			e.add(b.withFullPath(l.Text), l.At, func() bool { return probe.Inside(errorFunctions...) })
		} else {
			last = append(last, l.Text)
		}
	})
	world.SetDelayed(func(d sim.Delay) { e.delayed = append(e.delayed, d) })
	// The timeout of package testing does not cover TestMain. As in go test, that has another minute.
	if err := world.Run(cmp.Or(patience, b.Timeout+time.Minute)); err != nil {
		e.dropUnfinished()
		return e, err
	}
	exit := m.Exit()
	visits := probe.Visits()
	e.sites, e.lasted = visits.Sites, exit.At
	for _, t := range append(slices.Clip(e.tests), &e.main) {
		t.Visits = visits
	}
	switch failed := slices.ContainsFunc(e.tests, func(t *Test) bool { return t.Status == Fail }); {
	case m.Status() != sim.Exited:
		if e.lasted, e.cutShort = world.Now(), patience != 0; !e.cutShort {
			last = append(last, stillRunning(m, e.lasted)...)
		}
		e.abort(e.lasted, hung, last)
	case e.complete && failed && exit.Code == 1, exit.Code == 0 && (e.complete || len(e.tests) == 0):
		release()
		if !e.complete {
			e.main.Status = Skip // TestMain has not run the tests
		}
	case exit.At >= b.Timeout:
		e.abort(exit.At, hung, last)
	default:
		if exit.Reason != "" && !slices.Contains(last, exit.Reason) {
			last = append(last, "muster: "+exit.Reason)
		}
		if exit.Code == 2 && exit.Reason == "" {
			e.main.missing = "" // package flag has rejected an argument
		}
		cause := signature.Of(verdict.Verdict{Cause: verdict.CauseExited, Subject: b.Secrets.Hide(exit.Reason)}).Kind
		e.abort(exit.At, cause, append(last, fmt.Sprint("exit status ", exit.Code)))
	}
	return e, nil
}

// withFullPath applies FullPath to a line of output.
func (b *Binary) withFullPath(line string) string {
	if !b.FullPath {
		return line
	}
	return strings.Replace(line, "    "+b.Source.Module+"/", "    "+b.Source.Root+"/", 1)
}

// miss records a request for something that machines lack.
func (e *execution) miss(what string) {
	e.missed = true
	if t := e.active(); t.cause == "" && (len(t.failures()) == 0 || t.needs() != "") {
		t.missing = cmp.Or(t.missing, what)
	}
}

// boot adds the machine to a world.
func (b *Binary) boot(world *sim.World, s Selection) (*sim.Machine, error) {
	m, err := world.Boot(hostName, b.Program, slices.Concat([]string{
		"-test.v=test2json", "-test.paniconexit0", "-test.timeout=" + b.Timeout.String(),
		"-test.run=" + s.Run, "-test.skip=" + s.Skip,
	}, b.Flags, b.Arguments)...)
	if err != nil {
		return nil, err
	}
	*m.Disk() = *b.disk.Clone()
	m.Disk().Reseed(random.New(world.Seed()).Stream("disk"))
	// Tests seed their random numbers from the clock, so each seed starts at another time of day.
	m.Clock().Jump(time.Duration(search.Random(world.Seed(), -1).Int64N(int64(24 * time.Hour))))
	return m, nil
}

// stillRunning describes a program that has not ended.
func stillRunning(m *sim.Machine, after time.Duration) []string {
	lines := []string{fmt.Sprintf("muster: the test binary was still running after %v", after)}
	stacks, err := m.Stacks()
	if err != nil {
		return append(lines, "muster: "+err.Error())
	}
	return append(lines, strings.Split("\n"+strings.TrimSpace(stacks), "\n")...)
}
