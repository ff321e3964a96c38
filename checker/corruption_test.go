package checker

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
)

// corruption damages a reference run in place.
type corruption struct {
	name  string
	apply func(*testing.T, *reference)
}

// forbidden lists for each property the corruptions that its guarantee forbids. To cover another property, add a row:
// say which lists it judges, and which edits of them it must notice.
var forbidden = map[Property][]corruption{
	Linearizable: slices.Concat(
		victims{of: persistentRosters, from: 23, to: 61, by: readsIn(model.ReadLinearizable)}.with(wrongContent...),
		victims{of: persistentRosters, from: 23, to: 27, by: readsIn(model.ReadLinearizable)}.with(goBack, resurrect),
		victims{of: persistentRosters, from: 84, to: 88, by: readsIn(model.ReadLinearizable)}.with(dropLate,
			keepEarly)),
	LocalReads: slices.Concat(
		victims{of: persistentRosters, from: 23, to: 61, by: readsIn(model.ReadLocal)}.with(wrongContent...),
		victims{of: persistentRosters, from: 84, to: 88, by: readsIn(model.ReadLocal)}.with(dropLate, keepEarly)),
	Durable: slices.Concat(
		victims{of: persistentRosters, from: 28, to: 61, by: anyObserver}.with(wrongContent...),
		victims{of: persistentRosters, from: 28, to: 61, by: readsIn(model.ReadLocal)}.with(wrongContent...),
		victims{of: persistentRosters, from: 23, to: 27, by: readsIn(model.ReadLinearizable)}.with(wrongContent...),
		victims{of: persistentRosters, from: 84, to: 88, by: readsIn(model.ReadLinearizable)}.with(dropLate, keepEarly),
		// During the fault, a node that shows late has the writes before it.
		victims{of: persistentRosters, from: 90, to: 129, by: homeObserver}.with(drop, goBack, resurrect, duplicate),
		victims{of: persistentRosters, from: 131, to: 145, by: anyObserver}.with(drop, goBack, dropLate, keepEarly)),
	Converged: victims{of: ephemeralRosters, from: 131, to: 145, by: anyObserver, all: true}.with(
		drop, goBack, resurrect, dropLate, keepEarly, showHidden, leakNamespace, leakGroup, leakCluster,
		otherScopesVersion, changeWeight, changeMetadata, dropMetadata, changeEnabled, changeHealth, changeCluster,
		changeEphemeral, duplicate),
	NoLoss: slices.Concat(
		victims{of: ephemeralRosters, from: 10, to: 79, by: anyObserver}.with(drop, empty, changeHealth, changeCluster),
		victims{of: ephemeralRosters, from: 131, to: 145, by: anyObserver}.with(drop, dropLate, changeHealth)),
	Kept: victims{of: ephemeralRosters, from: 81, to: 129, by: homeObserver}.with(drop, empty, changeHealth,
		changeCluster),
	Spread: victims{of: ephemeralRosters, from: 89, to: 108, by: anyObserver}.with(
		dropLate, keepEarly, empty, rewind),
	NoGhost: slices.Concat(
		victims{of: ephemeralRosters, from: 28, to: 79, by: anyObserver}.with(
			resurrect, rewind, showLateEarly, leakNamespace, leakGroup, leakCluster, changeCluster),
		victims{of: ephemeralRosters, from: 52, to: 79, by: anyObserver}.with(silentHealthy, silentUnhealthy)),
	Expiry: slices.Concat(
		victims{of: ephemeralRosters, from: 14, to: 24, by: anyObserver}.with(silentUnhealthy, dropSilent),
		victims{of: ephemeralRosters, from: 25, to: 38, by: anyObserver}.with(dropSilent),
		victims{of: ephemeralRosters, from: 37, to: 48, by: anyObserver}.with(silentHealthy),
		victims{of: ephemeralRosters, from: 52, to: 79, by: anyObserver}.with(
			silentHealthy, silentUnhealthy, drop, changeHealth)),
	Probed: slices.Concat(
		victims{of: serverRosters, from: 25, to: 49, by: anyObserver}.with(
			silentHealthy, dropSilent, changeHealth, drop, duplicate, changeCluster),
		victims{of: serverRosters, from: 71, to: 79, by: anyObserver}.with(silentUnhealthy, dropSilent)),
	OneLeader: {
		{"a second node leads in a term", func(_ *testing.T, r *reference) {
			r.logs(r.about(1), r.survivor(), run.EventRaftState, map[string]any{"state": "leader", "term": 2.0})
		}},
		{"a restarted node leads in its successor's term", func(_ *testing.T, r *reference) {
			r.logs(r.about(startAt), "n3", run.EventRaftState, map[string]any{"state": "leader", "term": 3.0})
		}},
		{"the term does not grow", func(_ *testing.T, r *reference) { r.in.Events[1].Attributes["term"] = 2.0 }},
	},
	Running: {
		{"a node exits", func(_ *testing.T, r *reference) { r.in.Run.Interrupted = run.ProgramEnded(r.survivor()) }},
		{"a node exits after its restart", func(_ *testing.T, r *reference) {
			r.in.Run.Interrupted = run.ProgramEnded("n3")
		}},
		{"an added node exits", func(_ *testing.T, r *reference) {
			r.in.Plan.Injections = append(r.in.Plan.Injections,
				run.Injection{Kind: run.KindAddNode, Machines: []string{"n4"}})
			r.in.Run.Interrupted = run.ProgramEnded("n4")
		}},
	},
	Exercised: {
		{"the fault has no effect", func(_ *testing.T, r *reference) { r.in.Plan.Injections[0].HadEffect = false }},
		{"the fault is skipped", func(_ *testing.T,
			r *reference) {
			r.in.Plan.Injections[0].Skipped = "no node leads"
		}},
		{"the leader does not change", func(_ *testing.T, r *reference) { r.in.Events = r.in.Events[:1] }},
		{"the run is interrupted", func(_ *testing.T, r *reference) { r.in.Run.Interrupted = "out of time" }},
		{"the history ends early", func(_ *testing.T, r *reference) {
			end := at(r.about(120))
			r.records = slices.DeleteFunc(r.records, func(record model.Record) bool { return record.T > end })
		}},
		refuse(model.Register, model.Deregister), refuse(model.Query), refuse(model.Heartbeat),
	},
}

