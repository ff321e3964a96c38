package stage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/registries"
)

func TestVotersAreRecordedByName(t *testing.T) {
	members := []registries.Member{
		{Name: "n1", Host: "10.0.0.1", Ports: []int{8500, 0}},
		{Name: "n2", Host: "127.0.0.1", Ports: []int{8500, 8300}},
		{Name: "n3", Host: "127.0.0.1", Ports: []int{8510, 8310}},
	}
	for voters, want := range map[string]string{
		"127.0.0.1:8310 10.0.0.1:8300": "n1 n3",
		"10.0.0.1:8300 10.0.0.9:8300":  "",
		"127.0.0.1:8320":               "",
		"n1":                           "",
		"":                             "",
	} {
		line, ok := Voters("10.0.0.1:8500", registries.State{Voters: voters}, members)
		require.Equal(t, want != "", ok, voters)
		event, _ := run.ParseNodeEvent("n1", run.LogLine{Text: line})
		require.Equal(t, want, event.Text("voters"), voters)
	}
}
