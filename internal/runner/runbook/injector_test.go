package runbook

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
)

const someFaults = `
  kill: {run: [kill, '{node}'], undo: [start, '{node}']}
  pause: {run: [stop, '{node}'], undo: [cont, '{node}']}
  upgrade: {run: [upgrade, '{node}']}
  cut: {run: [cut, '{node}', '{peer}', '{action}'], undo: [join, '{node}', '{peer}']}
  lossy-link: {run: [lose, '{node}', '{percent}%'], undo: [keep, '{node}']}
`

// bench is an injector whose commands are only recorded.
type bench struct {
	*Injector
	t   *testing.T
	ran []string
	// failing are the commands that fail.
	failing []string
	steps   int
}

func newBench(t *testing.T) *bench {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	journal, err := NewJournal(addresses)
	require.NoError(t, err)
	b := &bench{t: t}
	b.Injector = &Injector{File: mustRead(t, someFaults), InOrder: true, Journal: journal}
	b.Run = func(_ context.Context, c Command) error {
		if b.ran = append(b.ran, c.String()); slices.Contains(b.failing, c.String()) {
			return errors.New("it failed")
		}
		return nil
	}
	return b
}

func (b *bench) inject(injection execution.Injection) error {
	b.steps++
	injection.Number = b.steps
	return b.Inject(b.t.Context(), injection)
}

func on(kind run.Kind, machines ...string) execution.Injection {
	return execution.Injection{Kind: kind, Machines: machines}
}

// journaled returns the commands in the journal's file.
func (b *bench) journaled() (commands []string) {
	j, err := readJournal(b.Journal.folder)
	require.NoError(b.t, err)
	for _, c := range j.Undo {
		commands = append(commands, c.String())
	}
	return commands
}

func TestStepsRunTheirCommands(t *testing.T) {
	cut := execution.Injection{
		Kind: run.KindCut, Links: []execution.Link{{From: "n1", To: "n2"}, {From: "n1", To: "n3"}},
	}
	cut.Rejects = true
	lossy := on(run.KindLossyLink, "n1", "n2", "clients")
	lossy.Share = 0.07
	b := newBench(t)
	for _, c := range []struct {
		step      execution.Injection
		ran, left []string
	}{
		{on(run.KindKill, "n1", "n2"), []string{"kill one", "kill two"}, []string{"start two", "start one"}},
		{on(run.KindRestart, "n2"), []string{"start two"}, []string{"start one"}},
		{on(run.KindResume, "n1"), nil, []string{"start one"}},
		{on(run.KindUpgrade, "n1"), []string{"upgrade one"}, nil},
		{cut, []string{"cut one two REJECT", "cut one ::1 REJECT"}, []string{"join one ::1", "join one two"}},
		{lossy, []string{"lose one 7%", "lose two 7%"},
			[]string{"keep two", "keep one", "join one ::1", "join one two"}},
		{on(run.KindHeal), []string{"keep one", "keep two", "join one ::1", "join one two"}, nil},
	} {
		b.ran = nil
		require.NoError(t, b.inject(c.step))
		require.Equal(t, c.ran, b.ran, c.step.Kind)
		require.Equal(t, c.left, b.journaled(), c.step.Kind)
	}
	require.NoError(t, b.Journal.Close())
	require.NoDirExists(t, b.Journal.folder)
}

func TestNoCommandMeetsANodeThatIsDown(t *testing.T) {
	b := newBench(t)
	for _, kind := range []run.Kind{
		run.KindPause, run.KindPause, run.KindKill, run.KindKill, run.KindPause, run.KindResume, run.KindRestart,
	} {
		require.NoError(t, b.inject(on(kind, "n1")))
	}
	var verbs []string
	for _, command := range b.ran {
		verbs = append(verbs, strings.Fields(command)[0])
	}
	require.Equal(t, []string{"stop", "kill", "start", "cont"}, verbs)
	require.False(t, b.Pending())
}

func TestToggle(t *testing.T) {
	b := newBench(t)
	require.NoError(t, b.inject(execution.Injection{Kind: run.KindCut,
		Links: []execution.Link{{From: "n2", To: "n1"}}}))
	for _, there := range []bool{false, true, false} {
		require.NoError(t, b.Toggle(t.Context(), 1, there))
	}
	require.NoError(t, b.inject(on(run.KindHeal)))
	require.Equal(t, []string{"cut two one DROP", "join two one", "cut two one DROP", "join two one"}, b.ran)
}

func TestACutThatFlapsLiftsNoOther(t *testing.T) {
	b := newBench(t)
	cut := execution.Injection{Kind: run.KindCut, Links: []execution.Link{{From: "n2", To: "n1"}}}
	require.NoError(t, b.inject(cut))
	require.NoError(t, b.inject(cut))
	require.NoError(t, b.Toggle(t.Context(), 2, false))
	require.NotContains(t, b.ran, "join two one")
	require.NoError(t, b.inject(on(run.KindHeal)))
	require.False(t, b.Pending())
}

