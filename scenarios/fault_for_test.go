package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/model/run"
	"muster/model/testing/slow"
)

// Defaults, steady calls and timers then follow as well.
func TestForMeansTheStepThatUndoesEachKind(t *testing.T) {
	slow.Test(t, "it reads several files for each kind")
	for _, kind := range run.Kinds() {
		before := "plan:\n- {at: 12s, fault: {kind: back-up-disk, on: [all]}}\n- {at: 15s, "
		form, remedy := formOf(kind), kind.Remedy()
		beside := before + "for: 50s, fault: " + form + "}\n"
		if remedy == "" {
			_, err := decodeFile("own.yaml", []byte(beside))
			assert.ErrorContains(t, err, "plan[1].fault.for: step 2: "+string(kind), kind)
			assert.Regexp(t, "remove for|give for to the fault itself", err, kind)
			filled(t, before+"fault: {optional: true, "+form[1:]+"}") // the form that errors show is valid
			continue
		}
		want := filled(t, before+"postpones: true, fault: "+form+"}\n- {at: 65s, fault: "+formOf(remedy)+"}").YAML()
		assert.Equal(t, want, filled(t, beside).YAML())
		assert.Equal(t, want, filled(t, before+"fault: {for: 50s, "+form[1:]+"}").YAML())
		assert.Equal(t, want, filled(t, before+"duration: 50s, "+form[1:]).YAML())
	}
}

func TestWrongUsesOfFor(t *testing.T) {
	const kill = "15s kill, on: [n1], for: "
	for _, c := range [][2]string{
		{planOf(kill + "0s"), "for must be above 0"},
		{planOf(kill + "-1s"), "for must be above 0"},
		{planOf(kill + "40"), `plan[0].fault.for: got 40, but a duration must be a string such as "15s"`},
		{planOf(kill + "2000000h"), "for must be at most 365 days"},
		{planOf(kill+"45s") + "lasts: 1m", "the fault ends at 1m0s, but the run lasts only 1m0s"},
		{"plan: [{at: 1s, for: 1s, fault: {kind: kill, on: [n1], for: 2s}}]", "this field is set twice"},
		{planOf("15s isolate, on: [n1], for: 40s", "20s slow-link, delay: 1ms", "30s heal"),
			"step 1: the heal of step 3 already undoes this fault at 30s"},
		{planOf(kill+"30s", "20s restart, on: [n1]"), "step 1: the restart of step 2 already undoes this fault at 20s"},
		{planOf("15s kill, on: [leader], for: 30s", "20s restart, on: [n1]"), "the restart of step 2 already undoes"},
		{planOf("10s isolate, on: [n1], for: 20s", "30s heal"),
			"step 1: for ends this fault at 30s, so the heal of step 2 has nothing to undo; remove that step"},
		{planOf(kill+"5s", "25s kill, on: [n2]", "30s restart, on: [n1]"), "the restart of step 3 has nothing to undo"},
		{planOf("15s unlist-node, on: [n2], for: 5s", "30s relist-node, on: [n2]"), "has nothing to undo"},
		{"plan: [{at: 15s, for: 10s, kind: kill, on: n1}, {at: 22s, within: 5s, kind: pause, on: n2}]",
			"step 1: with within, the fault may end before or after step 2"},
		{planOf("15s unlist-node, on: [leader], for: 1s"), "only its number names a node"},
		{planOf(kill+"1s", "20s kill, on: [n0]"), "line 3, column 22: plan[1].fault: step 2: kill: role"},
		{planOf("15s heal, undoes: a"), `no earlier fault has the id "a"`},
		{planOf("15s kill, on: [n1], id: a", "16s heal, undoes: a"), "heal does not undo kill"},
		{planOf("15s kill, on: [n1], id: a", "16s kill, on: [n2], id: a"), "ids must be unique"},
	} {
		_, err := decodeFile("own.yaml", []byte(c[0]))
		assert.ErrorContains(t, err, c[1], c[0])
	}
	inGo := Kill(Leader)
	inGo.For = time.Second
	assert.ErrorContains(t, small(At(time.Second, inGo)).Validate(), "only ReadFile")
}

func TestAnUndoBesideForMayHaveAnotherUse(t *testing.T) {
	const kill = "15s kill, on: [n1], for: 20s"
	for _, plan := range []string{
		planOf(kill, "20s kill, on: [n2]", "25s restart, on: [n2]"),
		planOf(kill, "20s kill, on: [leader]", "40s restart, on: [victims]"),
		planOf(kill, "36s full-disk, on: [n1], for: 5s", "45s restart, on: [n1]"),
		planOf("15s kill, on: [n1, n2], for: 20s", "20s restart, on: [n1]"),
		planOf("15s isolate, on: [n1], for: 5s", "25s isolate, on: [n2]", "30s heal"),
	} {
		_, err := decodeFile("own.yaml", []byte(plan))
		assert.NoError(t, err, plan)
	}
}

