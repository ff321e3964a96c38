package fit_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/scenarios"
)

func TestWarmupExcusesOnlyAStartWithoutAPeer(t *testing.T) {
	step := func(at, fault string) string { return "\n  - {at: " + at + ", fault: {kind: " + fault + "}}" }
	kill, restart := step("15s", `kill, on: ["node:3"]`), step("20s", `restart, on: ["node:3"]`)
	isolate := func(at string) string { return step(at, `isolate, on: ["node:3"]`) }
	restartAll := step("20s", "restart, on: [victims]")
	for plan, excused := range map[string]bool{
		kill + restart: false,
		isolate("10s") + step("12s", "heal") + kill + restart:                                                  false,
		kill + restart + isolate("40s") + step("50s", "heal"):                                                  false,
		step("15s", `kill, on: ["node:1", "node:2"]`) + restartAll:                                             false,
		kill + isolate("16s") + restart + step("50s", "heal"):                                                  true,
		kill + restart + isolate("21s") + step("50s", "heal"):                                                  true,
		step("15s", "kill, on: [all]") + restartAll:                                                            true,
		kill + step("16s", `pause, on: ["node:1", "node:2"]`) + restart + step("50s", "resume, on: [victims]"): true,
	} {
		path := filepath.Join(t.TempDir(), "warm.yaml")
		text := "cluster: {settings: {nacos.naming.data.warmup: true}}\nplan:" + plan
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		read, err := scenarios.ReadFile(path)
		require.NoError(t, err)
		fitted, _, err := fit.Adapt(describe(t, Spec{}), read[0])
		require.NoError(t, err)
		assert.Equal(t, excused, slices.Contains(fitted.Granted.Tolerances, verdict.ColdStart), plan)
		assert.Equal(t, verdict.Holds, fitted.Expect[verdict.Available], plan)
		assert.Equal(t, excused, fitted.Bounds.OrDefaults().Converge > 20*time.Second, plan)
	}
}
