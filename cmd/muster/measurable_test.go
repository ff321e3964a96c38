package main

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source/systemfile"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/known"
)

// measuredSystem is a row of the matrix of systems and objectives. It misses all objectives of missesFile,
// except those that are not measurable.
type measuredSystem struct {
	// name begins with the driver's name.
	name          string
	notMeasurable string
	// flags select a system that is simulated. Any other is judged by its own traits, on the run of the row like.
	flags string
	like  string
	// file holds lines of the phonebook's system file, for a system that has no built-in driver.
	file []string
	// only is an objective that is missed in a second run, with the further flags onlyWith.
	only     verdict.Property
	onlyWith string
}

const (
	missesFile   = "testdata/misses.yaml"
	ofPlainLists = "live_unhealthy listed_twice"
	ofLeaders    = "elections leaderless"
)

var measuredSystems = []measuredSystem{
	{name: "muster over HTTP", flags: "--protocol http", notMeasurable: "listed_twice"},
	{name: "muster over gRPC", flags: "--protocol grpc", notMeasurable: "live_unhealthy"},
	// It shows all instances of a service as healthy if none is. With rare signs of life, they take turns.
	{name: "muster as Nacos 1", flags: "--profile nacos1", notMeasurable: "listed_twice", only: "live_unhealthy",
		onlyWith: "--vary load.heartbeat_interval=14s --vary load.operations_per_second=0"},
	{name: "muster as Nacos over HTTP", flags: "--as-nacos --protocol http", notMeasurable: "listed_twice"},
	{name: "muster as Nacos over gRPC", flags: "--as-nacos --protocol grpc", notMeasurable: "live_unhealthy"},
	{name: "consul", flags: "--registry consul"},
	{name: "etcd", flags: "--registry etcd", notMeasurable: ofPlainLists},
	{name: "nats", flags: "--registry nats", notMeasurable: ofPlainLists},
	// Without subscribers, a look-up is empty only if a node lacks all instances of the service.
	{name: "adapter", file: []string{"name: plain"}, flags: "--vary load.ephemeral_services=6",
		notMeasurable: ofPlainLists + " " + ofLeaders},
	{name: "adapter with lists", like: "consul", notMeasurable: ofLeaders,
		file: []string{"lists: {unhealthy: true, duplicates: true}"}},
	// These two have the clients of muster's node.
	{name: "nacos over HTTP", like: "muster as Nacos over HTTP", notMeasurable: "listed_twice"},
	{name: "nacos over gRPC", like: "muster as Nacos over gRPC", notMeasurable: "live_unhealthy"},
	{name: "r-nacos over HTTP", like: "muster over HTTP", notMeasurable: "listed_twice"},
	{name: "r-nacos over gRPC", like: "muster over gRPC", notMeasurable: ofPlainLists},
	{name: "zookeeper", like: "etcd", notMeasurable: ofPlainLists},
	{name: "eureka", like: "etcd", notMeasurable: ofPlainLists + " " + ofLeaders},
	{name: "eureka-preserving", like: "etcd", notMeasurable: ofPlainLists + " " + ofLeaders},
}

// impactsOfRegistries omits the impacts that need applications or zones. requests.txtar and the guide's review miss
// those.
func impactsOfRegistries() []verdict.Property {
	return slices.DeleteFunc(measure.ImpactNames(), func(name verdict.Property) bool {
		return name == "request_outage" || name == "request_latency" || name == "unreachable_listed"
	})
}

func (s measuredSystem) driver() string { return strings.Fields(s.name)[0] }

