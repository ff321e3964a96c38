package fit_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/registries/known"
	"muster/scenarios"
)

const withObjectives = "objectives: {read_outage: 5s}\n"

// named returns the omissions of a kind as one text.
func named(omitted []run.Omission, kind run.OmissionKind) string {
	var text strings.Builder
	for _, o := range omitted {
		if o.Kind == kind {
			fmt.Fprintf(&text, "%s (%s)\n", o.What, o.Why)
		}
	}
	return text.String()
}

func readModes(s scenarios.Scenario) string {
	return fmt.Sprint("ephemeral ", s.Load.ReadModesOf(true), ", persistent ", s.Load.ReadModesOf(false))
}

func TestReadModesFollowTheLibraryAndTheFile(t *testing.T) {
	etcd := Spec{Registry: "etcd"}
	consul := Spec{Registry: "consul"}
	const onlyEphemeral = "load: {ephemeral_clients: 3, read_modes: [linearizable]}"
	for name, c := range map[string]struct {
		spec        Spec
		text, modes string
		// changed and notApplied are what the run says of the modes, if anything.
		changed, notApplied string
	}{
		"etcd":               {spec: etcd, text: withObjectives, modes: "[linearizable], persistent [linearizable]"},
		"consul":             {spec: consul, text: withObjectives, modes: "[leader], persistent [leader]"},
		"without objectives": {spec: consul, modes: "[local], persistent [linearizable]"},
		"written without objectives": {
			spec: etcd, text: onlyEphemeral, modes: "[linearizable], persistent [linearizable]",
		},
		"stale": {
			spec: etcd, text: withObjectives + "load: {read_modes: [local]}", modes: "[local], persistent [local]",
			changed: "read_modes=local instead of linearizable",
		},
		"only ephemeral ones stale": {
			spec: consul, text: withObjectives + "load: {ephemeral_read_modes: [local]}",
			modes: "[local], persistent [leader]", changed: "read_modes=leader and local instead of leader",
		},
		"the file expects linearizable": {
			spec: consul, text: withObjectives + "expect: {linearizable: holds}",
			modes: "[leader], persistent [linearizable]", changed: "=leader and linearizable instead of leader",
		},
		"etcd has no mode leader": {
			spec: etcd, text: "load: {read_modes: [leader]}", modes: "[linearizable], persistent [linearizable]",
			notApplied: "etcd offers no leader reads",
		},
		"nor has the node": {
			text: "load: {read_modes: [leader]}", modes: "[local], persistent [linearizable]",
			notApplied: "offers no leader reads",
		},
		"the node": {text: withObjectives, modes: "[local], persistent [linearizable]"},
		"the node's ephemeral services": {
			text: onlyEphemeral, modes: "[local], persistent [linearizable]",
			notApplied: "these calls use the mode local",
		},
		"nats": {
			spec: Spec{Registry: "nats"}, text: withObjectives + onlyEphemeral, modes: "[local], persistent [local]",
			notApplied: "nats offers no linearizable reads",
		},
	} {
		fitted, omitted := tuned(t, c.spec, c.text)
		assert.Equal(t, "ephemeral "+c.modes, readModes(fitted), name)
		for kind, says := range map[run.OmissionKind]string{run.Changed: c.changed, run.NotApplied: c.notApplied} {
			assert.Contains(t, named(omitted, kind), says, name)
			assert.Equal(t, says != "", strings.Contains(named(omitted, kind), "read_modes"), name)
		}
	}
}

func TestConsulsDefaultReadsAreNotJudgedAsLinearizable(t *testing.T) {
	fitted, omitted := tuned(t, Spec{Registry: "consul"}, withObjectives)
	assert.NotContains(t, fitted.Expect, verdict.Linearizable)
	assert.Contains(t, named(omitted, run.NotChecked), "linearizable (the library's default reads are not")
}

// The file that a run stores must repeat that run, whichever release has written it.
func TestAStoredScenarioKeepsItsReadModes(t *testing.T) {
	for _, registry := range []string{"etcd", "consul"} {
		spec := Spec{Registry: registry}
		builtIn, _, err := fit.Adapt(describe(t, spec), scenarios.Catalog()[0])
		require.NoError(t, err)
		assert.Equal(t, "ephemeral [local], persistent [linearizable]", readModes(builtIn))
		measured, _ := tuned(t, spec, withObjectives)
		written, _ := tuned(t, spec, "load: {read_modes: [linearizable, local]}")
		for _, s := range []scenarios.Scenario{builtIn, measured, written} {
			path := filepath.Join(t.TempDir(), "stored.yaml")
			s.Name = "stored"
			require.NoError(t, os.WriteFile(path, []byte(s.Text()), 0o666))
			read, err := scenarios.ReadFile(path)
			require.NoError(t, err)
			again, _, err := fit.Adapt(describe(t, spec), read[0])
			require.NoError(t, err)
			assert.Equal(t, readModes(s), readModes(again), registry)
		}
	}
}

func TestEveryRegistryNamesTheOptionsOfItsClients(t *testing.T) {
	for _, registry := range known.All() {
		spec := Spec{Registry: registry.Facts().Name, Live: true}
		_, omitted := tuned(t, spec, withObjectives)
		assert.Contains(t, named(omitted, run.Changed), "muster's client differs from the defaults of", spec.Registry)
		_, omitted = tuned(t, spec, "")
		assert.Empty(t, named(omitted, run.Changed), spec.Registry)
	}
}

func TestOnlyOptionsThatDifferAreNamed(t *testing.T) {
	for _, c := range []struct {
		registry, load, option string
		isNamed                bool
	}{
		{"etcd", "", "load.etcd.keepalives=true instead of false", true},
		{"etcd", "etcd: {keepalives: false}", "keepalives", false},
		{"etcd", "", "require_leader", false},
		{"etcd", "etcd: {require_leader: true}", "load.etcd.require_leader=true instead of false", true},
		{"etcd", "lease: 30s, heartbeat_interval: 10s", "heartbeat_interval", false},
		{"etcd", "lease: 30s", "load.heartbeat_interval=5s instead of 10s", true},
		{"consul", "", "WaitTime=16s", true},
		{"consul", "subscribers: 0", "WaitTime", false},
		{"consul", "", "AllowStale", false},
		{"consul", "read_modes: [local]", "AllowStale=true instead of false", true},
		{"nats", "", "lists=direct gets", true},
		{"nats", "read_share: 0", "lists=", false},
	} {
		_, omitted := tuned(t, Spec{Registry: c.registry}, withObjectives+"load: {"+c.load+"}")
		assert.Equal(t, c.isNamed, strings.Contains(named(omitted, run.Changed), c.option), c)
	}
}
