package reports

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

// pairThatSent returns what a comparison says of two runs with these messages. nil stands for none that are decoded.
func pairThatSent(t *testing.T, sent ...[]run.Message) string {
	var folders []run.Folder
	for side, messages := range sent {
		f, hash := newFixture(1), string(rune('a'+side))
		f.change = func(r *run.Run) { r.TraceHash = hash }
		folders = append(folders, f.write(t, run.Folder(t.TempDir())))
		if messages != nil {
			for i := range messages {
				messages[i].Exchange = cmp.Or(messages[i].Exchange, i+1)
			}
			kept := run.Messages{TraceHash: hash, Until: time.Minute, Messages: messages}
			require.NoError(t, folders[side].WriteMessages(kept))
		}
	}
	_, text := sideBySide(t, folders[0], folders[1])
	return text
}

func sentAt(millis time.Duration, protocol, summary, body string) run.Message {
	return run.Message{
		Sent: millis * time.Millisecond, From: "n1", To: "n2", Protocol: protocol, Summary: summary, Body: body,
	}
}

func TestAPairDivergesAtAMessage(t *testing.T) {
	const change = "DistroDataRequest CHANGE, 1 changed"
	changed := sentAt(14005, "Distro", change, `{"changed":[{"clientId":"c"}]}`)
	removed := sentAt(14004, "Distro", change+", 1 removed",
		`{"changed":[{"clientId":"c"}],"removed":[{"clientId":"d"}]}`)
	text := pairThatSent(t, []run.Message{removed}, []run.Message{changed})
	require.Contains(t, text, "The Distro messages from n1 to n2 differ, at 14.004 s.\n\n"+
		"    base     14.004 s: "+change+`, 1 removed: removed {"clientId":"d"}`+"\n"+
		"    changed  14.005 s: "+change+": the same message without this part\n")

	again := changed
	again.Sent += 20 * time.Second
	text = pairThatSent(t, []run.Message{changed}, []run.Message{changed, again})
	require.Contains(t, text, "from n1 to n2 differ, at 34.005 s.\n\n    base     no such message\n")

	long := `{"about":"` + strings.Repeat("x", 500) + `","weight":`
	text = pairThatSent(t, []run.Message{sentAt(1000, "HTTP", "POST /instance", long+"1}")},
		[]run.Message{sentAt(1200, "HTTP", "POST /instance", long+"2}")})
	require.Regexp(t, `base +1.000 s: POST.*"weight":1}.*\n.*changed +1.200 s: POST.*"weight":2}`, text)
}

func TestEchoesOfAMessageAreLeftOut(t *testing.T) {
	request := sentAt(1000, "Distro", "DistroDataRequest CHANGE, 1 removed", `{"removed":[{"clientId":"d"}]}`)
	toAnother, answer := request, sentAt(1001, "Distro", "DistroDataResponse", `{"success":true}`)
	toAnother.To = "n3"
	answer.From, answer.To, answer.Exchange = "n2", "n1", 1
	text := pairThatSent(t, []run.Message{request, toAnother, answer}, []run.Message{})
	require.Equal(t, 1, strings.Count(text, "Distro messages from"), text)
}

func TestSchedulingIsNotADivergence(t *testing.T) {
	text := pairThatSent(t, []run.Message{
		sentAt(900, "Raft", "heartbeat, term 2", ""),
		sentAt(1000, "Raft", "AppendEntries, term 2, committed 3, entries 4 to 5: register", `{"a":1}`+"\n"+`{"a":2}`),
		sentAt(2000, "Distro", "DistroDataRequest CHANGE, 2 changed",
			`{"runningMillis":2,"changed":[{"clientId":"1767225600123_10.0.1.1_32770"},{"clientId":"d"}]}`),
		sentAt(3000, "gRPC", "NotifySubscriberRequest", `{"requestId":"7","data":"{\"lastRefTime\":1}"}`),
		sentAt(4000, "HTTP", "500 Internal Server Error", `{"timestamp":"4","message":"read 10.0.0.1:32771: reset"}`),
	}, []run.Message{
		sentAt(1300, "Raft", "AppendEntries, term 3, committed 4, entry 5: register", `{"a":2}`),
		sentAt(1400, "Raft", "AppendEntries, term 3, committed 5, entry 6: register", `{"a":1}`),
		sentAt(1500, "gRPC", "NotifySubscriberRequest", `{"requestId":"9","data":"{\"lastRefTime\":2}"}`),
		sentAt(2100, "Distro", "DistroDataRequest CHANGE, 1 changed",
			`{"runningMillis":3,"changed":[{"clientId":"d"}]}`),
		sentAt(2200, "Distro", "DistroDataRequest CHANGE, 1 changed",
			`{"runningMillis":4,"changed":[{"clientId":"1767225600456_10.0.1.1_32779"}]}`),
		sentAt(4100, "HTTP", "500 Internal Server Error", `{"timestamp":"5","message":"read 10.0.0.1:32775: reset"}`),
		sentAt(5000, "HTTP", "PUT /nacos/v1/ns/instance/beat", `{"ip":"10.1.0.1"}`),
	})
	require.Contains(t, text, "except for timing: messages from 0.000 s to 60.000 s;")
	require.NotContains(t, text, "--messages")
}

func TestAPairSaysHowToGetMessages(t *testing.T) {
	require.Contains(t, pairThatSent(t, []run.Message{}, nil), "add --messages")
}

func TestAPairReportsASharedViolationOnce(t *testing.T) {
	text := pairThatSent(t, nil, nil)
	require.Contains(t, text, "In both runs, converged “connected nodes come to agree” is violated")
	require.Equal(t, 1, strings.Count(text, "n3 lists 8 of 10"))
}
