package sim

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

func FuzzQuestions(f *testing.F) {
	for text, want := range map[string][3]string{
		"n3:8080":                         {"GET", "http://n3:8080", ""},
		" http://n3:80/a?b=c%20d ":        {"GET", "http://n3:80/a?b=c%20d", ""},
		`POST n-1:2379/range {"key": ""}`: {"POST", "http://n-1:2379/range", `{"key": ""}`},
	} {
		request, err := parseRequest(text)
		require.NoError(f, err)
		body, _ := io.ReadAll(request.Body)
		require.Equal(f, want, [3]string{request.Method, request.URL.String(), string(body)})
		f.Add(text)
	}
	f.Add("table.go:74: k, r.Version")
	f.Fuzz(func(t *testing.T, text string) {
		if request, err := parseRequest(text); err == nil {
			require.Contains(t, text, request.URL.Hostname()+":"+request.URL.Port())
		}
		if p, err := NewPrinter(Prints{Lines: []string{text}}, io.Discard, io.Discard); err == nil {
			require.Positive(t, p.lines[0].Line)
			require.NotEmpty(t, p.lines[0].Expressions)
		}
	})
}