func TestEveryObjectiveCanBeMissedOrIsNotMeasurable(t *testing.T) {
	for _, registry := range known.All() {
		name := registry.Facts().Name
		hasRow := slices.ContainsFunc(measuredSystems, func(s measuredSystem) bool { return s.driver() == name })
		require.True(t, hasRow, "add %s to measuredSystems", name)
	}
	text, err := os.ReadFile(missesFile)
	require.NoError(t, err)
	for _, name := range impactsOfRegistries() {
		require.Contains(t, string(text), "  "+string(name)+": ", "add the objective to "+missesFile)
	}
	slow.Test(t, "it builds etcd, Consul and NATS")
	t.Parallel()
	folders := map[string]run.Folder{}
	for _, s := range measuredSystems {
		if s.like != "" {
			in, _, err := checker.ReadInput(folders[s.like])
			require.NoError(t, err, s.name)
			in = asRunOf(s.facts(t), in)
			s.check(t, checker.Judge(t.Context(), in, nil), checker.Measure(in))
			continue
		}
		folders[s.name] = s.simulate(t, s.flags)
		verdicts, err := checker.ReadVerdicts(folders[s.name])
		require.NoError(t, err)
		if s.only != "" {
			second, err := checker.ReadVerdicts(s.simulate(t, s.flags+" "+s.onlyWith))
			require.NoError(t, err)
			*verdictOn(t, verdicts, s.only) = *verdictOn(t, second, s.only)
		}
		figures, err := checker.ReadFigures(folders[s.name])
		require.NoError(t, err)
		s.check(t, verdicts, figures)
	}
}

func (s measuredSystem) simulate(t *testing.T, flags string) run.Folder {
	out := t.TempDir()
	arguments := append([]string{"simulate", missesFile, "--out", out}, strings.Fields(flags)...)
	if s.file != nil {
		arguments = append(arguments, "--system", phonebook(t, s.file...))
	}
	said := strings.Join(strings.Fields(withCode(t, exit.Unexpected, arguments...)), " ")
	assert.Equal(t, s.notMeasurable != "", strings.Contains(said, "not measurable"), "%s: %s", s.name, said)
	return soleRun(t, out)
}

func verdictOn(t *testing.T, verdicts []verdict.Verdict, name verdict.Property) *verdict.Verdict {
	at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == name })
	require.GreaterOrEqual(t, at, 0, "no verdict on %s", name)
	return &verdicts[at]
}

func (s measuredSystem) facts(t *testing.T) registries.Facts {
	if s.file != nil {
		file, err := systemfile.Read(phonebook(t, s.file...), "", false)
		require.NoError(t, err)
		return file.Facts()
	}
	registry, _, err := known.Find(s.driver())
	require.NoError(t, err)
	return registry.Facts()
}

// asRunOf gives a run the traits of another system, and removes the elections and duplicates that this cannot have.
func asRunOf(facts registries.Facts, in checker.Input) checker.Input {
	in.Run.Traits = system.TraitsOf(facts)
	if !in.Run.Traits.Shows.Elections {
		in.Events = nil
	}
	if in.Run.Traits.Shows.Duplicates == "" {
		sameKey := func(a, b model.Instance) bool { return a.Key() == b.Key() }
		for i, r := range in.History.Records {
			sorted := slices.SortedFunc(slices.Values(r.Instances), func(a, b model.Instance) int {
				return a.Key().Compare(b.Key())
			})
			in.History.Records[i].Instances = slices.CompactFunc(sorted, sameKey)
		}
	}
	return in
}

// check compares the row with the results of a run.
func (s measuredSystem) check(t *testing.T, verdicts []verdict.Verdict, figures measure.Figures) {
	for _, name := range impactsOfRegistries() {
		v, want := verdictOn(t, verdicts, name), verdict.CauseOverLimit
		if slices.Contains(strings.Fields(s.notMeasurable), string(name)) {
			want = verdict.CauseNotMeasurable
		}
		assert.Equal(t, want, v.Cause, "%s: %s", s.name, v)
		hasFigure := slices.ContainsFunc(figures.Impacts, func(i verdict.Impact) bool { return i.Name == name })
		assert.Equal(t, want == verdict.CauseOverLimit, hasFigure, "%s: a figure for %s", s.name, name)
	}
}