// TestCorruptionsAreNoticed measures what the checkers see: each corruption of a passing run must fail it.
func TestCorruptionsAreNoticed(t *testing.T) {
	var references []*reference
	for seed := range slow.Size[uint64](1, 4) {
		references = append(references, newReference(seed))
	}
	for _, property := range slices.Sorted(maps.Keys(forbidden)) {
		want := Violated
		if property == Exercised {
			want = Undecided
		}
		t.Run(string(property), func(t *testing.T) {
			for seed, passing := range references {
				passing.random = rand.New(rand.NewPCG(uint64(seed), 5)) // the same draws if -run selects this property
				verdict := passing.verdict(t, property)
				require.Equal(t, Holds, verdict.Outcome, "seed %d, undamaged: %s %v", seed, verdict, verdict.Evidence)
				buffer := slices.Clone(passing.records)
				for _, c := range forbidden[property] {
					r := passing.clone(buffer)
					c.apply(t, r)
					if verdict := r.verdict(t, property); verdict.Outcome != want || len(verdict.Evidence) == 0 {
						t.Errorf("seed %d, %s: %s", seed, c.name, verdict)
					}
				}
			}
		})
	}
}

// verdict judges the run, whose records are in order.
func (r *reference) verdict(t *testing.T, property Property) Verdict {
	in := r.in
	in.History.Records = r.records
	return verdictOn(t, Judge(t.Context(), in, map[Property]Outcome{property: Holds}), property)
}

// clone returns a copy to corrupt. It shares the source of random numbers, so each copy gets other draws.
// The copy's records overwrite buffer.
func (r *reference) clone(buffer []model.Record) *reference {
	clone, s := *r, *r.sketch
	s.records, s.in.Plan.Injections = append(buffer[:0], s.records...), slices.Clone(s.in.Plan.Injections)
	s.in.Events = slices.Clone(s.in.Events)
	for i, e := range s.in.Events {
		s.in.Events[i].Attributes = maps.Clone(e.Attributes)
	}
	clone.sketch = &s
	return &clone
}

// refuse has all operations with these calls fail.
func refuse(calls ...model.Call) corruption {
	return corruption{"no " + string(calls[0]) + " succeeds", func(_ *testing.T, r *reference) {
		for i, record := range r.records {
			if record.Phase == model.OK && slices.Contains(calls, record.Call) {
				r.records[i].Phase = model.Fail
			}
		}
	}}
}

// victims selects the lists to corrupt: a single one, of a random service, in a period given in seconds.
type victims struct {
	of       func(*reference) []*roster
	from, to float64
	by       func(*roster, model.Record) bool
	// all also corrupts the other lists of that node in the period.
	all bool
}

func persistentRosters(r *reference) []*roster { return r.persistent }

func ephemeralRosters(r *reference) []*roster { return r.ephemeral }

func serverRosters(r *reference) []*roster { return r.servers }

func anyObserver(_ *roster, r model.Record) bool { return r.Call == model.Observe }

func homeObserver(c *roster, r model.Record) bool { return r.Call == model.Observe && r.Node == c.home }

func readsIn(mode model.ReadMode) func(*roster, model.Record) bool {
	return func(_ *roster, r model.Record) bool { return r.Read == mode }
}

