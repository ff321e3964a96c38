package scenarios

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

// resolved returns a valid scenario with a seed.
func resolved(t testing.TB, s Scenario, seed uint64) Resolved {
	t.Helper()
	r, err := Resolve(s, seed)
	require.NoError(t, err)
	return r
}

// drawn returns a scenario with the plan of a seed. Unlike Resolve it checks nothing, so it is fast.
func drawn(s Scenario, seed uint64) Scenario { return s.withDrawnPlan(seed) }

// carelessStage erases all that it can reach through its deployment.
type carelessStage struct{ *fakeStage }

func (s carelessStage) Boot(ctx context.Context, d Deployment, r *Recorder) ([]run.Machine, error) {
	defer erase(reflect.ValueOf(d))
	return s.fakeStage.Boot(ctx, d, r)
}

// erase clears the lists, maps and pointers' targets in a value.
func erase(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanInterface() {
				erase(field)
			}
		}
	case reflect.Slice, reflect.Map:
		v.Clear()
	case reflect.Pointer:
		if !v.IsNil() {
			v.Elem().SetZero()
		}
	}
}

func TestRunningLeavesAScenarioUnchanged(t *testing.T) {
	// Each call makes new lists and maps, so a run cannot change what it is compared with.
	written := func() []Scenario {
		all := Catalog()
		for _, s := range Catalog() {
			s.ShiftWithin = shortPeriod
			all = append(all, s)
		}
		return all
	}
	untouched := written()
	for i, s := range written() {
		r := resolved(t, s, 3)
		for _, name := range []string{StageSimulated, StageLive} {
			folder := NoFolder
			if name == StageLive {
				if i > 1 { // a live run needs a folder, which is slow
					continue
				}
				folder = run.Folder(t.TempDir())
			}
			stage := &fakeStage{name: name, script: []scripted{leads(time.Second, "n2", 2)}}
			made, err := Drive(t.Context(), carelessStage{stage}, r, folder)
			require.NoError(t, err, s.Name)
			require.True(t, untouched[i].WasRun(made), "%s has run as it was resolved", s.Name)
		}
		require.Equal(t, resolved(t, untouched[i], 3), r, s.Name)
		require.Equal(t, untouched[i], s)
	}
}

func TestResolveRefusesWhatCannotRun(t *testing.T) {
	s := small(At(time.Second, Kill(Node(4))))
	_, err := Resolve(s, 1)
	require.ErrorContains(t, err, "scenario small: step 1")

	s = small()
	s.Cluster.SettingsFile = "application.properties"
	_, err = Resolve(s, 1)
	require.ErrorContains(t, err, "small has cluster.settings_file")
}
