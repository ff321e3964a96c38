package httpapi

import "net/http"

// vary is the Vary header. All answers share it, so it must not be modified.
var vary = []string{"Origin", "Access-Control-Request-Method", "Access-Control-Request-Headers"}

// allowOrigin sets CORS headers that allow any origin (Nacos: ConsoleConfig.corsFilter). It reports whether the request
// is a preflight, which needs no further answer.
func allowOrigin(answered http.Header, r *http.Request) (preflight bool) {
	answered["Vary"] = vary
	origin := r.Header.Get("Origin")
	if origin == "" || origin == "http://"+r.Host {
		return false
	}
	answered.Set("Access-Control-Allow-Origin", origin)
	answered.Set("Access-Control-Allow-Credentials", "true")
	method := r.Header.Get("Access-Control-Request-Method")
	if r.Method != http.MethodOptions || method == "" {
		return false
	}
	answered.Set("Access-Control-Allow-Methods", method)
	if headers := r.Header.Get("Access-Control-Request-Headers"); headers != "" {
		answered.Set("Access-Control-Allow-Headers", headers)
	}
	answered.Set("Access-Control-Max-Age", "18000")
	return true
}
