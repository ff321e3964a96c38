package fit_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/scenarios"
)

func readFile(t *testing.T, text string) scenarios.Scenario {
	path := filepath.Join(t.TempDir(), "ours.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	read, err := scenarios.ReadFile(path)
	require.NoError(t, err, text)
	return read[0]
}

// timed fits a scenario to a system, and returns only what is said of timers.
func timed(t *testing.T, spec Spec, s scenarios.Scenario) (scenarios.Scenario, []run.Omission) {
	fitted, omitted, err := fit.Adapt(describe(t, spec), s)
	require.NoError(t, err)
	return fitted, slices.DeleteFunc(omitted, func(o run.Omission) bool { return !o.IsTimer() })
}

// plan returns a plan with a fault at 20 s and, unless it is empty, another at 40 s.
func plan(first, second string) string {
	text := "plan:\n  - {at: 20s, fault: {kind: " + first + "}}\n"
	if second != "" {
		text += "  - {at: 40s, fault: {kind: " + second + "}}\n"
	}
	return text
}

const (
	overGRPC       = "load: {ephemeral_clients: 6, protocol: grpc}\n"
	overHTTP       = "load: {ephemeral_clients: 6, timeout: 3s}\n"
	onlyPersistent = "load: {persistent_clients: 2, protocol: grpc}\n"
	clientExpiry   = "nacos.naming.client.expired.time"
)

var restarted = plan("terminate, on: [n3]", "restart, on: [n3]")

func TestARunOutlastsOnlyTheTimersThatItsFaultsStart(t *testing.T) {
	const s = time.Second
	own, nacos, nats := Spec{}, Spec{Variant: asNacos}, Spec{Registry: "nats"}
	isolated, healed := plan("isolate, on: [n3]", ""), plan("isolate, on: [n3]", "heal")
	clientsCut := plan("partition, sides: [[all], [clients]]", "")
	offline := plan("take-offline, on: [e1]", "kill, on: [n1]")
	alone := "cluster: {nodes: 1}\n" + plan("kill, on: [n1]", "restart, on: [n1]")
	longExpiry := "cluster: {settings: {" + clientExpiry + ": 300000}}"
	reset := "reset-connections, sides: [[clients], [all]]"
	for name, c := range map[string]struct {
		spec Spec
		text string
		// ends is when the last timer ends, and setting what governs it. Without one the run must stay short.
		ends    time.Duration
		setting string
	}{
		"a restart":           {nacos, overGRPC + restarted, 235 * s, clientExpiry},
		"a lost node":         {nacos, overGRPC + plan("kill, on: [n3]", ""), 205 * s, clientExpiry},
		"a removal in a cut":  {nacos, overHTTP + healed, 225 * s, clientExpiry},
		"a longer setting":    {nacos, overGRPC + restarted + longExpiry, 355 * s, clientExpiry},
		"a moved override":    {nacos, overGRPC + offline, 290 * s, "expired-metadata"},
		"a lasting cut":       {own, overGRPC + isolated, 205 * s, clientExpiry},
		"a silent route":      {nats, overHTTP + isolated, 110 * s, "ping_max"},
		"a long lease":        {own, "load: {ephemeral_clients: 2, lease: 6m}\n" + clientsCut, 380 * s, ""},
		"a restart over HTTP": {spec: nacos, text: overHTTP + restarted},
		"a crash over HTTP":   {spec: nacos, text: overHTTP + plan("crash, on: [n3]", "restart, on: [n3]")},
		"no ephemeral client": {spec: nacos, text: onlyPersistent + restarted},
		"one node":            {spec: nacos, text: overGRPC + alone},
		"a clock":             {spec: nacos, text: overGRPC + plan("clock-jump, on: [n3], offset: 1s", "")},
		"a slow disk":         {spec: nacos, text: overGRPC + plan("slow-disk, on: [n3], delay: 10ms", "")},
		"a cut of Raft":       {spec: nacos, text: overGRPC + plan("isolate, on: [n3], port: 7848", "heal")},
		"a cut of clients":    {spec: nacos, text: overGRPC + clientsCut},
		"a reset":             {spec: nacos, text: overGRPC + plan(reset, "")},
		"an own restart":      {spec: own, text: overGRPC + restarted},
		"an own heal":         {spec: own, text: overGRPC + healed},
		"a closed route":      {spec: nats, text: overHTTP + restarted},
	} {
		t.Run(name, func(t *testing.T) {
			fitted, named := timed(t, c.spec, readFile(t, c.text))
			if c.ends == 0 {
				assert.Less(t, fitted.Lasts, 200*s)
				assert.Empty(t, named)
				return
			}
			assert.Greater(t, fitted.Lasts, c.ends)
			assert.False(t, slices.ContainsFunc(named, func(o run.Omission) bool { return o.Kind == run.MayCome }))

			_, named = timed(t, c.spec, readFile(t, c.text+"\nlasts: 60s"))
			require.NotEmpty(t, named)
			assert.Equal(t, run.MayCome, named[0].Kind)
			assert.False(t, named[0].OfDefault)
			assert.Contains(t, named[0].What, c.setting)
		})
	}
}

func TestFollowingTheAdviceOnATimerShowsIt(t *testing.T) {
	const outage = "objectives: {write_outage: 5s}\n"
	edit := regexp.MustCompile(`(lasts) to (\d+s)`)
	for name, text := range map[string]string{
		"an early end":          overGRPC + "lasts: 60s\n",
		"an early end of calls": overGRPC + outage + "lasts: 60s\n",
		"an early stop and end": "load: {ephemeral_clients: 6, protocol: grpc, stop: 60s}\nlasts: 70s\n" + outage,
	} {
		for _, spec := range []Spec{{Variant: asNacos}, {Registry: "nacos", Live: true}} {
			written := readFile(t, text+restarted)
			_, named := timed(t, spec, written)
			require.Equal(t, run.MayCome, named[0].Kind, name)
			edits := map[string]string{}
			for _, found := range edit.FindAllStringSubmatch(named[0].Why, -1) {
				edits[found[1]] = found[2]
			}
			edited, err := written.Edited(edits)
			require.NoError(t, err, "%s: %s", name, named[0].Why)
			_, left := timed(t, spec, edited)
			assert.Equal(t, "[timer]", kindsOf(left), "%s: %s", name, named[0].Why)
		}
	}
}

func kindsOf(omitted []run.Omission) string {
	var kinds []run.OmissionKind
	for _, o := range omitted {
		kinds = append(kinds, o.Kind)
	}
	return fmt.Sprint(kinds)
}

func TestRealProcessesWaitForATimerToo(t *testing.T) {
	fitted, named := timed(t, Spec{Registry: "nacos", Live: true}, readFile(t, overGRPC+restarted))
	assert.Greater(t, fitted.Lasts, 225*time.Second)
	assert.Equal(t, "[timer]", kindsOf(named))
}

func TestTimersLeaveTheCatalogAsItIs(t *testing.T) {
	for _, s := range scenarios.Catalog() {
		s.Harsh = true // uneven links would add their own time
		fitted, named := timed(t, Spec{}, s)
		assert.Equal(t, s.Lasts, fitted.Lasts, s.Name)
		assert.NotContains(t, kindsOf(named), run.MayCome, s.Name)

		_, named = timed(t, Spec{Variant: asNacos}, s)
		assert.False(t, slices.ContainsFunc(named, func(o run.Omission) bool { return !o.OfDefault }), s.Name)
	}
}
