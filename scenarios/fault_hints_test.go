package scenarios

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestShortFormsMeanTheFullOnes(t *testing.T) {
	for _, same := range [][2]string{
		{"plan: [{at: 15s, kind: kill, on: leader}]", planOf(killsLeader)},
		{"plan: [{at: 15s, fault: kill, on: [leader]}]", planOf(killsLeader)},
		{"plan: [{at: 15s, kind: cut, sides: [leader, [n2, n3]]}]", planOf("15s cut, sides: [[leader], [n2, n3]]")},
		{planOf("15s clock-offset, on: n1, offset: +5m"), planOf("15s clock-offset, on: [n1], offset: 5m")},
		{"nodes: 5\nduration: 2m\nload: {}", "cluster: {nodes: 5}\nlasts: 2m\nload: {}"},
		{"nodes: 5\ncluster: {disk: strict}\nload: {}", "cluster: {nodes: 5, disk: strict}\nload: {}"},
		{"cluster: {zones: {a: [n1, n2], b: [3]}}\nload: {}",
			"cluster: {zones: [{name: a, nodes: [1, 2]}, {name: b, nodes: [3]}]}\nload: {}"},
		{"cluster: 5\nload: {}", "cluster: {nodes: 5}\nload: {}"},
	} {
		assert.Equal(t, filled(t, same[1]), filled(t, same[0]))
	}
}

// Each line of the message is listed, so a mistake must not cause further errors.
func TestOneMessageHasEachMistakeAndWhatIsRight(t *testing.T) {
	for _, c := range []struct {
		file string
		want []string
	}{
		{`plan:
  - {at: 10s, fault: {kind: clock-drift, on: [leader], rate: 0.1}}
  - {at: 20s, kind: skew, node: n1, by: +5m}
  - {at: 20s, fault: {kind: isolate, on: [leader]}, for: 40s}`, []string{
			`"rate": did you mean drift_ppm? It is in parts per million: 100000 is 10% fast`,
			`"node": did you mean on?`,
			`"by": did you mean offset? It is how far the clock is set ahead, or back with a minus`,
			"The form is {kind: clock-offset, on: [leader], offset: 5s} or " +
				"{kind: clock-drift, on: [leader], drift_ppm: 100000}",
		}},
		{planOf("15s narrow-link, rate: 1000"), []string{"It is in bytes, not bits: 125000 is 1 Mbit/s"}},
		{planOf("15s kill, on: n1, rate: 5"), []string{"gap; `muster scenarios --faults` describes the other kinds"}},
		{planOf("15s restart, on: [n1], for: 10s"), []string{"{kind: terminate, for: 10s}, which ends with a restart"}},
		{planOf("15s kill, on: n1") + "load: {reads: stale}",
			[]string{"write read_modes: [local] for reads that may be stale, or read_modes: [linearizable]"}},
		{planOf("15s heal, for: 10s"), []string{"which ends with a heal"}},
		{planOf("15s partition, sides: [n1, n2], one_way: true"), []string{"what the first side sends to the second"}},
		{planOf("15s isolate, on: n1, every: 30s"), []string{"is in force for 5 s of every 10 s"}},
		{planOf("15s kill, on: n1, ephemeral_clients: 30"), []string{"as in load: {ephemeral_clients: 300}"}},
		{"cluster: {zones: [[n1]]}\nload: {}", []string{"must be an object: {name: …, nodes: …}"}},
		{planOf("15s lossy-link, share: 30%"), []string{"must be a number, such as 0.3 for 30%"}},
		{planOf("15s latency, delay: 1s"), []string{"did you mean slow-link? The form is {kind: slow-link, " +
			"sides: [[leader], [followers]], delay: 200ms}"}},
		{planOf("15s partition, on: [leader]"), []string{
			"the form is {kind: partition, sides: [[leader], [followers]]}"}},
		{planOf("15s kill, on: [n1], until: 1m"), []string{"as in for: 40s; muster then undoes it"}},
		{"plan: [{at: 15s, kind: kill, on: n1, delay: 5s}]", []string{
			"kill takes no delay; the form is {kind: kill, on: [leader]}"}},
		{planOf("15s kill, on: [folowers, folower, replicas, minority]"), []string{
			"did you mean followers?", "did you mean follower?", "did you mean followers?", "followers are all of them",
		}},
		{planOf("15s bridge, on: [followers]"), []string{"name single nodes"}},
		{planOf("15s cut, sides: [[followers], [followers]]"), []string{"write follower for one"}},
		{"steps: [{time: 15s, type: kill, target: primary}, {at: 20, fault: {kind: pause}}]\nexpect: [durable]",
			[]string{
				"did you mean plan?", "did you mean at? It is the time from the start of the run", "did you mean kind?",
				"did you mean on?", "or nanoseconds under the key at_ns", "such as {linearizable: holds}",
				"did you mean leader?", "the form is {kind: pause, on: [leader]}",
			}},
		{"clients: 50\n" + planOf(killsLeader), []string{"persistent_clients: 4} at the top level, with your numbers"}},
		{"lasts: 60\n" + planOf(killsLeader), []string{"under the key lasts_ns"}},
		{"plan: [kill the leader]", []string{"must be an object: {…}"}},
	} {
		_, err := decodeFile("own.yaml", []byte(c.file))
		require.Error(t, err, c.file)
		lines := strings.Split(err.Error(), "\n")
		if !assert.Len(t, lines, len(c.want), "%s\n%v", c.file, err) {
			continue
		}
		for i, want := range c.want {
			assert.True(t, strings.HasSuffix(lines[i], want), "%s\nmust end in\n%s", lines[i], want)
		}
	}
}

func TestParametersThatFilesCouldAlwaysHaveStayValid(t *testing.T) {
	require.Contains(t, filled(t, planOf("15s kill, on: [n1], delay: 5s")).Undecidable(OwnNode()),
		run.Omission{Kind: run.NotApplied, What: "delay of step 1", Why: "kill takes no delay"})
}

func TestTheReadmesScenario(t *testing.T) {
	readme, err := os.ReadFile("../README.md")
	require.NoError(t, err)
	_, after, found := strings.Cut(string(readme), "```yaml\n")
	require.True(t, found)
	shown, _, _ := strings.Cut(after, "```")
	assert.Len(t, filled(t, shown).Plan, 7)
}

func TestAHintOffersNoInternalField(t *testing.T) {
	_, err := decodeFile("own.yaml", []byte(planOf("15s kill, on: n1")+"load: {direct: 1}"))
	require.ErrorContains(t, err, `"direct": choose one of`)
	require.NotContains(t, err.Error(), "direct_reads")
}
