package httpapi

import (
	"net/http"
	"strings"
)

// defaultContextPath is Nacos's (server.servlet.contextPath).
const defaultContextPath = "/nacos"

// withContextPath returns a handler that rewrites paths below a context path to /nacos.
func withContextPath(context string, next http.Handler) http.Handler {
	if context == "" || context == defaultContextPath {
		return next
	}
	context = "/" + strings.Trim(context, "/")
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if moved, below := belowNacos(r.URL.Path, context); below {
			at := *r.URL
			at.Path = moved
			if at.RawPath != "" {
				at.RawPath, _ = belowNacos(at.RawPath, context)
			}
			inner := *r
			inner.URL = &at
			r = &inner
		}
		next.ServeHTTP(w, r)
	})
}

// belowNacos moves a path from below a context path to below /nacos, unless it is there already.
func belowNacos(path, context string) (string, bool) {
	if path == defaultContextPath || strings.HasPrefix(path, defaultContextPath+"/") {
		return path, false
	}
	rest, below := strings.CutPrefix(path, strings.TrimSuffix(context, "/"))
	if !below || !strings.HasPrefix(rest+"/", "/") {
		return path, false
	}
	return defaultContextPath + rest, true
}
