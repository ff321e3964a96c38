package live

import (
	"fmt"
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
)

func TestAConsumersPortMustBeFree(t *testing.T) {
	other, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer other.Close()
	url := fmt.Sprintf(":%d/order", other.Addr().(*net.TCPAddr).Port)
	consumer := run.Machine{Name: "consumer1", Role: run.RoleConsumer, Address: "127.0.0.1"}
	for _, a := range []model.Applications{{Request: &model.Request{URL: url}}, {List: url}} {
		assert.ErrorContains(t, checkPortsFree(consumer, a), "is not free for consumer1")
	}
	assert.NoError(t, checkPortsFree(consumer, model.Applications{List: "providers:"}))
}
