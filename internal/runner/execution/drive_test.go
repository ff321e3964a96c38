package execution

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	. "muster/scenarios"
)

func TestDriveRecordsTolerances(t *testing.T) {
	for want, named := range map[string][]verdict.Tolerance{
		"unreplicated-write, memory-only, late-update, lost-update, former-member, forwarded-heartbeat, " +
			"protect-threshold, renewing-update": nil,
		"none": {},
		"wall-clock, exit-on-disk-fault, late-push": {verdict.WallClock},
	} {
		scenario, folder := small(), run.Folder(t.TempDir())
		scenario.Tolerances = named
		_, err := Drive(t.Context(), &fakeStage{name: StageSimulated}, resolved(t, scenario, 7), folder)
		require.NoError(t, err)
		written, err := folder.ReadRun()
		require.NoError(t, err)
		require.Equal(t, want, written.Options["tolerances"])
	}
}

// slowBoot is a stage whose true time starts only when its nodes are ready.
type slowBoot struct{ *fakeStage }

func (s slowBoot) Boot(ctx context.Context, d Deployment, r *Recorder) ([]run.Machine, error) {
	time.Sleep(time.Minute)
	return s.fakeStage.Boot(ctx, d, r)
}

func TestALiveRunBeginsAtTrueTimeZero(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ready := time.Now().Add(time.Minute)
		r, err := Drive(t.Context(), slowBoot{&fakeStage{name: StageLive}},
			resolved(t, small(), 7), run.Folder(t.TempDir()))
		require.NoError(t, err)
		require.WithinDuration(t, ready, r.Began, 0)
	})
}

func TestDriveLeavesARunFolder(t *testing.T) {
	folder := run.Folder(t.TempDir())
	stage := &fakeStage{name: StageSimulated, script: []scripted{
		prints(100*time.Millisecond, "n1", 2, `{"msg":"node.ready","node":"10.0.0.1:8848"}`),
		leads(time.Second, "n2", 2),
		prints(1500*time.Millisecond, "w1", 1, `{"client":"c1","op":1,"phase":"invoke","call":"query","node":"n1"}`),
		prints(1700*time.Millisecond, "w1", 1,
			`{"client":"c1","op":1,"phase":"ok","call":"query","node":"n1","instances":[]}`),
		prints(1800*time.Millisecond, "w1", 1, `no record`),
		prints(1900*time.Millisecond, "n3", 1, `{"client":"c1","op":2,"phase":"invoke","call":"query"}`),
	}}
	scenario := small(At(2*time.Second, Isolate(Leader)), At(4*time.Second, Heal()), At(6*time.Second, Crash(Node(3))))
	scenario.Bounds.Converge = 7 * time.Second
	scenario.Sometimes = []history.Condition{history.LeaderChanged}

	result, err := Drive(t.Context(), stage, resolved(t, scenario, 7), folder)
	require.NoError(t, err)

	written, err := folder.ReadRun()
	require.NoError(t, err)
	require.Equal(t, result.TraceHash, written.TraceHash)
	require.Equal(t, result.Checksums, written.Checksums)
	require.NoError(t, folder.Intact(written), "checksums are of the files as they stay")
	require.Contains(t, written.Checksums, "logs/n1.jsonl")
	require.Equal(t, "abc", written.TraceHash)
	require.Equal(t, scenario.Lasts, written.Lasted)
	require.Empty(t, written.Interrupted)
	require.Equal(t, "muster simulate small --seed 7 --profile nacos1", written.Replay)
	require.Equal(t, map[string]string{"converged": "holds"}, written.Expect)
	require.Equal(t, []string{"n1", "n2", "n3"}, written.Nodes())
	require.Equal(t, "0.1", written.Options["loss"])
	require.Equal(t, "isolate n2 (leader)", written.Options["strike-1"])
	again, err := Parse(written.Details)
	require.NoError(t, err)
	require.Equal(t, scenario, again)

	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Equal(t, []run.Injection{
		{At: 2 * time.Second, Until: 4 * time.Second, Kind: "isolate", Text: "isolate n2 (leader)",
			Machines: []string{"n2"}, Sides: [][]string{{"n2"}, {"n1", "n3"}},
			Links:     map[string][]string{"n1": {"n2"}, "n2": {"n1", "n3"}, "n3": {"n2"}},
			HadEffect: true, Evidence: "effect 1 by 4s"},
		{At: 4 * time.Second, Kind: "heal", Text: "heal the network", HadEffect: true,
			Evidence: "ended: isolate n2 (leader)"},
		{At: 6 * time.Second, Kind: "crash", Text: "crash n3", Machines: []string{"n3"}, HadEffect: true,
			Evidence: "effect 3 by 10s"},
	}, plan.Injections)
	require.Equal(t, []int{1, 3}, stage.asked, "each fault's evidence is asked for once, and a heal's never")
	require.Equal(t, [][]string{{"n2"}, {"n1", "n3"}}, stage.injections[0].Sides)

	history, err := folder.ReadHistory()
	require.NoError(t, err)
	require.Equal(t, scenario.Lasts, history.Header.End)
	require.Equal(t, []string{"n1", "n2", "n3"}, history.Header.Nodes)
	require.Len(t, history.Records, 2, "only what the workload printed as records")
	require.Equal(t, 1700*time.Millisecond, history.Records[1].T, "stamped with true time")
	require.Equal(t, []model.Instance{}, history.Records[1].Instances)
	rest, err := folder.ReadLogs("w1")
	require.NoError(t, err)
	require.Len(t, rest, 1)
	require.Equal(t, "no record", rest[0].Text)
	events, err := folder.NodeEvents()
	require.NoError(t, err)
	require.Len(t, events, 2)

	clocks, err := folder.ReadClocks()
	require.NoError(t, err)
	require.Len(t, clocks, 20, "a sample each half second")
}

