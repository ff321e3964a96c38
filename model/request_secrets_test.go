package model_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/model"
	"muster/model/secret"
)

func TestThePiecesOfARequestAreHidden(t *testing.T) {
	request := &model.Request{
		URL:  ":8080/order?a=made%20up",
		Body: `{"card": {"number": 4111, "holders": ["Jo \"J\""]}, "link": "pg://me:pw9@db/x"}`,
		Headers: map[string]string{
			"Authorization":       "Bearer TOKENAAAA1111+BBBBBBBB2222/CCCC==",
			"Proxy-Authorization": "Basic YWxpY2U6b3BlbiBzZXNhbWU=", // alice:open sesame
			"Cookie":              `sid="s3cr3t"; to=a%40b.test; v=1`,
			"X-Tenant":            "k3y",
			"Content-Type":        "application/json",
		},
	}
	secrets := secret.NewSet(request.Secrets()...)
	for text, want := range map[string]string{
		"esc=TOKENAAAA1111%2BBBBBBBBB2222%2FCCCC%3D%3D": "esc=…",
		"bad token TOKENAAAA1...":                       "bad token …...",
		"user alice, password open+sesame":              "user …, password …",
		"map[sid:s3cr3t to:a@b.test v:1] k3y":           "map[sid:… to:… v:…] …",
		`/order: made up; card 4111 of Jo "J", pw9`:     "/order: …; card … of …, …",
		"the application sent 1 application/json":       "the application sent 1 application/json",
	} {
		assert.Equal(t, want, secrets.Hide(text))
	}
	assert.Empty(t, (*model.Request)(nil).Secrets())
}
