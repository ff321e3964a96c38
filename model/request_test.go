package model_test

import (
	"encoding/json"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/document"
)

// withRequest reads applications whose request is some YAML.
func withRequest(text string) (a model.Applications, _ error) {
	d, err := document.Parse("", []byte("service: shop\nprovider: p\nconsumer: c\nrequest: "+text))
	if err == nil {
		err = d.Decode(&a)
	}
	if err != nil {
		return a, err
	}
	return a, a.Validate()
}

func TestRequestIsAStringOrAMapping(t *testing.T) {
	for text, want := range map[string]model.Request{
		":8080/order":                          {URL: ":8080/order"},
		"{url: /order, rate: 2, body: 'a: b'}": {URL: "/order", Rate: 2, Body: "a: b"},
	} {
		a, err := withRequest(text)
		require.NoError(t, err, text)
		assert.Equal(t, want, *a.Request)
		assert.Empty(t, a.WithDefaults().List)

		stored, err := json.Marshal(a)
		require.NoError(t, err)
		var again model.Applications
		require.NoError(t, json.Unmarshal(stored, &again))
		assert.Equal(t, a, again)
	}
	for text, want := range map[string]string{
		"http://front.invalid/order":       "without a scheme or a host",
		":80@front.invalid/":               "without a scheme or a host",
		"{method: GET}":                    "without a scheme or a host",
		"/100%":                            "must be a valid URL",
		"{url: /, method: 'GET /'}":        "method must be one word",
		`{url: /, headers: {A: "b\r\nc"}}`: "the header A must be one line",
		"{url: /, statuses: [42]}":         "200 to 599",
		"{url: /, rate: -1}":               "rate must be above 0",
	} {
		_, err := withRequest(text)
		assert.ErrorContains(t, err, want, text)
	}
}

func FuzzAValidRequestStaysAtTheConsumer(f *testing.F) {
	for _, text := range []string{":8080/order?a=b", "/@a", ":1@a", ".invalid/", "//a", ":80\\@a", "/#@a", ":8080"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		a := model.Applications{Service: "shop", Provider: "p", Consumer: "c", Request: &model.Request{URL: text}}
		if a.Validate() != nil {
			return
		}
		parsed, err := url.Parse("http://consumer1" + text)
		require.NoError(t, err)
		require.Equal(t, "consumer1", parsed.Hostname())
	})
}
