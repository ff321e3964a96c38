package natsclient

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/registries"
	"muster/registries/registrytest"
)

func TestEveryChangedOptionIsDeclared(t *testing.T) {
	load := model.Load{Timeout: 7 * time.Second}
	defaults := natsgo.GetDefaultOptions()
	used := defaults
	for _, option := range (&client{options: registries.Options{Timeout: load.Timeout}}).dialOptions() {
		require.NoError(t, option(&used))
	}
	used.SubChanLen = defaults.SubChanLen // it only saves memory
	declared := registrytest.Declared(Registry{}, load)
	changed := registrytest.ChangedFields(defaults, used)
	require.NotEmpty(t, changed)
	for _, field := range changed {
		assert.Equal(t, fmt.Sprint(reflect.ValueOf(used).FieldByName(field)), declared[field].Value, field)
		assert.Equal(t, fmt.Sprint(reflect.ValueOf(defaults).FieldByName(field)), declared[field].Default, field)
	}
}
