package eurekaclient

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/model"
	"muster/registries/internal/librarytest"
)

func TestThePollingIntervalIsDeclared(t *testing.T) {
	declared := librarytest.Declared(Registry{}, model.Load{})
	assert.Equal(t, fmt.Sprint(fetchEvery.Seconds()), declared["registry-fetch-interval-seconds"].Value)
}
