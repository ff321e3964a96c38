package scenarios

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const twoZones = "cluster: {zones: {east: [n1, n2, n3], west: [n4, n5]}}\n"

// inWest counts the clients that begin in the second of twoZones.
func inWest(homes []int) int {
	return len(slices.DeleteFunc(slices.Clone(homes), func(node int) bool { return node < 3 }))
}

func TestEachZoneHasClientsOfEachKind(t *testing.T) {
	for _, load := range []string{"{}", "{ephemeral_clients: 2, persistent_clients: 5, subscribers: 2}"} {
		l := filled(t, twoZones+"plan: []\nload: "+load).LoadWithZones()
		p := l.Place(5)
		for _, homes := range [][]int{p.Ephemeral, p.Persistent, p.Subscribers} {
			assert.True(t, 0 < inWest(homes) && inWest(homes) < len(homes), "%s: %v", load, homes)
		}
		for subscriber, home := range p.Subscribers {
			for client := subscriber % l.EphemeralServices; client < len(p.Ephemeral); client += l.EphemeralServices {
				assert.NotEqual(t, home < 3, p.Ephemeral[client] < 3, "the service of s%d", subscriber+1)
			}
		}
	}
}

func TestAFileSaysHowManyClientsAZoneHas(t *testing.T) {
	l := filled(t, twoZones+"load: {zones: {east: {ephemeral_clients: 9, subscribers: 1}, "+
		"west: {ephemeral_clients: 2, persistent_clients: 3}}}").LoadWithZones()
	p := l.Place(5)
	assert.Equal(t, []int{11, 3, 1}, []int{len(p.Ephemeral), len(p.Persistent), len(p.Subscribers)})
	assert.Equal(t, []int{2, 3, 0}, []int{inWest(p.Ephemeral), inWest(p.Persistent), inWest(p.Subscribers)})
}

func TestAClientDiesInEachFault(t *testing.T) {
	const cut = `{at: 30s, for: 1m, kind: partition, sides: [["zone:east"], ["zone:west"]]}`
	s := filled(t, twoZones+"objectives: {dead_listed: 1m}\nplan: ["+cut+", {at: 2m, for: 9s, kind: crash, on: n5}]")
	homes := s.LoadWithZones().Place(5).Ephemeral
	require.Len(t, s.Load.Silences, 3)
	for i, want := range []struct {
		at    time.Duration
		nodes []int
	}{{31 * time.Second, []int{0, 1, 2}}, {31 * time.Second, []int{3, 4}}, {121 * time.Second, []int{4}}} {
		assert.Equal(t, want.at, s.Load.Silences[i].From)
		assert.Contains(t, want.nodes, homes[s.Load.Silences[i].Client-1])
	}

	s = filled(t, "objectives: {dead_listed: 1m}\ndraw: {from: 15s, until: 40s, kinds: [kill]}")
	drawn := resolved(t, s, 1).Scenario()
	assert.NotEmpty(t, drawn.Load.Silences)
	assert.InDelta(t, drawn.Plan[0].At, drawn.Load.Silences[0].From, float64(time.Second))
}

func TestFewClientsSufficeForADeathInEachFault(t *testing.T) {
	s := filled(t, "objectives: {dead_listed: 1m}\nload: {ephemeral_clients: 4}\n"+
		"plan: [{at: 30s, for: 5s, gap: 5s, kind: kill, on: all}]")
	assert.Len(t, resolved(t, s, 1).Scenario().Load.Silences, 3)
}

func TestAFaultWithAGapRollsOverItsTargets(t *testing.T) {
	rolling := filled(t, twoZones+`plan: [{at: 10s, for: 5s, gap: 20s, kind: terminate, on: ["zone:west", n1]},
  {at: 20s, kind: clock-jump, on: n2, offset: 1s}]`)
	written := filled(t, twoZones+planOf("10s terminate, on: n4, for: 5s", "20s clock-jump, on: n2, offset: 1s",
		"35s terminate, on: n5, for: 5s", "60s terminate, on: n1, for: 5s"))
	assert.Equal(t, written.Plan, rolling.Plan)
	assert.Len(t, filled(t, "nodes: 4\n"+planOf("10s kill, on: all, for: 1s, gap: 1s")).Plan, 8)
}

func TestMistakesWithZonesAndGaps(t *testing.T) {
	for text, want := range map[string]string{
		"load: {zones: {wets: {subscribers: 1}}}":                               `unknown zone "wets"`,
		"load: {subscribers: 3, zones: {west: {subscribers: 1}}}":               "is 3, but load.zones has 1",
		"load: {zones: {west: {subscribers: -1}}}":                              "must be 0 or more",
		"plan: []\nzone_objectives: {north: {write_outage: 1s}}":                `unknown zone "north"`,
		"plan: []\nzone_objectives: {west: {elections: 1}}":                     "move it to objectives",
		planOf("9s terminate, on: all, gap: 5s"):                                "gap needs for",
		planOf("9s kill, on: victims, for: 1s, gap: 5s"):                        "only in a step that undoes",
		planOf("9s partition, sides: [[n1], [n2]], for: 1s, gap: 5s"):           "partition takes no gap",
		planOf("9s terminate, on: all, for: 1s, gap: 0s"):                       "gap must be above 0",
		planOf("9s kill, on: n1", "12s restart, on: n2"):                        "step 2: restart has nothing to undo",
		planOf("9s kill, on: n1", "12s restart, on: n1", "15s restart, on: n1"): "step 3: restart has nothing",
		"load: {zones: {west: {subscribers: 0}}}":                               "no zone has any clients",
		planOf("9s rolling-restart, on: all"):                                   "give a fault a gap",
		planOf("9s terminate, on: all, for: 1s, gap: 200h"):                     "outlast the longest run",
	} {
		_, err := decodeFile("own.yaml", []byte(twoZones+text))
		assert.ErrorContains(t, err, want, text)
	}
}
