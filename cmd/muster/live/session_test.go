package live

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/drill"
	"muster/internal/runner/live"
	"muster/internal/runner/operated"
	"muster/internal/runner/programs"
	"muster/internal/runner/runbook"
	"muster/internal/runner/system/source"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/nodes/loopback"
	"muster/registries"
	"muster/scenarios"
)

func TestMain(m *testing.M) {
	state, err := os.MkdirTemp("", "state")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(state)
	os.Setenv("XDG_STATE_HOME", state)
	os.Setenv("OPERATOR_TOKEN", token)
	m.Run()
}

// token is a secret in the environment.
const token = "known-to-nobody-else"

var built = sync.OnceValues(func() (live.Programs, error) {
	root, into, err := programs.SourceTree()
	if err != nil {
		return live.Programs{}, err
	}
	return live.BuildPrograms(context.Background(), root, into)
})

// rig is a session on a cluster of muster's own node.
type rig struct {
	Session
	// Scenario runs before those of the session.
	Scenario scenarios.Scenario
	t        *testing.T
	nodes    []*os.Process
	folder   string
	// printed is the output so far, and lines gets each write.
	printed *sharedWriter
	lines   chan string
}

// newRig starts a cluster, and returns a short session on it.
func newRig(t *testing.T, nodes int) *rig {
	t.Parallel()
	made, err := built()
	require.NoError(t, err)
	addresses, err := loopback.Addresses(nodes)
	require.NoError(t, err)
	r := &rig{t: t, folder: t.TempDir(), lines: make(chan string, 1000)}
	r.Session = Session{Spec: source.Spec{Live: true}, Seed: 1, Seeds: 1, Out: t.TempDir()}
	r.Scenario = drill.WatchScenario()
	r.Stdout, r.Stderr, r.printed = r, r, &sharedWriter{to: new(strings.Builder)}
	for _, address := range addresses {
		node := exec.CommandContext(t.Context(), made.Registry, "--addr", address, "--members",
			strings.Join(addresses, ","), "--data", t.TempDir(), "--insecure", "--health-checks=false")
		require.NoError(t, node.Start())
		t.Cleanup(func() { _ = node.Wait() }) // the context has killed it
		r.nodes, r.Spec.Target = append(r.nodes, node.Process), append(r.Spec.Target, "http://"+address)
	}
	require.Eventually(t, r.serves, time.Minute, 50*time.Millisecond)

	r.Scenario.Cluster, r.Scenario.Lasts = scenarios.Nodes(nodes), 4*time.Second
	load := &r.Scenario.Load
	load.WarmUp, load.BeatInterval, load.ObserveInterval, load.OperationsPerSecond = 0, time.Second/2, time.Second/4, 50
	r.Scenario.Bounds = history.Bounds{Converge: time.Second, Sync: time.Second, MinOperations: 10}
	r.Scenario.Expect = scenarios.Expect{verdict.Scoped: verdict.Holds, verdict.Exercised: verdict.Holds}
	r.Scenario.Ignore = verdict.Promisable // no node recovers from a fault within these bounds
	return r
}

// Run runs the session, which watches unless it has commands.
func (r *rig) Run(ctx context.Context) error {
	s := r.Session
	s.Scenarios = append([]scenarios.Scenario{r.Scenario}, s.Scenarios...)
	s.Watches = s.Commands == nil
	s.AllowsFaults = !s.Watches
	return s.Run(ctx)
}

func (r *rig) Write(p []byte) (int, error) {
	r.lines <- string(p)
	return r.printed.Write(p)
}

func (r *rig) output() string { return fmt.Sprint(r.printed.to) }

// serves reports whether all nodes serve.
func (r *rig) serves() bool {
	ctx, cancel := context.WithTimeout(r.t.Context(), 5*time.Second)
	defer cancel()
	for _, address := range operated.Hosts(r.Spec.Target) {
		at := netip.MustParseAddrPort(address)
		member := registries.Member{Host: at.Addr().String(), Ports: make([]int, len(ownNode{}.Facts().Ports))}
		member.Ports[0] = int(at.Port())
		dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, address)
		}
		if state, err := (ownNode{}).Ask(ctx, dial, member); err != nil || !state.Serves {
			return false
		}
	}
	return true
}

