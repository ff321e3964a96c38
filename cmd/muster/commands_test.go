package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
)

// exampleCommand returns the arguments of the dry run in the header of a file in examples/commands, after its scenario.
func exampleCommand(t *testing.T, name string) (scenario string, flags []string) {
	text, err := os.ReadFile(filepath.Join("examples", "commands", name))
	require.NoError(t, err)
	found := regexp.MustCompile(`muster live (\S+) (.* --dry-run) \\\n\S+ +(.*)`).FindStringSubmatch(string(text))
	require.NotNil(t, found, name)
	return found[1], strings.Fields(found[2] + " " + found[3])
}

func TestDryRunsOfTheExamples(t *testing.T) {
	t.Chdir("../..")
	t.Setenv("PATH", "") // no command could start
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	const kubectl, ssh = "kubectl --context=staging --namespace=registry ", "ssh -oBatchMode=yes "
	for _, c := range []struct {
		file, scenario string // "" is the scenario in the file's header
		commands       int
		want           string
	}{
		{"kubernetes.yaml", "", 2, "killall -KILL etcd' sh etcd-0\n"},
		{"kubernetes.yaml", "leader-isolated", 2, ": heal the network\n" + kubectl + "label pod etcd-0 muster-\n"},
		{"kubernetes.yaml", "rolling-restart", 6, " sh etcd-2 frozen\n"},
		{"systemd.yaml", "", 8, ssh + "10.0.0.3 set -e -- 10.0.0.1 DROP ';' 'add() "},
		{"systemd.yaml", "one-way-cut", 2, ": heal the network\n" + ssh + "10.0.0.1 set -e -- 10.0.0."},
		{"systemd.yaml", "one-way-cut", 2, "sudo iptables -w -D "},
		{"systemd.yaml", "leader-killed", 2, "sudo systemctl start --no-block etcd'\n"},
		{"compose.jsonc", "", 2, ": resume n1\nsh -c 'docker unpause $1 "},
		{"compose.jsonc", "", 2, "' sh registry-nacos1-1\n"},
		{"compose.jsonc", "rolling-upgrade", 6, "up --detach --no-deps nacos3\n"},
	} {
		scenario, flags := exampleCommand(t, c.file)
		if c.scenario != "" {
			scenario = c.scenario
		}
		code, stdout, stderr := invoke(t, append([]string{"live", scenario}, flags...)...)
		require.Equal(t, exit.OK, code, stderr)
		require.Contains(t, stdout, c.want)
		require.Regexp(t, `# It takes about \d+ s .* has faults from \d+ s to \d+ s`, stdout)
		require.Len(t, regexp.MustCompile(`(?m)^\w`).FindAllString(stdout, -1), c.commands, stdout)
		require.Contains(t, stderr, "a real run would be refused")
	}
}

// up runs muster up until the test ends, and returns the nodes' addresses and process IDs.
func up(t *testing.T, arguments ...string) (addresses, processes []string) {
	out, printed := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		ended <- execute(t.Context(), append([]string{"up"}, arguments...), printed, os.Stderr)
		printed.Close()
	}()
	t.Cleanup(func() { <-ended })
	for lines := bufio.NewScanner(out); lines.Scan() && !strings.HasPrefix(lines.Text(), "Ctrl-C"); {
		if fields := strings.Fields(lines.Text()); strings.HasPrefix(lines.Text(), "  n") {
			addresses = append(addresses, strings.TrimPrefix(fields[1], "http://"))
		} else if list, is := strings.CutPrefix(lines.Text(), "Process IDs: "); is {
			processes = strings.Split(list, ", ")
		}
	}
	require.Len(t, processes, 3)
	return addresses, processes
}

