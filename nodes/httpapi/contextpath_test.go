package httpapi

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWithContextPath(t *testing.T) {
	seen := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, r.URL.Path) })
	for _, test := range []struct{ context, path, want string }{
		{"/nacos", "/nacos/v1/ns", "/nacos/v1/ns"},
		{"/registry", "/registry/v1/ns", "/nacos/v1/ns"},
		{"registry/", "/registry/v1/ns", "/nacos/v1/ns"},
		{"/registry", "/nacos/v1/ns", "/nacos/v1/ns"},
		{"/registry", "/registry2/v1", "/registry2/v1"},
		{"/a/b", "/a/b", "/nacos"},
		{"/", "/v1/ns", "/nacos/v1/ns"},
		{"/", "/nacos/v1/ns", "/nacos/v1/ns"},
	} {
		answer := httptest.NewRecorder()
		withContextPath(test.context, seen).ServeHTTP(answer, httptest.NewRequest(http.MethodGet, test.path, nil))
		require.Equal(t, test.want, answer.Body.String(), test)
	}
}
