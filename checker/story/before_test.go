package story

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/model"
)

func TestOnlyARequestThatMayWriteIsAnOperatorsAction(t *testing.T) {
	for request, want := range map[string]bool{
		"PUT /nacos/v1/ns/instance": true, "InstanceRequest": true, "BatchInstanceRequest": true,
		"GET /nacos/v1/ns/instance/list": false, "ServiceQueryRequest": false, "SubscribeServiceRequest": false,
	} {
		assert.Equal(t, want, operatorAction(model.Record{Call: model.Send, Names: []string{request}}) != "", request)
	}
}