// pauseWith gives the session two scripts for a pause, which get a process ID, and a plan with such a fault.
func (r *rig) pauseWith(do, undo string, plan ...scenarios.Step) {
	text := "ready_within: 30s\nnodes:\n"
	for i, address := range operated.Hosts(r.Spec.Target) {
		text += fmt.Sprintf("  - {address: %q, name: %d}\n", address, r.nodes[i].Pid)
	}
	text += fmt.Sprintf("faults: {pause: {run: [sh, -c, %q, sh, '{node}'], undo: [sh, -c, %q, sh, '{node}']}}", do,
		undo)
	path := filepath.Join(r.folder, "commands.yaml")
	require.NoError(r.t, os.WriteFile(path, []byte(text), 0o666))
	var err error
	r.Commands, err = runbook.Read(path, operated.Hosts(r.Spec.Target))
	require.NoError(r.t, err)
	r.Scenario.Plan = plan
}

// start runs the session in the background. wait returns its exit code.
func (r *rig) start() (interrupt func(), wait func() int) {
	ctx, interrupt := context.WithCancel(r.t.Context())
	code := make(chan int, 1)
	go func() {
		err := r.Run(ctx)
		fmt.Fprintln(r, err)
		close(r.lines)
		code <- exit.Code(err)
	}()
	return interrupt, func() int { return <-code }
}

// await waits until the session prints a text.
func (r *rig) await(text string) {
	for line := range r.lines {
		if strings.Contains(line, text) {
			return
		}
	}
	require.Fail(r.t, "the session ended without printing "+text, r.output())
}

// result returns the only run folder, with its run and its faults.
func (r *rig) result() (run.Folder, run.Run, []run.Injection) {
	folders, err := run.Find(r.Out)
	require.NoError(r.t, err, r.output())
	require.Len(r.t, folders, 1)
	ran, err := folders[0].ReadRun()
	require.NoError(r.t, err)
	plan, err := folders[0].ReadPlan()
	require.NoError(r.t, err)
	return folders[0], ran, plan.Injections
}

// left returns the number of undo commands that are left for the cluster, after a choice.
func (r *rig) left(choice UndoChoice) int {
	offer := UndoOffer{Choice: choice, Target: operated.Hosts(r.Spec.Target), Output: io.Discard}
	_, left, err := offer.Make(r.t.Context())
	require.NoError(r.t, err)
	return left
}

const stop, resume = `kill -STOP "$1"`, `kill -CONT "$1"`

var pauseOne = scenarios.At(time.Second, scenarios.Pause(scenarios.Node(1)))

