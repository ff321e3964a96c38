package live

import (
	"context"
	"encoding/json"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/registries/leftovers"
	"muster/scenarios"
)

var buildForTest = sync.OnceValues(func() (Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return Programs{}, err
	}
	return BuildPrograms(context.Background(), root, filepath.Join(root, "build", "live-test"))
})

// programsForTest returns the node and the workload, which are built once for all tests.
func programsForTest(t *testing.T) Programs {
	programs, err := buildForTest()
	require.NoError(t, err)
	return programs
}

// brief returns a short scenario: real time passes in it.
func brief() scenarios.Scenario {
	return scenarios.Scenario{
		Name: "brief", Claim: "A short run leaves a whole run folder.", Source: "this test",
		Profiles: []scenarios.Profile{scenarios.Nacos2}, Cluster: scenarios.Nodes(3),
		Load: model.Load{
			EphemeralClients: 2, PersistentClients: 2, EphemeralServices: 1, PersistentServices: 1,
			OperationsPerSecond: 20, ReadShare: 0.5, ReadModes: []model.ReadMode{model.ReadLinearizable},
			Timeout: 2 * time.Second, BeatInterval: 5 * time.Second, ObserveInterval: 500 * time.Millisecond,
			WarmUp: 4 * time.Second, Stop: 14 * time.Second,
		},
		Lasts:  18 * time.Second,
		Expect: scenarios.Expect{verdict.Durable: verdict.Holds},
		Bounds: history.Bounds{Converge: 3 * time.Second},
	}
}

// newStage returns a stage with the description that muster's commands would give to some options.
func newStage(options Options) *Stage {
	d := system.OwnNode()
	if options.Release != nil {
		d = system.Registry(options.Release.Registry, options.Release.Version)
	} else if options.Node != "" {
		d = system.Node(system.Program{Package: options.Node})
	}
	return New(d.OnProcesses(), options)
}

// harms has a step of each kind that undoes no other, to inject into real processes.
func harms() []scenarios.Fault {
	one, two, three := scenarios.Node(1), scenarios.Node(2), scenarios.Node(3)
	between := scenarios.Between(scenarios.Side(one), scenarios.Side(two, three))
	e1 := scenarios.Client("e1")
	return []scenarios.Fault{
		scenarios.TakeOffline(e1), scenarios.SetWeight(2, e1), scenarios.SetThreshold(0.5, e1),
		scenarios.BringOnline(e1), scenarios.DrainNode(two),
		scenarios.Isolate(three), scenarios.Zone(one),
		scenarios.Partition(scenarios.Side(one), scenarios.Side(scenarios.Others)), scenarios.Bridge(two),
		scenarios.MajorityRing(), scenarios.Flapping(scenarios.Cut(one, scenarios.Others), 400*time.Millisecond),
		scenarios.ResetConnections(between[0], between[1]),
		scenarios.SlowLink(one, two, 20*time.Millisecond), scenarios.LongTail(between, 0.1, 100*time.Millisecond),
		scenarios.NarrowLink(between, 5_000), scenarios.CloggedLink(between), scenarios.LossyLink(between, 0.5),
		scenarios.DuplicatingLink(between, 0.1), scenarios.ReorderingLink(between, 0.1),
		scenarios.SilentResolver(one), scenarios.FailingResolver(scenarios.Clients),
		scenarios.ClockOffset(one, time.Second), scenarios.ClockDrift(one, 100), scenarios.ClockJump(one, time.Second),
		scenarios.ClockFreeze(one), scenarios.ClockStrobe(one, time.Second, time.Second),
		scenarios.LyingDisk(one), scenarios.DiskErrors(one, 0.1), scenarios.FullDisk(one, 1<<20),
		scenarios.SlowDisk(one, time.Second),
		scenarios.BackUpDisk(one), scenarios.BlindBalancer(three), scenarios.StaleResolver(scenarios.Clients),
		scenarios.RestoreDisk(one), scenarios.WipeDisk(scenarios.Node(4)), scenarios.WrongMembers(three),
		scenarios.Failpoint("liveness/neverExpire", one),
		scenarios.Preempt(one), scenarios.DelayAt(one, "store.go:88", time.Millisecond),
		scenarios.Pause(one), scenarios.SlowCPU(two, 0.5), scenarios.Crash(one),
		scenarios.FailCall(one, "sync"), scenarios.FailSend(one, "send"), scenarios.StallCall(one, "sync", time.Second),
		scenarios.LoseAnswer(one, "send"), scenarios.HoldMessage(one, "send", time.Second),
		scenarios.CrashBeforeCall(one, "sync"), scenarios.CrashAfterCall(one, "sync"),
		scenarios.TornCrash(one), scenarios.Kill(two),
		scenarios.UnlistNode(two), scenarios.RelistNode(two),
		scenarios.Terminate(three), scenarios.AddNode(scenarios.Node(5)), scenarios.RemoveNode(scenarios.Node(4)),
		scenarios.ReplaceNode(scenarios.Node(5), scenarios.Node(6)), scenarios.BitRot(scenarios.Node(4), 3),
	}
}

