package scenarios_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

// corruption damages a passing history of a varied load in one way that a property forbids.
type corruption struct {
	name     string
	property verdict.Property
	// suits selects the records that can be damaged. Only those are offered that come after all writes have settled.
	suits  func(r model.Record) bool
	damage func(r *model.Record, random *rand.Rand)
}

func answers(call model.Call) func(model.Record) bool {
	return func(r model.Record) bool {
		return r.Call == call && r.Phase == model.OK && (len(r.Instances)+len(r.Names) > 0 || r.Settings != nil)
	}
}

// ofInstance returns a damage to one listed instance.
func ofInstance(change func(*model.Instance)) func(*model.Record, *rand.Rand) {
	return func(r *model.Record, random *rand.Rand) {
		i := &r.Instances[random.IntN(len(r.Instances))]
		i.Metadata = maps.Clone(i.Metadata)
		change(i)
	}
}

// listDamages are forbidden in every list of instances. leaks are forbidden at any time.
var (
	listDamages = map[string]func(*model.Record, *rand.Rand){
		"drop":            func(r *model.Record, _ *rand.Rand) { r.Instances = r.Instances[1:] },
		"duplicate":       func(r *model.Record, _ *rand.Rand) { r.Instances = append(r.Instances, r.Instances[0]) },
		"change weight":   ofInstance(func(i *model.Instance) { i.Weight += 0.25 }),
		"lose metadata":   ofInstance(func(i *model.Instance) { delete(i.Metadata, slices.Min(keysOf(i.Metadata))) }),
		"change metadata": ofInstance(func(i *model.Instance) { i.Metadata["zone"] += "x" }),
		"disable":         ofInstance(func(i *model.Instance) { i.Enabled = false }),
		"change cluster":  ofInstance(func(i *model.Instance) { i.Cluster = "west" }),
	}
	leaks = map[string]func(*model.Record, *rand.Rand){
		"leak an address": ofInstance(func(i *model.Instance) { i.Port++ }),
		"leak a cluster":  listDamages["change cluster"],
		"leak a weight":   ofInstance(func(i *model.Instance) { i.Weight = 99 }),
		"leak metadata":   listDamages["change metadata"],
	}
)

func keysOf(m map[string]string) []string { return slices.Collect(maps.Keys(m)) }

func corruptions() []corruption {
	all := []corruption{
		{"change kind", verdict.AsWritten, answers(model.Observe),
			ofInstance(func(i *model.Instance) { i.Ephemeral = !i.Ephemeral })},
		{"leak a service", verdict.Scoped, answers(model.ListServices),
			func(r *model.Record, _ *rand.Rand) { r.Names = append(r.Names, "theirs") }},
		{"drop all", verdict.Services, func(r model.Record) bool {
			created := func(name string) bool { return strings.HasPrefix(name, "jobs") } // others may have expired
			return answers(model.ListServices)(r) && slices.ContainsFunc(r.Names, created)
		}, func(r *model.Record, _ *rand.Rand) { r.Names = nil }},
		{"duplicate", verdict.Services, answers(model.ListServices),
			func(r *model.Record, _ *rand.Rand) { r.Names = append(r.Names, r.Names[0]) }},
		{"change threshold", verdict.Services, answers(model.DescribeService), func(r *model.Record, _ *rand.Rand) {
			r.Settings = &model.ServiceSettings{
				ProtectThreshold: r.Settings.ProtectThreshold + 0.25, Metadata: r.Settings.Metadata,
			}
		}},
		{"lose metadata", verdict.Services, func(r model.Record) bool {
			return answers(model.DescribeService)(r) && len(r.Settings.Metadata) > 0
		}, func(r *model.Record, _ *rand.Rand) {
			r.Settings = &model.ServiceSettings{ProtectThreshold: r.Settings.ProtectThreshold}
		}},
	}
	for _, name := range slices.Sorted(maps.Keys(listDamages)) {
		all = append(all, corruption{name, verdict.AsWritten, answers(model.Observe), listDamages[name]})
	}
	for _, name := range slices.Sorted(maps.Keys(leaks)) {
		all = append(all, corruption{name, verdict.Scoped, answers(model.Observe), leaks[name]},
			corruption{name + " through a filter", verdict.Scoped, answers(model.Select), leaks[name]})
	}
	return all
}