// slowStage takes longer for a fault than any scenario of these tests lasts.
type slowStage struct{ *fakeStage }

func (s slowStage) Inject(ctx context.Context, injection Injection) (time.Duration, error) {
	s.now += s.Delay()
	return s.fakeStage.Inject(ctx, injection)
}

func (slowStage) Delay() time.Duration { return time.Minute }

func TestDriveEndsLaterWhereAFaultTookLonger(t *testing.T) {
	scenario := small(At(4*time.Second, Crash(Node(3))))
	result, err := Drive(t.Context(), slowStage{&fakeStage{name: StageLive}},
		resolved(t, scenario, 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	require.Equal(t, scenario.Lasts+time.Minute, result.Lasted)
}

func TestDriveSkipsUnsupportedFaults(t *testing.T) {
	folder := run.Folder(t.TempDir())
	stage := &fakeStage{
		name: StageLive, refuse: map[run.Kind]error{
			run.KindClockJump: fmt.Errorf("it cannot set clocks: %w", ErrUnsupported),
		},
	}
	_, err := Drive(t.Context(), stage, resolved(t, small(
		At(time.Second, Isolate(Leader)),
		At(2*time.Second, Heal()),
		At(3*time.Second, ClockJump(Node(1), time.Second)),
		At(4*time.Second, Resume(Victims)),
	), 1), folder)
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Equal(t, "no node reports being the leader", plan.Injections[0].Skipped)
	require.Equal(t, "isolate leader", plan.Injections[0].Text)
	require.Equal(t, "there is no network fault to heal", plan.Injections[1].Skipped)
	require.Equal(t, "heal the network", plan.Injections[1].Text)
	require.Contains(t, plan.Injections[2].Skipped, "it cannot set clocks")
	require.Equal(t, run.SkipNoTarget, plan.Injections[0].SkipCause)
	require.Equal(t, run.SkipUnsupported, plan.Injections[2].SkipCause)
	require.Equal(t, "no node has a fault that this step undoes", plan.Injections[3].Skipped)
	require.Empty(t, stage.injections)
	require.Empty(t, stage.asked, "skipped faults need no evidence")
}

func TestDriveEndsWhenAProgramDies(t *testing.T) {
	cases := map[string]struct {
		script []scripted
		want   string
	}{
		"a node": {
			[]scripted{exits(3*time.Second, "n2", "exit status 2", false)},
			"the program on n2 ended at 3s, and no fault explains it: exit status 2",
		},
		"a node in good order": {
			[]scripted{exits(3*time.Second, "n2", "exit status 0", true)}, "the program on n2 ended at 3s",
		},
		"the workload": {
			[]scripted{exits(3*time.Second, "w1", "exit status 1", false)}, "the program on w1 ended at 3s",
		},
		"a finished workload": {[]scripted{exits(3*time.Second, "w1", "exit status 0", true)}, ""},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			folder := run.Folder(t.TempDir())
			_, err := Drive(t.Context(), &fakeStage{name: StageSimulated, script: c.script},
				resolved(t, small(), 1), folder)
			written, readErr := folder.ReadRun()
			require.NoError(t, readErr)
			if c.want == "" {
				require.NoError(t, err)
				require.Empty(t, written.Interrupted)
				return
			}
			require.ErrorContains(t, err, c.want)
			require.Equal(t, err.Error(), written.Interrupted)
			require.Equal(t, 3*time.Second, written.Lasted)
			history, err := folder.ReadHistory()
			require.NoError(t, err, "what there is stays readable")
			require.Zero(t, history.Header.End)
		})
	}
}

