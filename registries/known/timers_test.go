package known_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/registries"
	"muster/registries/known"
)

func TestTimersFollowTheSettings(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		registry, setting, value string
		period, timer            time.Duration
	}{
		{"nacos", "", "", 10 * s, 185 * s},
		{"nacos", "nacos.naming.client.expired.time", "30000", 10 * s, 35 * s},
		{"nacos", "nacos.core.protocol.distro.data.verify.intervalMs", "40000", 40 * s, 185 * s},
		{"etcd", "", "", 0, 0},
		{"consul", "", "", 60 * s, 120 * s},
		{"nats", "", "", 30 * s, 90 * s},
		{"nats", "ping_interval", "10", 10 * s, 30 * s},
		{"nats", "ping_interval", "5m", 30 * s, 90 * s},
		{"nats", "cluster.ping_max", "5", 30 * s, 180 * s},
		{"zookeeper", "tickTime", "8000", 8 * s, 0},
		{"eureka", "", "", 60 * s, 900 * s},
		{"eureka", "enable-self-preservation", "false", 60 * s, 0},
	} {
		registry, _, err := known.Find(c.registry)
		require.NoError(t, err)
		tuning := registries.Tuning{ServerDefaults: true}
		if c.setting != "" {
			tuning.Settings = map[string]string{c.setting: c.value}
		}
		effect, err := registries.Assess(registry, tuning)
		require.NoError(t, err)
		assert.Equal(t, c.period, effect.Period, c)
		first := run.Timer{Length: effect.Timer, Effect: effect.TimerEffect}
		if len(effect.Timers) > 0 {
			first = effect.Timers[0]
		}
		assert.Equal(t, c.timer, first.Length, c)
		assert.Equal(t, c.timer > 0, first.Effect != "", c)
	}
}