// TestCorruptedVarietyIsViolated damages what the node really answered, and requires a violation every time.
func TestCorruptedVarietyIsViolated(t *testing.T) {
	slow.Test(t, "it judges a long run many times")
	t.Parallel()
	const stop, settled, times = 24 * time.Second, 49 * time.Second, 5
	for _, variant := range []struct {
		name    string
		profile scenarios.Profile
	}{
		{"whole-registry", scenarios.Nacos2}, {"whole-registry", scenarios.Nacos1},
		{"connections-whole-registry", scenarios.Nacos2},
	} {
		t.Run(variant.name+" "+string(variant.profile), func(t *testing.T) {
			t.Parallel()
			scenario, err := scenarios.Find(variant.name)
			require.NoError(t, err)
			scenario, err = scenario.As(variant.profile)
			require.NoError(t, err)
			scenario.Plan, scenario.Load.Stop, scenario.Lasts = nil, stop, settled+5*time.Second
			scenario.Expect = scenario.Expect.Without(verdict.Released)
			scenario.Load.SteadyCalls = model.SteadyCalls{} // their lists never settle
			scenario.Promised = nil                         // each damage is judged by one property
			_, folder := runOnce(t, scenario, 1, trace.None)
			passing, _, err := checker.ReadInput(folder)
			require.NoError(t, err)
			judge := func(property verdict.Property, records []model.Record) verdict.Verdict {
				in := passing
				in.History.Records = records
				return checker.Judge(t.Context(), in, scenarios.Expect{property: verdict.Holds})[0]
			}
			records := passing.History.Records
			for _, property := range []verdict.Property{
				verdict.AsWritten, verdict.Scoped, verdict.Services, verdict.Pushed, verdict.Available,
			} {
				require.Equal(t, verdict.Holds, judge(property, records).Outcome, property)
			}
			random := rand.New(rand.NewPCG(1, 2))
			damaged := func(at int, damage func(*model.Record, *rand.Rand)) []model.Record {
				copied := slices.Clone(records)
				r := &copied[at]
				r.Instances, r.Names = slices.Clone(r.Instances), slices.Clone(r.Names)
				damage(r, random)
				return copied
			}

			for _, c := range corruptions() {
				var suitable []int
				for i, r := range records {
					if r.T > settled && c.suits(r) {
						suitable = append(suitable, i)
					}
				}
				require.NotEmpty(t, suitable, "%s: %s", c.property, c.name)
				for range times {
					at := suitable[random.IntN(len(suitable))]
					require.Equal(t, verdict.Violated, judge(c.property, damaged(at, c.damage)).Outcome,
						"%s: %s in %+v", c.property, c.name, records[at])
				}
			}

			final := finalPushes(records)
			require.NotEmpty(t, final)
			for _, at := range final {
				for _, name := range slices.Sorted(maps.Keys(listDamages)) {
					if name == "change cluster" || len(records[at].Instances) == 0 {
						continue // a cluster outside the filter is for Scoped
					}
					require.Equal(t, verdict.Violated, judge(verdict.Pushed, damaged(at, listDamages[name])).Outcome,
						"pushed: %s in %+v", name, records[at])
				}
			}

			for _, node := range passing.History.Header.Nodes {
				down := slices.Clone(records)
				for i, r := range down {
					if r.T > stop && r.Node == node && r.Phase == model.OK {
						down[i].Phase = model.Fail
					}
				}
				require.Equal(t, verdict.Violated, judge(verdict.Available, down).Outcome, node)
			}
		})
	}
}

// TestCorruptedScriptsAreViolated is like TestCorruptedVarietyIsViolated, for what only scripted clients record.
func TestCorruptedScriptsAreViolated(t *testing.T) {
	t.Parallel()
	last := func(records []model.Record, call model.Call) *model.Record {
		for i, r := range slices.Backward(records) {
			if r.Call == call && r.Phase != model.Invoke && !model.IsSteady(r.Client) {
				return &records[i]
			}
		}
		return nil
	}
	listing := func(namespaces ...string) func([]model.Record) []model.Record {
		return func(records []model.Record) []model.Record {
			last(records, model.ListNamespaces).Names = namespaces
			return records
		}
	}
	for name, c := range map[string]struct {
		property verdict.Property
		damages  []func([]model.Record) []model.Record
	}{
		"pushed-once": {verdict.NoRepeat, []func([]model.Record) []model.Record{
			func(records []model.Record) []model.Record {
				again := *last(records, model.Pushed)
				again.T = records[len(records)-1].T
				return append(records, again, again)
			},
		}},
		"snapshot-installed": {verdict.Services, []func([]model.Record) []model.Record{
			listing("created", "deleted", "kept"), listing("created"), listing("kept"),
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario, err := scenarios.Find(name)
			require.NoError(t, err)
			_, folder := runOnce(t, scenario, 1, trace.None)
			in, _, err := checker.ReadInput(folder)
			require.NoError(t, err)
			expect, records := scenarios.Expect{c.property: verdict.Holds}, in.History.Records
			require.Equal(t, verdict.Holds, checker.Judge(t.Context(), in, expect)[0].Outcome)
			for i, damage := range c.damages {
				in.History.Records = damage(slices.Clone(records))
				require.Equal(t, verdict.Violated, checker.Judge(t.Context(), in, expect)[0].Outcome, "damage %d", i+1)
			}
		})
	}
}

// finalPushes returns the index of the last push of each subscription that lasts to the end.
func finalPushes(records []model.Record) []int {
	last := map[string]int{}
	for i, r := range records {
		switch key := r.Client + " " + r.Service.String(); r.Call {
		case model.Pushed:
			last[key] = i
		case model.Unsubscribed:
			delete(last, key)
		}
	}
	return slices.Sorted(maps.Values(last))
}