func TestCommandsInjectAPlan(t *testing.T) {
	r := newRig(t, 3)
	r.pauseWith(stop+"; echo logged in with $OPERATOR_TOKEN; sleep 2", resume,
		scenarios.At(time.Second, scenarios.Pause(scenarios.Follower)),
		scenarios.At(2*time.Second, scenarios.Resume(scenarios.Victims)))
	r.Scenario.Lasts, r.Scenario.Load.Stop = 3500*time.Millisecond, 2500*time.Millisecond
	r.Scenario.Load.SteadyCalls = model.SteadyCalls{Interval: time.Second / 2, Hold: time.Second}
	_, wait := r.start()
	require.Equal(t, exit.OK, wait(), r.output())

	folder, ran, faults := r.result()
	require.Len(t, faults, 2)
	require.Contains(t, faults[0].Text, "(follower)")
	require.Contains(t, faults[0].Evidence, "does not answer")
	require.GreaterOrEqual(t, faults[0].Until-faults[0].At, 3*time.Second, "the slow command postponed the next step")
	require.Greater(t, ran.Lasted, faults[0].Until+time.Second)
	require.Contains(t, r.output(), "watch has faults from 1 s to 2 s")
	require.Contains(t, r.output(), "watch takes about 8 s plus the time of your commands")
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	called := map[string]bool{}
	for _, record := range history.Records {
		if model.IsPinned(record.Client) && record.Phase == model.Invoke && record.T > faults[0].Until {
			called[record.Node] = true
		}
	}
	require.Len(t, called, 3, "the steady calls outlast a fault that a slow command has postponed")
	require.Contains(t, ran.Replay, "--commands")
	require.Contains(t, ran.Replay, "--allow-faults")
	log, err := os.ReadFile(folder.Path(run.LogsFolder, drill.CommandsLog+".jsonl"))
	require.NoError(t, err)
	require.Contains(t, string(log), ": logged in with $OPERATOR_TOKEN\"")
	require.NotContains(t, string(log)+r.output(), token)
	require.Zero(t, r.left(UndoList))

	r.Scenario.Load.ReadModes = nil
	r.Scenario.Expect = scenarios.Expect{verdict.Linearizable: verdict.Holds}
	r.Scenario.Ignore = nil
	_, err = r.cluster().Fit(r.Scenario, r.Seed)
	require.NoError(t, err, "only the cluster can say that it has no linearizable reads")
}

func TestACommandThatDoesNothingCannotPass(t *testing.T) {
	slow.Test(t, "it runs in real time")
	r := newRig(t, 1)
	r.pauseWith("true", "touch undone", pauseOne)
	r.Scenario.Lasts = 2 * time.Second
	_, wait := r.start()
	require.Equal(t, exit.Failed, wait(), r.output())
	require.Contains(t, r.output(), "has faults from 1 s to the end")
	require.Contains(t, r.output(), "polls saw no change at n1")
	require.FileExists(t, filepath.Join(r.folder, "undone"), "a fault that the plan leaves is undone at the end")
}

func TestFaultsAreUndoneAtAnInterrupt(t *testing.T) {
	r := newRig(t, 1)
	r.pauseWith(stop, resume, pauseOne)
	r.Scenario.Lasts = time.Hour
	interrupt, wait := r.start()
	r.await("n1 does not answer")
	interrupt()
	require.Equal(t, exit.Failed, wait())
	require.True(t, r.serves(), r.output())
	require.Zero(t, r.left(UndoList))
}

func TestFaultsAreUndoneAtAnError(t *testing.T) {
	slow.Test(t, "it runs in real time")
	r := newRig(t, 1)
	r.pauseWith(stop+"; echo connection lost; exit 255", resume, pauseOne)
	_, wait := r.start()
	require.Equal(t, exit.Failed, wait())
	_, ran, faults := r.result()
	require.Contains(t, ran.Interrupted, `exit status 255; its last output: "connection lost"`)
	require.Len(t, faults, 1, "checkers must know that it may have had an effect")
	require.True(t, r.serves(), r.output())
}

func TestAFailedUndoIsOfferedAgain(t *testing.T) {
	slow.Test(t, "it runs in real time")
	r := newRig(t, 1)
	r.pauseWith("true", "test -e fixed && touch undone", pauseOne,
		scenarios.At(1100*time.Millisecond, scenarios.Resume(scenarios.Victims)),
		scenarios.At(1200*time.Millisecond, scenarios.Pause(scenarios.Node(1))))
	_, wait := r.start()
	require.Equal(t, exit.Failed, wait())
	require.Contains(t, r.output(), "THE CLUSTER IS NOT RESTORED")
	require.Equal(t, 1, strings.Count(r.output(), "$ sh -c true"), "no further fault is injected")
	require.Equal(t, 1, r.left(UndoList))
	require.NoError(t, os.WriteFile(filepath.Join(r.folder, "fixed"), nil, 0o666))
	require.Zero(t, r.left(UndoRun))
	require.FileExists(t, filepath.Join(r.folder, "undone"))
}

