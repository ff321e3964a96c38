package scenarios

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const eastAndWest = "cluster: {zones: [{name: east, nodes: [n1]}, {name: west, nodes: [2, n3]}]}\n"

func TestFilesAcceptTheNamesInReports(t *testing.T) {
	const shop = "applications: {service: shop}\n"
	for _, same := range [][2]string{
		{planOf("15s kill, on: [n5]"), planOf("15s kill, on: [node:5]")},
		{planOf("15s replace-node, sides: [[n1], [n4]]"), planOf("15s replace-node, sides: [[node:1], [node:4]]")},
		{shop + planOf("15s kill, on: [provider2, consumer1]"),
			shop + planOf("15s kill, on: [provider:2, consumer:1]")},
		{eastAndWest + "load: {}",
			"cluster: {zones: [{name: east, nodes: [1]}, {name: west, nodes: [2, 3]}]}\nload: {}"},
		{"load: {silences: [{client: e3}]}", "load: {silences: [{client: 3}]}"},
		{"load: {servers: 2, outages: [{server: v2}]}", "load: {servers: 2, outages: [{server: 2}]}"},
		{"load: {scripted: [{name: a, node: n2, owner: n3}]}", "load: {scripted: [{name: a, node: 2, owner: 3}]}"},
	} {
		assert.Equal(t, filled(t, same[1]), filled(t, same[0]))
	}
	s, err := Find("leader-isolated")
	require.NoError(t, err)
	s, err = s.Edited(map[string]string{"plan[0].fault.on[0]": "n2"})
	require.NoError(t, err)
	assert.Equal(t, []Role{Node(2)}, s.Plan[0].Fault.On)
}

func TestWrongNamesGetAHint(t *testing.T) {
	for _, c := range [][2]string{
		{"cluster: {nodes: 3}\n" + planOf("15s kill, on: [n4]"), "(n1 to n3)"},
		{planOf("15s kill, on: [n0]"), "(n1 to n3)"},
		{planOf("15s partition, sides: [[n1, n2], [n2, n3]]"), "n2 is on two sides"},
		{planOf("15s kill, on: [node9]"), "(n1 to n3)"},
		{planOf("15s kill, on: [n2 (leader)]"), "did you mean node:2?"},
		{planOf("15s kill, on: [primary]"), "did you mean leader?"},
		{planOf("15s kill, on: [victim]"), "choose one of leader, follower, followers, any, all, others, clients"},
		{planOf("15s kill, on: [e3]"), "load.silences"},
		{planOf("15s isolate, on: [clients-n1]"), "the clients run on clients "},
		{eastAndWest + planOf("15s kill, on: [east]"), "did you mean zone:east?"},
		{"load: {silences: [{client: p1}]}", "one of the names e1, e2"},
		{"load: {ephemeral_clients: 2, silences: [{client: e3}]}", "1 to 2"},
		{planOf("15s clock-skew"), "did you mean clock-offset or clock-drift?"},
		{planOf("15s reset_peer"), "did you mean reset-connections?"},
		{planOf("15s DiskLatency"), "did you mean slow-disk?"},
		{planOf("15s leader-killed"), "did you mean kill?"},
		{planOf("15s delay, delay: 1s"), "slow-link"},
		{"draw: {until: 30s, kinds: [hammer-time]}", "did you mean pause?"},
		{"cluster: {as_nacos: 2.2.3}", "true or false; to name a release, write nacos_release: 2.2.3"},
		{"cluster: {as_nacos: 2.2}", "write nacos_release"},
		{"length: 1m", "did you mean lasts?"},
		{"draw: {duration: 1m}", "did you mean until?"},
		{"load: {silences: [{duration: 1m}]}", "did you mean for?"},
		{"plan: [{duration: 1m}]", "the fault has no kind"},
		{planOf("15s kill, length: 1m"), "did you mean for?"},
		{planOf("15s kill, nodes: [n1]"), "did you mean on?"},
		{planOf("15s kill, correlation: 1"), "kill takes only kind, on, for and gap"},
		{"replicas: 5", `named "nodes", and it belongs under cluster`},
		{"load: {}\nexpect: {split-brain: holds}", "did you mean one-leader?"},
	} {
		_, err := decodeFile("own.yaml", []byte(c[0]))
		assert.ErrorContains(t, err, c[1], c[0])
	}
	_, err := Find("split-brain")
	assert.ErrorContains(t, err, "did you mean split?")
}