func TestTheUndoIsJournaledBeforeItsFault(t *testing.T) {
	b := newBench(t)
	var before []string
	b.Run = func(context.Context, Command) error {
		before = b.journaled()
		return nil
	}
	require.NoError(t, b.inject(on(run.KindPause, "n1")))
	require.Equal(t, []string{"cont one"}, before)

	before = nil
	require.NoError(t, os.RemoveAll(b.Journal.folder))
	require.ErrorContains(t, b.inject(on(run.KindKill, "n2")), "writing the journal")
	require.Nil(t, before, "no fault is injected without its journal")
}

func TestFailedCommands(t *testing.T) {
	b := newBench(t)
	b.failing = []string{"upgrade one", "stop two", "cont two"}
	require.NoError(t, b.inject(on(run.KindKill, "n1")))
	require.Error(t, b.inject(on(run.KindUpgrade, "n1")))
	require.Error(t, b.inject(on(run.KindPause, "n2")))
	b.ran = nil
	require.Error(t, b.UndoAll())
	require.Equal(t, []string{"cont two", "start one"}, b.ran, "a command that failed may have had an effect")
	require.Equal(t, []string{"cont two"}, b.journaled())
}

func TestAnInterruptGivesACommandTimeToFinish(t *testing.T) {
	file := mustRead(t, someFaults)
	synctest.Test(t, func(t *testing.T) {
		began, ran := time.Now(), 0
		in := &Injector{File: file, Run: func(ctx context.Context, _ Command) error {
			ran++
			<-ctx.Done()
			return context.Cause(ctx)
		}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.ErrorContains(t, in.Inject(ctx, on(run.KindPause, "n1")), "was interrupted")
		require.Equal(t, time.Second+grace, time.Since(began))
		require.True(t, in.Pending())
		require.Error(t, in.Inject(ctx, on(run.KindKill, "n2")))
		require.Equal(t, 1, ran, "no command starts after the interrupt")
		time.Sleep(2 * grace)
	})
}

func TestAbandoned(t *testing.T) {
	b := newBench(t)
	require.NoError(t, b.inject(on(run.KindKill, "n1", "n2")))
	journals, err := Abandoned()
	require.NoError(t, err)
	require.Empty(t, journals, "its run is still going")
	_, err = NewJournal([]string{"b:2"})
	require.ErrorContains(t, err, "another muster has been injecting faults into a:1,b:2")
	other, err := NewJournal([]string{"c:1"})
	require.NoError(t, err)

	b.Journal.unlock() // as a kill does
	other.unlock()
	journals, err = Abandoned()
	require.NoError(t, err)
	require.Len(t, journals, 1)
	require.NoDirExists(t, other.folder, "it had no commands")
	b.ran, b.failing = nil, []string{"start two"}
	require.Error(t, journals[0].Replay(t.Context(), func(c Command) error { return b.Run(t.Context(), c) }))
	require.NoError(t, journals[0].Close())
	require.Equal(t, []string{"start two", "start one"}, b.ran)
	require.Equal(t, []string{"start two"}, b.journaled())

	for _, damaged := range []string{`{"undo": [`, `{"undo": [{}]}`} {
		require.NoError(t, os.WriteFile(filepath.Join(b.Journal.folder, journalFile), []byte(damaged), 0o600))
		_, err = Abandoned()
		require.ErrorContains(t, err, "undo.json is damaged")
	}
	require.NoError(t, os.Chmod(filepath.Dir(b.Journal.folder), 0o777))
	_, err = Abandoned()
	require.ErrorContains(t, err, "must belong to you, and have the mode 700")
}

func TestAStepThatUndoesOneFaultLeavesTheOthers(t *testing.T) {
	b := newBench(t)
	cut := func(peers ...string) (injection execution.Injection) {
		for _, peer := range peers {
			injection.Links = append(injection.Links, execution.Link{From: "n1", To: peer})
		}
		injection.Kind = run.KindCut
		return injection
	}
	require.NoError(t, b.inject(cut("n2", "n3")))
	require.NoError(t, b.inject(cut("n3")))
	pending := b.journaled() // the latest first
	b.ran = nil
	require.NoError(t, b.inject(execution.Injection{
		Kind: run.KindHeal, Undone: []int{1}, Kept: []execution.Injection{{Number: 2}},
	}))
	require.Equal(t, pending[2:], b.ran, "the link to n3 belongs to both cuts")
	require.NoError(t, b.inject(execution.Injection{Kind: run.KindHeal, Undone: []int{2}}))
	require.ElementsMatch(t, pending, b.ran)
}