// Each kind is injected into real processes, or skipped with a reason.
func TestEveryKindIsInjectedOrSkipped(t *testing.T) {
	slow.Test(t, "it takes two minutes of real time")
	t.Parallel()
	programs := programsForTest(t)
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	programs.Next, err = BuildNode(t.Context(), root, t.TempDir(), true)
	require.NoError(t, err)
	scenario := brief()
	scenario.Cluster = scenarios.Nodes(4).WithSpares(2)
	at := 5 * time.Second
	for _, harm := range harms() {
		scenario.Plan = append(scenario.Plan, scenarios.At(at, harm))
		at += 700 * time.Millisecond
		if harm.Kind.Family() == run.NetworkFamily {
			at += 2 * time.Second // by then all nodes have reported to each other
		}
		undoing := harm.Kind.UndoneBy()
		if len(undoing) == 0 {
			continue
		}
		remedy := scenarios.Fault{Kind: undoing[0]}
		if remedy.Kind != run.KindHeal {
			remedy.On = []scenarios.Role{scenarios.Victims}
		}
		if harm.Kind == run.KindTerminate {
			remedy.Kind = run.KindUpgrade
		}
		scenario.Plan = append(scenario.Plan, scenarios.At(at, remedy))
		at += 100 * time.Millisecond
	}
	// A fault that is never undone has evidence, too.
	scenario.Plan = append(scenario.Plan, scenarios.At(at, scenarios.Pause(scenarios.Node(1))))
	scenario.Lasts, scenario.Load.Stop = at+2*time.Second, 0
	folder := run.Folder(t.TempDir())
	stage := &patient{Stage: newStage(Options{Programs: programs})}
	t.Cleanup(func() { require.NoError(t, stage.Close()) })
	ran, err := execution.Drive(t.Context(), stage, resolved(t, scenario, 1), folder)
	require.NoError(t, err)
	require.Empty(t, ran.Interrupted)
	require.Len(t, ran.Guests, 3)
	require.Positive(t, ran.Cost.CPU)

	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	apart := !strings.HasPrefix(ran.Options["network"], "loopback")
	seen := map[run.Kind]bool{}
	for _, injection := range plan.Injections {
		seen[injection.Kind] = true
		t.Logf("%s: %s%s", injection.Text, injection.Evidence, injection.Skipped)
		switch why := Cannot(injection.Kind); {
		case injection.Skipped != "" && injection.Ends(): // what it would end was skipped
		case injection.Kind.Family() == run.ClockFamily:
			require.Contains(t, injection.Skipped, sharedClock, injection.Text)
		case why != "":
			require.Contains(t, injection.Skipped, execution.ErrUnsupported.Error(), injection.Text)
			require.Contains(t, injection.Skipped, why, injection.Text)
		case mayBeMissing(injection.Kind, apart) && injection.Skipped != "":
			require.Contains(t, injection.Skipped, execution.ErrUnsupported.Error(), injection.Text)
		default:
			require.Empty(t, injection.Skipped, injection.Text)
			require.True(t, injection.HadEffect, "%s: %s", injection.Text, injection.Evidence)
		}
	}
	for _, kind := range run.Kinds() {
		// Nodes are moved in place of a restart.
		require.True(t, seen[kind] || kind == run.KindMove, "%s is not in the plan", kind)
	}
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	require.Greater(t, len(history.Operations()), 100)
	logs, err := folder.ReadLogs("n2")
	require.NoError(t, err)
	require.Equal(t, 2, logs[len(logs)-1].Boot, "n2 was killed and started again")
}

// mayBeMissing reports whether a host may lack what a kind needs: namespaces, parts of the kernel, the right to mount.
func mayBeMissing(kind run.Kind, apart bool) bool {
	switch {
	case kind.Cuts():
		return !apart
	case kind == run.KindFullDisk:
		return true
	}
	return kind.Family() == run.NetworkFamily && (!apart || kind == run.KindReset)
}

func TestWorkloadsUseOnlyTheGivenLogin(t *testing.T) {
	t.Setenv(run.EnvUsername, "somebody")
	t.Setenv(run.EnvPassword, "something")
	for want, login := range map[string]scenarios.Login{" \n": {},
		"shop secret\n": {Name: "shop", Password: "secret"}} {
		command := exec.Command("sh", "-c", `echo "$`+run.EnvUsername+` $`+run.EnvPassword+`"`)
		command.Env = environment(login)
		said, err := command.Output()
		require.NoError(t, err)
		require.Equal(t, want, string(said))
	}
}

func TestNobodyIsProbedOnTheHostsNetwork(t *testing.T) {
	t.Parallel()
	stage := newStage(Options{Loopback: true})
	t.Cleanup(func() { require.NoError(t, stage.Close()) })
	scenario, err := scenarios.Find("servers-die")
	require.NoError(t, err)
	_, err = execution.Drive(t.Context(), stage, resolved(t, scenario, 1), run.Folder(t.TempDir()))
	require.ErrorContains(t, err,
		"nodes that probe instances need their own network namespaces (the loopback interface was requested)")
}