func TestNoFaultFollowsANodeThatStaysDown(t *testing.T) {
	slow.Test(t, "it runs in real time")
	r := newRig(t, 1)
	r.pauseWith(stop, "true", pauseOne, scenarios.At(1100*time.Millisecond, scenarios.Resume(scenarios.Victims)),
		scenarios.At(1200*time.Millisecond, scenarios.Pause(scenarios.Node(1))))
	r.Commands.ReadyWithin = 100 * time.Millisecond // it ends before a poll can fail
	_, wait := r.start()
	r.await("n1 did not serve within 100ms")
	require.NoError(t, r.nodes[0].Signal(syscall.SIGCONT)) // so that the namespace can be emptied
	require.Equal(t, exit.Failed, wait())
	_, ran, faults := r.result()
	require.Contains(t, ran.Interrupted, "n1 did not serve within 100ms")
	require.Contains(t, faults[0].Evidence, "n1 does not answer")
	require.Equal(t, 1, strings.Count(r.output(), "kill -STOP"))
}

func TestNoRunFollowsOneThatMayHaveLeftHarm(t *testing.T) {
	slow.Test(t, "it runs in real time")
	r := newRig(t, 1)
	quiet := r.Scenario
	quiet.Name = "quiet"
	r.pauseWith("test ! -e once && touch once && "+stop, resume, pauseOne,
		scenarios.At(3*time.Second, scenarios.Resume(scenarios.Victims)))
	r.Scenarios = []scenarios.Scenario{r.Scenario}
	r.Scenario = quiet
	r.Seeds = 3
	_, wait := r.start()
	require.Equal(t, exit.Failed, wait())
	require.Contains(t, r.output(), "stopped after 5 of 6 runs, because the cluster may not have recovered")
	require.Contains(t, r.output(), "quiet seed 3: passed")
	require.Equal(t, 2, strings.Count(r.output(), "$ sh -c 'test ! -e once"))
}

func TestWatch(t *testing.T) {
	slow.Test(t, "it runs in real time")
	r := newRig(t, 1)
	r.Scenario.Expect[verdict.Durable], r.Scenario.Expect[verdict.NoLoss] = verdict.Holds, verdict.Holds
	r.Scenario.Bounds.Sync = 2 * time.Second
	r.Scenario.Ignore = nil
	interrupt, wait := r.start()
	r.await("n1 leads")
	time.Sleep(time.Second)
	require.NoError(t, r.nodes[0].Signal(syscall.SIGSTOP))
	r.await("n1 does not answer")
	require.Eventually(t, func() bool {
		_, _, faults := r.result()
		return len(faults) > 0
	}, time.Minute, 50*time.Millisecond, "a watch that is killed keeps its outages")
	require.NoError(t, r.nodes[0].Signal(syscall.SIGCONT))
	r.await("n1 serves again")
	interrupt()
	require.Equal(t, exit.OK, wait(), r.output())

	folder, ran, faults := r.result()
	require.Equal(t, run.Completed, ran.Ending().Kind)
	require.Equal(t, run.KindOutage, faults[0].Kind)
	require.Greater(t, faults[0].Until-faults[0].At, time.Second)
	require.Greater(t, ran.Lasted, faults[0].Until+5*time.Second)
	report, err := os.ReadFile(folder.Path(run.ReportFile))
	require.NoError(t, err)
	require.Contains(t, string(report), "outage of n1")
}

func TestAHurriedWatchIsUndecided(t *testing.T) {
	slow.Test(t, "it runs in real time")
	r := newRig(t, 1)
	hurry := make(chan struct{})
	r.Hurry, r.For = hurry, time.Second
	_, wait := r.start()
	r.await("the load has stopped")
	close(hurry)
	require.Equal(t, exit.Failed, wait())
	folder, ran, _ := r.result()
	require.Contains(t, ran.Interrupted, drill.ErrHurried.Error())
	require.FileExists(t, folder.Path(run.VerdictsFile))
}