func TestDriveKeepsPartialResultsWhenInterrupted(t *testing.T) {
	folder := run.Folder(t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	stage := &fakeStage{name: StageSimulated, script: []scripted{
		leads(time.Second, "n1", 1),
		prints(2*time.Second, "w1", 1, `{"client":"c1","op":1,"phase":"invoke","call":"query","node":"n1"}`),
		{3 * time.Second, func(*fakeStage) {
			early, err := folder.ReadRun()
			require.NoError(t, err, "run.json is there during the run")
			require.Contains(t, early.Interrupted, "in progress")
			cancel()
		}},
	}}
	_, err := Drive(ctx, stage, resolved(t, small(At(2500*time.Millisecond, Isolate(Leader))), 1), folder)
	require.ErrorIs(t, err, context.Canceled)
	require.True(t, stage.finished)
	written, err := folder.ReadRun()
	require.NoError(t, err)
	require.Equal(t, "canceled at 3s", written.Interrupted)
	require.True(t, written.IsSealed())
	require.NoError(t, folder.Intact(written))
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	require.Len(t, history.Records, 1)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.True(t, plan.Injections[0].HadEffect)
}

func TestDriveDrawsTimesFromTheSeed(t *testing.T) {
	times := map[time.Duration]bool{}
	for seed := range uint64(5) {
		at := injectedAt(t, seed)
		require.GreaterOrEqual(t, at, 2*time.Second)
		require.Less(t, at, 4*time.Second)
		require.Equal(t, at, injectedAt(t, seed), "one seed, one time")
		times[at] = true
	}
	require.Greater(t, len(times), 1, "seeds differ")
}

// injectedAt returns when a fault that may come at any time between 2 s and 4 s is injected.
func injectedAt(t *testing.T, seed uint64) time.Duration {
	stage := &fakeStage{name: StageSimulated}
	folder := run.Folder(t.TempDir())
	result, err := Drive(t.Context(), stage,
		resolved(t, small(Around(2*time.Second, 2*time.Second, Pause(Any))), seed), folder)
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Equal(t, plan.Injections[0].At.String(), result.Options["strike-1-at"], "what was drawn is recorded")
	return plan.Injections[0].At
}

func TestDriveReplacesRunsAndNothingElse(t *testing.T) {
	folder := run.Folder(t.TempDir())
	require.NoError(t, os.WriteFile(folder.Path("letter.txt"), []byte("dear"), 0o666))
	_, err := Drive(t.Context(), &fakeStage{name: StageSimulated}, resolved(t, small(), 1), folder)
	require.ErrorContains(t, err, "is not empty and is not a run folder")

	folder = run.Folder(t.TempDir())
	_, err = Drive(t.Context(),
		&fakeStage{name: StageSimulated, script: []scripted{leads(0, "n1", 1)}}, resolved(t, small(), 1), folder)
	require.NoError(t, err)
	require.NoError(t, folder.WriteFile(run.VerdictsFile, []byte("{}")))
	picture := run.ViolationPicture("linearizable-orders")
	require.NoError(t, folder.WriteFile(picture, nil))
	require.NoError(t, folder.WriteFile("notes.html", nil))
	_, err = Drive(t.Context(), &fakeStage{name: StageSimulated}, resolved(t, small(), 1), folder)
	require.NoError(t, err)
	require.NoFileExists(t, folder.Path(picture))
	require.FileExists(t, folder.Path("notes.html"))
	require.NoFileExists(t, folder.Path(run.VerdictsFile), "an earlier run's verdicts are not this one's")
	require.NoFileExists(t, folder.Path(run.LogsFolder, "n1.jsonl"))
}

func TestDriveNeverReplacesALiveRun(t *testing.T) {
	folder := run.Folder(t.TempDir())
	_, err := Drive(t.Context(), &fakeStage{name: StageLive}, resolved(t, small(), 1), folder)
	require.NoError(t, err)
	for _, name := range []string{StageLive, StageSimulated} {
		_, err = Drive(t.Context(), &fakeStage{name: name}, resolved(t, small(), 2), folder)
		require.ErrorContains(t, err, "holds a live run")
	}
	kept, err := folder.ReadRun()
	require.NoError(t, err)
	require.EqualValues(t, 1, kept.Seed)
}

func TestDriveSaysWhatTheStageSaid(t *testing.T) {
	broken := errors.New("no such cable")
	stage := &fakeStage{name: StageSimulated, refuse: map[run.Kind]error{run.KindCut: broken}}
	_, err := Drive(t.Context(), stage,
		resolved(t, small(At(time.Second, Cut(Node(1), Node(2)))), 1), run.Folder(t.TempDir()))
	require.ErrorIs(t, err, broken)
	require.ErrorContains(t, err, "injecting fault 1, cut what n1 sends to n2")
}

func TestRunsReportTheirProgress(t *testing.T) {
	var reached []time.Duration
	ctx := WithProgress(t.Context(), func(name string, now, lasts time.Duration) {
		require.Equal(t, "small seed 7", name)
		require.Equal(t, 10*time.Second, lasts)
		reached = append(reached, now)
	})
	_, err := Drive(ctx, &fakeStage{name: StageSimulated}, resolved(t, small(), 7), run.Folder(t.TempDir()))
	require.NoError(t, err)
	require.Len(t, reached, 21)
	require.Equal(t, []time.Duration{0, 10 * time.Second}, []time.Duration{reached[0], reached[20]})
}

func TestIntermittentCuts(t *testing.T) {
	stage := &fakeStage{name: StageSimulated}
	scenario := small(At(2*time.Second, Flapping(Isolate(Node(1)), 1600*time.Millisecond)), At(5*time.Second, Heal()))
	_, err := Drive(t.Context(), stage, resolved(t, scenario, 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	require.Equal(t, []string{"2.8s: 1 false", "3.6s: 1 true", "4.4s: 1 false"}, stage.toggled)
}

func TestRunsOfFilesNameThemToRunAgain(t *testing.T) {
	scenario := small(At(time.Second, Isolate(Leader)))
	scenario.File = "my own/zone.json"
	written, err := Drive(t.Context(), &fakeStage{name: StageSimulated},
		resolved(t, scenario, 7), run.Folder(t.TempDir()))
	require.NoError(t, err)
	require.Equal(t, "muster simulate 'my own/zone.json' --seed 7 --profile nacos1", written.Replay)
}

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
			s.ShiftWithin = 5 * time.Second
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