func TestTargetIsLeftAsItWas(t *testing.T) {
	t.Parallel()
	programs := programsForTest(t)
	cluster := newStage(Options{Programs: programs, Loopback: true})
	t.Cleanup(func() { require.NoError(t, cluster.Close()) })
	accounts := scenarios.Nodes(3).WithAccounts().Accounts
	file := filepath.Join(t.TempDir(), "accounts")
	// A password that is part of nothing else, to look for in what the run leaves.
	const password = "known to nobody else"
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	require.NoError(t, err)
	written := strings.Replace(accounts.File, ":*:naming", "*:*:naming", 1)
	written = regexp.MustCompile(`("name": "clients", "password": ")[^"]*`).
		ReplaceAllString(written, "${1}"+strings.ReplaceAll(string(hash), "$", "$$"))
	require.NoError(t, os.WriteFile(file, []byte(written), 0o600))
	login := scenarios.Login{Name: accounts.Login.Name, Password: password}
	addresses := startCluster(t, cluster, "--accounts", file)

	scenario := fit.OnRunningNodes(fit.WithLocalReads(brief()), len(addresses))
	scenario.Lasts, scenario.Load.Stop = 12*time.Second, 10*time.Second
	stage := NewTarget(TargetOptions{
		Workload: programs.Workload, URLs: addresses, Token: "leftasitwas", Login: login, Log: io.Discard,
	})
	defer func() { require.NoError(t, stage.Close()) }()
	folder := run.Folder(t.TempDir())
	ran, err := execution.Drive(t.Context(), stage, resolved(t, scenario, 1), folder)
	require.NoError(t, err)
	require.Equal(t, "muster-leftasitwas", ran.Options["namespace"])
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	require.Greater(t, len(history.Operations()), 20)
	for _, operation := range history.Operations() {
		require.Equal(t, "muster-leftasitwas", operation.Invoked.Service.Namespace)
	}

	var listed struct{ Count int }
	answer, err := http.Get(addresses[0] +
		"/nacos/v1/ns/service/list?pageNo=1&pageSize=10&namespaceId=muster-leftasitwas" +
		"&username=nacos&password=nacos")
	require.NoError(t, err)
	defer answer.Body.Close()
	require.NoError(t, json.NewDecoder(answer.Body).Decode(&listed))
	require.Zero(t, listed.Count, "the namespace was emptied")
	require.NoError(t, filepath.WalkDir(string(folder), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		require.NotContains(t, string(text), password, path)
		require.NotContains(t, string(text), run.EnvPassword, path)
		require.NotContains(t, string(text), "accessToken", path)
		return err
	}))
}

// Who interrupts a stage while it makes its network can close it.
func TestInterruptedBoot(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	stage := newStage(Options{})
	_, err := stage.Boot(ctx, execution.Deployment{Cluster: scenarios.Cluster{Nodes: 1}}, nil)
	require.Error(t, err)
	require.NoError(t, stage.Close())
}

// startCluster starts three nodes on the loopback interface, with further arguments, and says where they are.
func startCluster(t *testing.T, stage *Stage, arguments ...string) []string {
	var err error
	stage.mark, err = leftovers.New() // the stage's end is the mark's
	require.NoError(t, err)
	stage.began = time.Now()
	names := []string{"n1", "n2", "n3"}
	stage.host, err = newLoopback(names, ownNodeOnLoopback, "a test")
	require.NoError(t, err)
	var members, urls []string
	for _, name := range names {
		members = append(members, stage.host.address(name))
		urls = append(urls, "http://"+stage.host.address(name))
	}
	for _, name := range names {
		p := stage.newProcess(name, append([]string{stage.options.Programs.Registry, "--addr", stage.host.address(name),
			"--members", strings.Join(members, ","), "--data", stage.dataFolder(name), "--insecure",
			"--health-checks=false"}, arguments...))
		p.printed = func(run.LogLine) {}
		p.exited = func(_ time.Duration, reason string, _ bool) { t.Errorf("%s ended: %s", name, reason) }
		require.NoError(t, p.start())
		stage.processes[name] = p
	}
	for _, name := range names {
		require.NoError(t, stage.processes[name].awaitReady(t.Context()))
	}
	return urls
}

func TestLoopbackNamesWhyTheNetworkCannotBeCut(t *testing.T) {
	l, err := newLoopback([]string{"n1", "n2"}, ownNodeOnLoopback, "network namespaces need root")
	require.NoError(t, err)
	require.NotEqual(t, l.address("n1"), l.address("n2"))
	other, err := newLoopback([]string{"n1"}, ownNodeOnLoopback, "another run")
	require.NoError(t, err)
	if !strings.HasPrefix(l.address("n1"), "127.0.0.1:") { // what systems with one loopback host have to share
		require.NotEqual(t, l.address("n1"), other.address("n1"), "runs beside each other share no address")
	}
	require.NoError(t, l.cut(t.Context(), nil))
	err = l.cut(t.Context(), []execution.Link{{From: "n1", To: "n2"}})
	require.ErrorIs(t, err, execution.ErrUnsupported)
	require.ErrorContains(t, err, "need root")
}
