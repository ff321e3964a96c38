package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestASnapshotIsTheBodyOfItsRequest(t *testing.T) {
	const state = `{"instances":[{"Service":"public/G/orders","ip":"10.1.0.7","port":80}]}`
	const content = "\x08\x00\x00\x00\x00\x00\x00\x00" + state
	request := "muster raft 2\n" + withLength("\x04\x03\x00\x00\x01\x02\x08\x02\x00\x01"+string(rune(len(content))))

	messages := decode(captureOf(request+content, ""))
	require.Len(t, messages, 1)
	require.Equal(t, "InstallSnapshot, term 2, up to index 8, 79 bytes", messages[0].Summary)
	require.Equal(t, state, messages[0].Body)
	require.Equal(t, []string{"orders 10.1.0.7:80"}, messages[0].About)

	for sent, body := range map[int]string{0: "", 3: "", 12: `{"in`} {
		messages = decode(captureOf(request+content[:sent], ""))
		require.Len(t, messages, 1)
		require.Contains(t, messages[0].Summary, "bytes, cut short")
		require.Equal(t, body, messages[0].Body)
	}
}
