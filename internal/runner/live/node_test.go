package live

import (
	"flag"
	"log"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
)

// nodeDoes names the environment variable that selects the behaviour of actAsNode.
const nodeDoes = "MUSTER_LIVE_TEST_NODE_DOES"

// actAsNode is a user's node. It logs none of muster's events.
func actAsNode() {
	does, flags := os.Getenv(nodeDoes), flag.NewFlagSet("node", flag.ExitOnError)
	if prompt, late := strings.CutSuffix(does, ", late"); late {
		does = prompt
		time.Sleep(500 * time.Millisecond)
	}
	for _, name := range []string{"addr", "members", "data"} {
		if does != "lacks "+name {
			flags.String(name, "", "")
		}
	}
	for _, name := range []string{"insecure", "health-checks"} {
		if does != "lacks "+name {
			flags.Bool(name, false, "")
		}
	}
	_ = flags.Parse(os.Args[1:]) // it exits on an error
	switch log.SetFlags(0); does {
	case "panics at start":
		panic("invalid data")
	case "fails at start":
		log.Fatal("open /data/log: no such file or directory")
	}
	if ending, is := strings.CutSuffix(does, " at SIGTERM"); is {
		terminated := make(chan os.Signal, 1)
		signal.Notify(terminated, syscall.SIGTERM)
		log.Print("it handles SIGTERM")
		go func() {
			if <-terminated; ending == "panics" {
				panic("closed twice")
			}
			log.Fatal("http: Server closed")
		}()
	}
	listener, err := net.Listen("tcp", flags.Lookup("addr").Value.String())
	for err == nil {
		if _, err = listener.Accept(); does == "panics later" {
			time.Sleep(200 * time.Millisecond) // the stage has seen that it is ready
			panic("out of tea")
		}
	}
	log.Fatal(err)
}

// driveNode runs actAsNode as a cluster of one, without clients.
func driveNode(t *testing.T, does string, options Options, lasts time.Duration, plan ...scenarios.Step) run.Folder {
	t.Setenv(actAs, "node")
	t.Setenv(nodeDoes, does)
	self, err := os.Executable()
	require.NoError(t, err)
	options.Programs.Workload, err = exec.LookPath("true")
	require.NoError(t, err)
	options.Node, options.Programs.Registry, options.Programs.Next = "/my/node", self, self
	scenario := brief()
	scenario.Cluster, scenario.Plan, scenario.Lasts, scenario.Load.Stop = scenarios.Nodes(1), plan, lasts, 0
	stage, folder := newStage(options), run.Folder(t.TempDir())
	_, _ = execution.Drive(t.Context(), stage, resolved(t, scenario, 1), folder) // the folder says how it ended
	require.NoError(t, stage.Close())
	return folder
}

func TestUsersNodeIsReadyOnceItAcceptsConnections(t *testing.T) {
	for _, loopback := range []bool{true, false} {
		folder := driveNode(t, "serves", Options{Next: "/my/next", Loopback: loopback}, time.Second,
			scenarios.At(0, scenarios.Terminate(scenarios.Node(1))),
			scenarios.At(time.Millisecond,
				scenarios.Upgrade(scenarios.Victims)))
		ran, err := folder.ReadRun()
		require.NoError(t, err)
		require.Empty(t, ran.Interrupted)
		require.Equal(t, "/my/node", ran.Options[run.OptionNode])
		require.Equal(t, "/my/next", ran.Options[run.OptionNext])
		require.Empty(t, ran.Registry())
		require.Contains(t, ran.Replay, "muster live brief --seed 1 --node /my/node --node-next /my/next")
		plan, err := folder.ReadPlan()
		require.NoError(t, err)
		require.Empty(t, plan.Injections[1].Skipped)
	}
}

func TestExitsOfAUsersNode(t *testing.T) {
	for _, c := range []struct{ does, exit, refusal string }{
		{does: "panics at start", exit: "exit status 2, panic: invalid data, in live.actAsNode()"},
		{does: "fails at start", exit: "exit status 1: open /data/log: no such file or directory"},
		{does: "panics later", exit: "exit status 2, panic: out of tea, in live.actAsNode()"},
		{does: "lacks members", refusal: "/my/node does not accept the flag --members, which this scenario needs"},
		{does: "lacks data, late", refusal: "/my/node does not accept the flag --data, which this scenario needs; " +
			`it printed "flag provided but not defined: -data"`},
		{does: "lacks health-checks", refusal: "/my/node does not accept the flag --health-checks=false, " +
			"which it needs on the loopback interface (the loopback interface was requested): clients register"},
	} {
		t.Run(c.does, func(t *testing.T) {
			folder := driveNode(t, c.does, Options{Loopback: true}, time.Minute)
			ran, err := folder.ReadRun()
			require.NoError(t, err)
			verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
			require.NoError(t, err)
			violated := map[verdict.Property]bool{}
			for _, v := range verdicts {
				violated[v.Property] = v.Outcome == verdict.Violated
			}
			require.Equal(t, c.exit != "", violated[verdict.Running])
			if c.exit != "" {
				require.Equal(t, run.End{Kind: run.Exited, Machine: "n1", Reason: c.exit}, ran.End)
				return
			}
			require.Equal(t, run.Aborted, ran.End.Kind)
			require.Contains(t, ran.Interrupted, c.refusal)
		})
	}
}

func TestOnlyACrashDuringAShutdownFailsTheRun(t *testing.T) {
	for name, plan := range map[string][]scenarios.Step{
		"at the end":        nil,
		"after terminate":   {scenarios.At(0, scenarios.Terminate(scenarios.Node(1)))},
		"during an upgrade": {scenarios.At(0, scenarios.Upgrade(scenarios.Node(1)))},
	} {
		for does, want := range map[string]run.EndKind{"panics": run.Exited, "fails": run.Completed} {
			t.Run(does+" "+name, func(t *testing.T) {
				options := Options{Next: "/my/next", Loopback: true}
				ran, err := driveNode(t, does+" at SIGTERM", options, 100*time.Millisecond, plan...).ReadRun()
				require.NoError(t, err)
				require.Equal(t, want, ran.Ending().Kind, ran.Interrupted)
				require.Equal(t, does == "panics", strings.Contains(ran.End.Reason, "panic: closed twice"))
			})
		}
	}
}

func TestAScriptDoesNotHideAPanicDuringAShutdown(t *testing.T) {
	var w witness
	t.Setenv(nodeDoes, "panics at SIGTERM")
	p := w.process(t, "node")
	p.arguments = []string{"sh", "-c", `"$0" --addr 127.0.0.1:0; true`, p.arguments[0]}
	require.NoError(t, p.start())
	<-p.spoke
	require.NoError(t, p.end(time.Minute))
	require.Len(t, w.ends, 1)
	require.Contains(t, w.ends[0], "exit status 2, panic: closed twice")
}
