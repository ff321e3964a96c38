package runbook

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/model/secret"
	"muster/registries/leftovers"
)

func script(t *testing.T, text string, arguments ...string) Command {
	return Command{Arguments: append([]string{"sh", "-c", text, "sh"}, arguments...), Folder: t.TempDir(),
		Timeout: time.Minute}
}

func TestExecute(t *testing.T) {
	output, err := script(t, `printf '<%s>' "$@"; echo error >&2`, "a b", "$HOME;", "*").Execute(t.Context(), nil)
	require.NoError(t, err)
	require.Equal(t, "<a b><$HOME;><*>error\n", output)

	_, err = script(t, "echo first; echo no such pod; exit 3").Execute(t.Context(), nil)
	require.ErrorContains(t, err, `exit status 3; its last output: "no such pod"`)
	require.NotErrorIs(t, err, errNotStarted)

	_, err = Command{Arguments: []string{"./absent"}, Folder: t.TempDir(), Timeout: time.Minute}.Execute(t.Context(),
		nil)
	require.ErrorIs(t, err, errNotStarted)
}

// A server that an undo command starts must keep running, with its temporary files, when muster exits.
func TestCommandsAreNotConfined(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("TMPDIR", temp)
	want := temp + " " + os.Getenv("MUSTER_MARK") + "\n"
	defer leftovers.Confine()()
	output, err := script(t, `echo "$TMPDIR $MUSTER_MARK"`).Execute(t.Context(), nil)
	require.NoError(t, err)
	require.Equal(t, want, output)
}

func TestTimeoutEndsChildrenToo(t *testing.T) {
	t.Parallel()
	c := script(t, "(trap '' TERM; sleep 1; touch late) & wait")
	c.Timeout = 200 * time.Millisecond
	_, err := c.Execute(t.Context(), nil)
	require.ErrorContains(t, err, "did not finish within 200ms")
	time.Sleep(1500 * time.Millisecond)
	require.NoFileExists(t, filepath.Join(c.Folder, "late"))
}

// An undo command may start a server and return.
func TestACommandMayLeaveAChildRunning(t *testing.T) {
	t.Parallel()
	c := script(t, "(for _ in $(seq 600); do [ -e go ] && break; sleep 0.05; done; echo still here && touch done) &")
	ctx, cancel := context.WithCancel(t.Context())
	_, err := c.Execute(ctx, nil)
	cancel()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(c.Folder, "go"), nil, 0o666))
	require.Eventually(t, func() bool {
		_, err := os.Stat(filepath.Join(c.Folder, "done"))
		return err == nil
	}, time.Minute, 10*time.Millisecond)
}

func TestSecrets(t *testing.T) {
	secrets := secret.NewSet(secret.OfEnvironment([]string{
		"API_TOKEN=abc1", "ETCDCTL_USER=root:hunter2", "DB=postgres://me:opensesame@db/x", "ODD=0123456789",
		"NEXT=6789abcdef", "PEM=-----BEGIN-----\nAAAABBBBCCCC\n", "HOME=/home/operator", "SHORT=x7", "EMPTY_KEY=",
	})...)
	for text, want := range map[string]string{
		"token abc1.":              "token $API_TOKEN.",
		"root:hunter2, or hunter2": "$ETCDCTL_USER, or $ETCDCTL_USER",
		"password opensesame":      "password $DB",
		"0123456789abcdef":         "$ODD$NEXT",
		"key: AAAABBBBCCCC":        "key: $PEM",
		"/home/operator/x7":        "/home/operator/$SHORT",
	} {
		require.Equal(t, want, secrets.Hide(text))
	}
}

func TestACommandShowsTheVariablesThatAreNoSecrets(t *testing.T) {
	secrets := secret.OfEnvironment([]string{
		"SYSTEM=etcd", "MAKEFLAGS= -- SYSTEM=etcd TARGET=10.0.0.1:2379 TOKEN=walnut", "TARGET=10.0.0.1:2379",
		"CONTEXT=staging", "TOKEN=walnut", "ETCDCTL_USER=root:hazel", "DB=postgres://me:pecan@db/x", "ODD=f3a9c07be1",
		"OTHER=almond",
	})
	t.Setenv("OTHER", "almond")
	c := script(t, `echo "$@" "$OTHER"`, "etcd-1", "10.0.0.1:2379", "--context=staging",
		"walnut", "hazel", "pecan", "f3a9c07be1")
	require.Contains(t, c.Shown(secrets), "etcd-1 10.0.0.1:2379 --context=staging")
	output, err := c.Execute(t.Context(), secrets)
	require.NoError(t, err)
	require.Contains(t, output, "etcd-1 10.0.0.1:2379 --context=staging")
	require.NotRegexp(t, "walnut|hazel|pecan|f3a9c07be1|almond", c.Shown(secrets)+output)
}

func TestACommandShowsItsPlaceholders(t *testing.T) {
	f, err := read(t, pausing(`[env, 'NODE={node}', 'KEY=made-up', curl, -s, '{address}/x', -d, 'made-up={port}']`))
	require.NoError(t, err)
	actions := (&Injector{File: f}).actions(execution.Injection{Kind: run.KindPause, Machines: []string{"n1"}})
	require.Equal(t, run.CommandLine("env", "NODE=one", "KEY=…", "curl", "-s", "a:1/x", "-d", "…1"),
		actions[0].run.String())
}

func TestACommandHidesItsOwnValues(t *testing.T) {
	c := script(t, `echo "$A $1"; exit 1`, "https://example.invalid/?b=made-up")
	c.Arguments = append([]string{"env", "A=x7"}, c.Arguments...)
	output, err := c.Execute(t.Context(), nil)
	require.Equal(t, "… https://example.invalid/?b=…\n", output)
	require.NotRegexp(t, "x7|made-up", err.Error()+c.String())
}

func TestOutputHasNoSecretsAndIsLimited(t *testing.T) {
	const token = "zyxwvutsrqponm"
	t.Setenv("SOME_TOKEN", token)
	secrets := secret.OfEnvironment(os.Environ())
	output, err := script(t, `env; echo "$SOME_TOKEN"; exit 1`, token).Execute(t.Context(), secrets)
	require.Contains(t, output, "SOME_TOKEN=$SOME_TOKEN")
	require.NotContains(t, output+err.Error(), token)

	// The limit falls into the middle of the secret.
	output, err = script(t, `echo "first $SOME_TOKEN"; head -c 65529 /dev/zero | tr '\0' .`).Execute(t.Context(),
		secrets)
	require.NoError(t, err)
	require.Equal(t, "(14 bytes omitted)\n$SOME_TOKEN\n", strings.TrimRight(output, "."))
}
