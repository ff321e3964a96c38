package simulated_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// oneLeaves returns a scenario with two scripted subscribers. The second has some further actions.
func oneLeaves(protocol, actions string) string {
	script := `protocol: ` + protocol + `, node: 1, service: ephemeral-1, ephemeral: true`
	return `name: one-subscriber-leaves
load:
  protocol: ` + protocol + `
  ephemeral_clients: 6
  scripted:
    - {name: stays, ` + script + `, actions: [{at: 9s, do: pushed}]}
    - {name: leaves, number: 1, ` + script + `, actions: [{at: 9s, do: pushed}, ` + actions + `]}
expect: {pushed: holds, available: holds}
`
}

func TestASubscriberThatHasLeftIsOwedNothing(t *testing.T) {
	slow.Test(t, "it makes several runs")
	const unsubscribe = `{at: 15s, do: send, request: SubscribeServiceRequest, body: '{"namespace": "public", ` +
		`"groupName": "DEFAULT_GROUP", "serviceName": "ephemeral-1", "subscribe": false}'}`
	// The steady calls have six further subscriptions.
	for _, c := range []struct{ name, text, subscriptions string }{
		{"it hangs up", oneLeaves("grpc", `{at: 15s, do: silent, hang_up: true}`), " of 8 "},
		{"it falls silent", oneLeaves("grpc", `{at: 15s, do: silent}`), " of 8 "},
		{"it hangs up, and still has steps", oneLeaves("grpc", `{at: 15s, do: silent, hang_up: true}, `+
			`{at: 20s, do: deregister, every: 1s, until: 55s}`), " of 8 "},
		{"it unsubscribes", oneLeaves("grpc", unsubscribe), " of 8 "},
		{"it stops polling and returns", oneLeaves("http", `{at: 15s, do: silent}, {at: 35s, do: pushed}`), " of 9 "},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "scenario.yaml")
			require.NoError(t, os.WriteFile(path, []byte(c.text), 0o600))
			read, err := scenarios.ReadFile(path)
			require.NoError(t, err)
			folder, err := drive(t.Context(), t, read[0])
			require.NoError(t, err)
			verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
			require.NoError(t, err)
			for _, v := range verdicts {
				require.NotEqual(t, verdict.Violated, v.Outcome, v.String())
			}
			isPushed := func(v verdict.Verdict) bool { return v.Property == verdict.Pushed }
			pushed := verdicts[slices.IndexFunc(verdicts, isPushed)]
			require.Equal(t, verdict.Holds, pushed.Outcome, pushed.Reason)
			require.Contains(t, pushed.Reason, c.subscriptions)
		})
	}
}
