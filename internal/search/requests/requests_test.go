package requests

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/api"
)

func TestSameSeedSameSequences(t *testing.T) {
	for number := range uint64(500) { // a parameter without values would panic
		require.Equal(t, (Grammar{7, "", 0, 6}).Sequence(number), (Grammar{7, "", 0, 6}).Sequence(number))
	}
	require.NotEqual(t, (Grammar{7, "", 0, 6}).Sequence(1), (Grammar{8, "", 0, 6}).Sequence(1))
	for _, step := range (Grammar{7, "http", 0, 6}).Sequence(1) {
		require.Empty(t, step.Connection)
	}
	c := Cluster{Nodes: 3, Settle: 2 * time.Second, Routes: Routes(), GRPC: true, Alone: true}
	require.Equal(t, c.Sequences(7, 20), c.Sequences(7, 20))
	require.NotEqual(t, c.Sequences(7, 1), c.Sequences(8, 1))
}

func TestEveryParameterHasValues(t *testing.T) {
	d := &draw{Rand: rand.New(rand.NewPCG(1, 1)), subject: &subject{}}
	*d.subject = d.newSubject()
	for _, route := range api.Weighted(slices.Concat(api.GlobalRoutes, api.Routes)) {
		for _, parameter := range route.Parameters {
			require.NotPanics(t, func() { d.value(parameter.Name) }, route.Name())
		}
	}
}

func TestClusterUsesOnlyWhatIsServed(t *testing.T) {
	for _, test := range []struct {
		served      Cluster
		has, hasNot string
	}{
		{Cluster{GRPC: true}, `"InstanceRequest"`, `"request"`},
		{Cluster{Routes: []string{"GET /nacos/v1/ns/service"}}, `/v1/ns/service"`, `"conn"`},
		{Cluster{Routes: []string{"POST /nacos/v1/ns/instance"}}, `/v1/ns/instance"`, `/v2/`},
		{Cluster{Routes: Routes()}, `/v3/`, `/switches`},
	} {
		test.served.Nodes, test.served.Settle = 3, time.Second
		text := string(encode(test.served.Sequences(1, 10)))
		require.Contains(t, text, test.has)
		require.NotContains(t, text, test.hasNot)
	}
}

// No single step can lose its namespace, because the two would then disagree.
func TestReducerSimplifiesStepsJointly(t *testing.T) {
	query := api.Values{"ip": "a", "namespaceId": "n", "weight": "2"}
	step := api.Step{Node: 2, Request: &api.Request{Query: query}}
	reduced := FewerParameters(Sequence{step, step}, func(s Sequence) bool {
		text := string(encode(s))
		return strings.Count(text, "namespaceId") != 1 && strings.Count(text, `"ip"`) == 2
	})
	want := api.Step{Request: &api.Request{Query: api.Values{"ip": "a"}}}
	require.Equal(t, Sequence{want, want}, reduced)
}

func TestRemainingStepsKeepTheirTimes(t *testing.T) {
	write, read := api.Step{Connection: "a", Settle: 2}, api.Step{Connection: "a"}
	s := Sequence{{Settle: 1}, write, {Settle: 4}, {Wait: 8}, read, {Wait: 16}}
	s = FewerSteps(s, func(s Sequence) bool { return strings.Count(string(encode(s)), `"a"`) == 2 })
	require.Equal(t, Sequence{write, {Wait: 12}, read, {Wait: 16}}, s)
	s = FewerWaits(s, func(s Sequence) bool { return s[1].Wait > 0 })
	require.Equal(t, Sequence{write, {Wait: 12}, read}, s)
}
