package execution

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/model"
	"muster/model/run"
	"muster/model/secret"
)

// hiding returns a recorder that hides the values of some variables.
func hiding(t *testing.T, variables string) (*Recorder, *memoryOutput) {
	r, err := newRecorder(NoFolder, model.Header{})
	require.NoError(t, err)
	r.knownTexts = knownTexts(run.Known{Failures: []run.KnownFailure{{Subject: "the log is torn*"}}})
	r.roster.machines([]run.Machine{{Name: "n1", Role: "node"}, {Name: "clients", Role: roleWorkload}})
	r.Hide(secret.Collect(func(collect secret.Replacer) { collect.Command(strings.Fields(variables)) }))
	return r, r.output.(*memoryOutput)
}

func TestHidingSparesTheWordsOfExits(t *testing.T) {
	r, _ := hiding(t, "A=error B=panic C=fatal status=2 D=signal E=raft F=torn G=runtime-0123456789 H=s3cr3tvalue")
	for _, reason := range []string{
		"exit status 2, fatal error: concurrent map writes %s",
		"exit status 2, panic: runtime error: %s",
		"exit status 2, panic: %s. Was the raft log corrupted, truncated, or lost?",
		"exit status 1: the log is torn at %s",
		"signal: terminated %s",
	} {
		r.Exited(history.ExitOf("clients", 0, strings.Replace(reason, "%s", "s3cr3tvalue", 1)), false)
		assert.Equal(t, strings.Replace(reason, "%s", "…", 1), r.exits[len(r.exits)-1].reason)
	}
}

func TestHidingSparesTheWordsOfErrors(t *testing.T) {
	r, out := hiding(t, `MODE=client BODY={"status":"closed"} A=found B=revision`)
	texts := []string{model.ClosedConnection, "lease not found", "the key has another revision"}
	for _, text := range texts {
		line, err := json.Marshal(model.Record{Client: "e1", Phase: model.Fail, Call: model.Deregister, Error: text})
		require.NoError(t, err)
		r.Printed("clients", run.LogLine{Stream: 1, Text: string(line)})
	}
	var recorded []string
	for _, record := range out.history.All() {
		recorded = append(recorded, record.Error)
	}
	assert.Equal(t, texts, recorded)
}

func TestEventsKeepOnlyWhatIsRead(t *testing.T) {
	r, out := hiding(t, "A=s3cr3tvalue B=leader C=4711 D=raft E=err")
	const read = `{"msg":"raft.state","state":"leader","term":4711,`
	r.Printed("n1", run.LogLine{Text: read + `"token":"s3cr3tvalue","pin":4711}`})
	assert.JSONEq(t, read+`"token":"…","pin":"…"}`, out.logs["n1"][0].Text)
	require.Len(t, out.events["n1"], 1)
	assert.Equal(t, "…", out.events["n1"][0].Text("token"))

	r.Asserted(run.Assertion{Details: `{"waited_ms":4711,"pin":4711,"err":"no s3cr3tvalue"}`})
	assert.JSONEq(t, `{"waited_ms":4711,"pin":"…","err":"no …"}`, out.assertions[0].Details)
}