// with returns a corruption for each edit.
func (l victims) with(edits ...edit) []corruption {
	var all []corruption
	for _, e := range edits {
		all = append(all,
			corruption{e.name + ", " + facts.Between(at(l.from), at(l.to)), func(t *testing.T, r *reference) {
				rosters := l.of(r)
				scope := r.random.IntN(len(rosters))
				c := rosters[scope]
				answers := r.answers(c, at(l.from), at(l.to), func(invoked model.Record) bool {
					return l.by(c, invoked)
				})
				require.NotEmpty(t, answers)
				drawn := answers[r.random.IntN(len(answers))]
				// Scope 0 differs from 1 in its namespace, and from 2 in its group.
				namespace, group := rosters[[]int{1, 0, 1}[scope]], rosters[[]int{2, 2, 0}[scope]]
				for _, answer := range answers {
					if answer == drawn || l.all && answer.Node == drawn.Node {
						list := editedList{c, namespace, group, slices.Clone(answer.Instances)}
						e.apply(&list)
						require.NotEqual(t, answer.Instances, list.listed, "%s changes nothing", e.name)
						answer.Instances = list.listed
					}
				}
			}})
	}
	return all
}

// editedList is a list with the roster of its service, and those of the same name in another namespace and group.
type editedList struct {
	*roster
	otherNamespace, otherGroup *roster
	listed                     []model.Instance
}

func (l *editedList) remove(i model.Instance) {
	l.listed = slices.DeleteFunc(l.listed, func(listed model.Instance) bool { return listed.Key() == i.Key() })
}

func (l *editedList) put(i model.Instance) {
	l.remove(i)
	l.listed = append(l.listed, i)
}

// current returns the listed version of steady.
func (l *editedList) current() *model.Instance {
	return &l.listed[slices.IndexFunc(l.listed, func(i model.Instance) bool { return i.Key() == l.steady.Key() })]
}

// edit is one way in which a list can be wrong.
type edit struct {
	name  string
	apply func(*editedList)
}

var (
	drop       = edit{"drop an instance", func(l *editedList) { l.remove(l.steady) }}
	dropLate   = edit{"drop a new instance", func(l *editedList) { l.remove(l.late) }}
	dropSilent = edit{"drop the silent instance", func(l *editedList) { l.remove(l.silent) }}
	empty      = edit{"drop all instances", func(l *editedList) { l.listed = []model.Instance{} }}
	duplicate  = edit{"list an instance twice", func(l *editedList) { l.listed = append(l.listed, *l.current()) }}

	goBack        = edit{"reorder two registrations", func(l *editedList) { l.put(l.old) }}
	resurrect     = edit{"reorder a registration and its deregistration", func(l *editedList) { l.put(l.left) }}
	keepEarly     = edit{"lose a new deregistration", func(l *editedList) { l.put(l.early) }}
	rewind        = edit{"go back to an old list", func(l *editedList) { l.listed = l.listAt(10) }}
	showNextEarly = edit{"show a version before it is sent", func(l *editedList) { l.put(l.next) }}
	showLateEarly = edit{"show an instance before it is sent", func(l *editedList) { l.put(l.late) }}

	leakNamespace      = edit{"leak from another namespace", func(l *editedList) { l.put(l.otherNamespace.own) }}
	leakGroup          = edit{"leak from another group", func(l *editedList) { l.put(l.otherGroup.own) }}
	otherScopesVersion = edit{"show another namespace's version", func(l *editedList) {
		l.current().Metadata = l.otherNamespace.steady.Metadata
	}}
	leakCluster = edit{"leak into another cluster", func(l *editedList) {
		leaked := *l.current()
		leaked.Cluster = "west"
		l.put(leaked)
	}}
	showHidden = edit{"list a disabled instance", func(l *editedList) { l.put(l.hidden) }}

	changeWeight    = edit{"change the weight", func(l *editedList) { l.current().Weight += 0.5 }}
	changeMetadata  = edit{"change the metadata", func(l *editedList) { l.current().Metadata = l.own.Metadata }}
	dropMetadata    = edit{"drop the metadata", func(l *editedList) { l.current().Metadata = nil }}
	changeEnabled   = edit{"change enabled", func(l *editedList) { l.current().Enabled = false }}
	changeHealth    = edit{"change healthy", func(l *editedList) { l.current().Healthy = false }}
	changeEphemeral = edit{"change ephemeral", func(l *editedList) { l.current().Ephemeral = !l.ephemeral }}
	changeCluster   = edit{"change the cluster", func(l *editedList) { l.current().Cluster = "west" }}

	silentHealthy   = edit{"list the silent instance as healthy", func(l *editedList) { l.put(l.silent) }}
	silentUnhealthy = edit{"list the silent instance as unhealthy", func(l *editedList) { l.put(sick(l.silent)) }}
)

// wrongContent are the edits that no list of a persistent service allows between steady and next.
var wrongContent = []edit{
	drop, empty, duplicate, goBack, resurrect, rewind, showNextEarly, showLateEarly, leakNamespace, leakGroup,
	otherScopesVersion, leakCluster, showHidden, changeWeight, changeMetadata, dropMetadata, changeEnabled,
	changeEphemeral, changeCluster,
}