// The real program gets real signals here.
func TestFailoverOfAClusterFromUp(t *testing.T) {
	if ranInBackground(t, "it takes three minutes of real time") {
		return
	}
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	addresses, processes := up(t, "etcd")
	text := "faults: {pause: {run: [sh, -c, 'kill -STOP $1', sh, '{node}'], undo: [sh, -c, 'kill -CONT $1', sh, '{node}']}}"
	text += "\nnodes:\n"
	for i, address := range addresses {
		text += fmt.Sprintf("  - {address: %q, name: %s}\n", address, processes[i])
	}
	file, out := filepath.Join(t.TempDir(), "up.yaml"), t.TempDir()
	require.NoError(t, os.WriteFile(file, []byte(text), 0o666))
	target := []string{"live", "--registry", "etcd", "--target", strings.Join(addresses, ","), "--out", out}
	paused := slices.Concat(target, []string{"node-paused", "--commands", file, "--allow-faults"})

	// runLive runs muster, passes it each line that it prints, and returns its exit code and all its output.
	runLive := func(arguments []string, react func(line string, p *os.Process)) (int, string) {
		command := exec.CommandContext(t.Context(), "muster", arguments...)
		pipe, err := command.StdoutPipe()
		require.NoError(t, err)
		command.Stderr = command.Stdout
		require.NoError(t, command.Start())
		var output strings.Builder
		for lines := bufio.NewScanner(pipe); lines.Scan(); {
			fmt.Fprintln(&output, lines.Text())
			react(lines.Text(), command.Process)
		}
		_ = command.Wait() // the exit code says it
		return command.ProcessState.ExitCode(), output.String()
	}
	duringTheFault := func(signal os.Signal) func(string, *os.Process) {
		injected := false
		return func(line string, p *os.Process) {
			if injected = injected || strings.Contains(line, "-STOP"); injected && strings.Contains(line,
				"not answer") {
				require.NoError(t, p.Signal(signal))
			}
		}
	}
	// keys returns the keys of all nodes, or an error if a node does not answer.
	keys := func() (all []string, _ error) {
		for _, address := range addresses {
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+address+"/v3/kv/range",
				strings.NewReader(`{"key": "AA==", "range_end": "AA==", "keys_only": true}`))
			require.NoError(t, err)
			answer, err := http.DefaultClient.Do(request)
			if err != nil {
				return nil, err
			}
			defer answer.Body.Close()
			require.Equal(t, http.StatusOK, answer.StatusCode)
			var listed struct{ Kvs []struct{ Key []byte } }
			require.NoError(t, json.NewDecoder(answer.Body).Decode(&listed))
			for _, pair := range listed.Kvs {
				all = append(all, string(pair.Key))
			}
		}
		return all, nil
	}
	requireRestored := func() {
		left, err := keys()
		require.NoError(t, err)
		require.Empty(t, left)
	}

	code, output := runLive(paused, duringTheFault(syscall.SIGTERM))
	require.Equal(t, exit.Failed, code, output)
	requireRestored()

	_, output = runLive(paused, duringTheFault(os.Kill))
	_, abandoned, _ := strings.Cut(output, "the clients write to the namespace ")
	abandoned, _, _ = strings.Cut(abandoned, "\n")
	require.NotEmpty(t, abandoned, output)
	_, err := keys()
	require.Error(t, err, "a node is still paused")
	code, _, output = invoke(t, paused...)
	require.Equal(t, exit.Failed, code)
	require.Contains(t, output, "kill -CONT")
	require.Contains(t, output, "add --undo run or --undo discard")
	code, output = runLive(append(paused, "--undo", "run"), func(string, *os.Process) {})
	require.Equal(t, exit.OK, code, output)
	require.Contains(t, output, "The faults are undone.")
	require.Contains(t, output, "cleaned up the namespace "+abandoned)
	requireRestored()

	code, output = runLive(append(target, "--watch"), func(line string, p *os.Process) {
		if strings.Contains(line, "work on the cluster now") {
			script := `sleep 10; kill -STOP "$1"; sleep 5; kill -CONT "$1"; sleep 5`
			require.NoError(t, exec.Command("sh", "-c", script, "sh", processes[1]).Run())
			require.NoError(t, p.Signal(os.Interrupt))
		}
	})
	require.Equal(t, exit.OK, code, output)
	requireRestored()
	watches, err := filepath.Glob(filepath.Join(out, "watch-*"))
	require.NoError(t, err)
	require.Len(t, watches, 1)
	plan, err := os.ReadFile(run.Folder(watches[0]).Path(run.PlanFile))
	require.NoError(t, err)
	require.Contains(t, string(plan), "outage of n2")
}
