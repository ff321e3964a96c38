package applications

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/model"
)

func TestHeadersAreRedacted(t *testing.T) {
	request := &model.Request{Headers: map[string]string{
		"Authorization": "Bearer made-for-tests", "X-Api-Key": "k3y", "Cookie": "a=made-for-tests-too; b=c2",
		"X-Tenant": "test",
	}}
	assert.Equal(t, "test: Bearer …, …, a=…, b=…",
		Redacted("test: Bearer made-for-tests, k3y, a=made-for-tests-too, b=c2", request))
	assert.Equal(t, "k3y", Redacted("k3y", nil))
}