func TestAStepWithNothingToUndoIsRefused(t *testing.T) {
	for plan, want := range map[string]string{
		planOf("15s restart, on: [n1]"):          "write the fault instead, as in {kind: terminate, for: 10s}",
		planOf("15s bring-online, on: [e1]"):     "step 1: bring-online has nothing to undo",
		planOf("15s kill, on: [n1]", "20s heal"): "step 2: heal has nothing to undo",

		planOf("15s terminate, on: [n1], for: 10s"):                    "",
		planOf("15s restart, on: [n1], optional: true"):                "",
		planOf("15s kill, on: [n1]", "20s restart, on: [n1]"):          "",
		planOf("15s full-disk, on: [n1]", "20s restart, on: [n1]"):     "",
		planOf("15s take-offline, on: e1", "20s bring-online, on: e1"): "",
	} {
		_, err := decodeFile("own.yaml", []byte(plan))
		if want == "" {
			assert.NoError(t, err, plan)
		} else {
			assert.ErrorContains(t, err, want, plan)
		}
	}
}

func TestForOfOverlappingOperations(t *testing.T) {
	s := filled(t, planOf("15s take-offline, on: [e1, e2], for: 10s", "20s take-offline, on: [e1], for: 10s"))
	assert.Equal(t, Plan{At(25*time.Second, BringOnline("e2")), At(30*time.Second, BringOnline("e1"))}, s.Plan[2:])
}

func TestForAcceptsTheParametersThatItsTwoStepsAccept(t *testing.T) {
	for _, parameters := range []string{
		"clock-offset, on: [n1], offset: 17520h", "clock-offset, on: [n1], offset: -876000h",
		"clock-offset, on: [n1], offset: 2000000h", "clock-drift, on: [n1], drift_ppm: 2000000",
		"isolate, on: [n1], period: 1us", "isolate, on: [n1], port: 70000", "slow-link, delay: 1ms",
	} {
		kind, _, _ := strings.Cut(parameters, ",")
		_, withFor := decodeFile("own.yaml", []byte(planOf("15s "+parameters+", for: 40s")))
		undo := "  - {at: 55s, fault: " + formOf(run.Kind(kind).Remedy()) + "}"
		_, withSteps := decodeFile("own.yaml", []byte(planOf("15s "+parameters)+undo))
		assert.Equal(t, fmt.Sprint(withSteps), fmt.Sprint(withFor), parameters)
	}
}

func TestOneMistakeGivesOneError(t *testing.T) {
	const kill = "plan: [{at: 15s, for: 10s, kind: kill, on: n1}]\n"
	for _, c := range [][2]string{
		{"plan: [{at: 8760h, for: 1s, kind: kill, on: n1}]", "step 1 ends at 8760h0m1s, but the longest run"},
		{"plan: [{at: 15s, for: 8760h, kind: kill, on: n1}]", "plan[0]: step 1 ends"},
		{"plan: [{at: 1000h, kind: kill, on: n1}]", "plan[0]: step 1 ends"},
		{"plan: [{at: 719h59m59s, kind: kill, on: n1}]", "the file's times and bounds need a run of"},
		{kill + "load: {stop: 8760h}", "the file's times and bounds need a run of"},
		{kill + "bounds: {converge: 8760h}", "the file's times and bounds need a run of"},
		{kill + "lasts: 1000h\nload: {scripted: [{name: a, node: 1}]}", "lasts must be at most 30 days"},
		{kill + "lasts: -5s", "lasts must be above 0"},
		{kill + "cluster: {nodes: 0}", "nodes must be at least 1"},
		{kill + "cluster: {spares: -1}", "spares must be 0 or more"},
		{kill + "bounds: {sync: -100s}", "sync must be above 0"},
		{kill + "load: {lease: -1s}", "lease is -1s"},
		{kill + "load: {ephemeral_clients: -1}", "ephemeral_clients is -1"},
		{planOf("15s kil, on: [n1], id: a", "30s restart, on: [n1], undoes: a"), "did you mean kill"},
		{planOf("15s back-up-dsk, on: [n1]", "30s restore-disk, on: [n1]"), "did you mean back-up-disk"},
	} {
		_, err := decodeFile("own.yaml", []byte(c[0]))
		assert.ErrorContains(t, err, c[1], c[0])
		assert.NotContains(t, fmt.Sprint(err), "\n", c[0])
	}
}
