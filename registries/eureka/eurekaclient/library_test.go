package eurekaclient

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/model"
	"muster/registries/registrytest"
)

func TestThePollingIntervalIsDeclared(t *testing.T) {
	declared := registrytest.Declared(Registry{}, model.Load{})
	assert.Equal(t, fmt.Sprint(fetchEvery.Seconds()), declared["registry-fetch-interval-seconds"].Value)
}
