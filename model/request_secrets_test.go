package model_test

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
		request.Redacted("test: Bearer made-for-tests, k3y, a=made-for-tests-too, b=c2"))
	assert.Equal(t, "k3y", (*model.Request)(nil).Redacted("k3y"))
}
