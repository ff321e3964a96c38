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
	assert.Equal(t, "client c2", request.Redacted("client c2"), "a short value is hidden only after its name")
	assert.Equal(t, "k3y", (*model.Request)(nil).Redacted("k3y"))
}

func TestThePartsOfCredentialsAreRedacted(t *testing.T) {
	request := &model.Request{Headers: map[string]string{
		"Authorization":       "Bearer TOKENAAAA1111+BBBBBBBB2222/CCCC==",
		"Proxy-Authorization": "Basic YWxpY2U6b3BlbiBzZXNhbWU=", // alice:open sesame
		"Cookie":              `sid="s3cr3t"; to=a%40b.test; v=1; theme=dark`,
		"Content-Type":        "application/json",
	}}
	for text, want := range map[string]string{
		"esc=TOKENAAAA1111%2BBBBBBBBB2222%2FCCCC%3D%3D": "esc=…%3D%3D",
		"bad token TOKENAAAA1...":                       "bad token …...",
		"user alice, password open+sesame":              "user …, password …",
		"map[sid:s3cr3t to:a@b.test v:1]":               "map[sid:… to:… v:1]",
		"the application sent application/json":         "the application sent application/json",
	} {
		assert.Equal(t, want, request.Redacted(text))
	}
}
