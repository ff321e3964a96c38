package httpapi

import (
	"cmp"
	"fmt"
	"html"
	"net/http"
	"strings"
	"time"

	"muster/nodes/jackson"
)

// The Accept header decides the format. Text gets the first listed type. A client that rejects JSON gets JSON failures
// as Spring's HTML page, or as a status without a body.

// textMedia returns the content type for text: the first that the client accepts, or "" if that is malformed.
func textMedia(r *http.Request) string {
	first, _, _ := strings.Cut(r.Header.Get("Accept"), ",")
	first, _, _ = strings.Cut(jackson.Trim(first), ";")
	switch {
	case first == "" || strings.HasSuffix(first, "*"):
		return mediaText
	case first == mediaJSON:
		return mediaJSON
	case !strings.Contains(first, "/"):
		return ""
	}
	return first + ";charset=UTF-8"
}

// setMedia sets the content type. It forbids scripts in all types but plain text and JSON, because texts echo the
// request and may be served as HTML. (Nacos's XssFilter covers all answers and allows scripts from the same host.)
func setMedia(header http.Header, media string) {
	header.Set("Content-Type", media)
	if !strings.HasPrefix(media, "text/plain") && !strings.HasPrefix(media, mediaJSON) {
		header.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	}
}

func acceptsJSON(r *http.Request) bool {
	accept := r.Header.Get("Accept")
	return accept == "" || strings.Contains(accept, "*/*") || strings.Contains(accept, "json") ||
		strings.Contains(accept, "application/*")
}

func acceptsHTML(r *http.Request) bool {
	accept := r.Header.Get("Accept")
	return strings.Contains(accept, "text/html") || strings.Contains(accept, "text/*")
}

// unacceptable returns the failure for a client that rejects JSON (Spring: HttpMediaTypeNotAcceptableException, which
// Nacos handles under version 1 only).
func unacceptable(r *http.Request) *failure {
	const problem = "Could not find acceptable representation"
	switch {
	case !strings.HasPrefix(r.URL.Path, "/nacos/v2/"):
		return exception("caused: " + problem + ";")
	case textMedia(r) == "":
		return page(http.StatusBadRequest, problem)
	}
	return page(http.StatusNotAcceptable, problem)
}

// writeBare writes a failure for a client that rejects JSON: as a page if it accepts HTML (Spring:
// ErrorMvcAutoConfiguration), else as the status alone.
func (f *failure) writeBare(w http.ResponseWriter, r *http.Request) {
	status := cmp.Or(f.bare, f.status)
	if !acceptsHTML(r) {
		writeResponse(w, status, "", nil)
		return
	}
	const layout = "<html><body><h1>Whitelabel Error Page</h1>" +
		"<p>This application has no explicit mapping for /error, so you are seeing this as a fallback.</p>" +
		"<div id='created'>%s</div><div>There was an unexpected error (type=%s, status=%d).</div>" +
		"<div>%s</div></body></html>"
	now := time.Now().UTC().Format("Mon Jan 02 15:04:05 MST 2006")
	body := fmt.Appendf(nil, layout, now, http.StatusText(status), status, html.EscapeString(f.text))
	writeResponse(w, status, "text/html;charset=UTF-8", body)
}

// tomcatError returns Tomcat's page for a malformed request line or a path outside /nacos (Tomcat: ErrorReportValve).
func tomcatError(status int) *failure {
	title := fmt.Sprintf("HTTP Status %d – %s", status, http.StatusText(status))
	text := `<!doctype html><html lang="en"><head><title>` + title + `</title><style type="text/css">` +
		`body {font-family:Tahoma,Arial,sans-serif;} h1, h2, h3, b {color:white;background-color:#525D76;} ` +
		`h1 {font-size:22px;} h2 {font-size:16px;} h3 {font-size:14px;} p {font-size:12px;} a {color:black;} ` +
		`.line {height:1px;background-color:#525D76;border:none;}` +
		`</style></head><body><h1>` + title + `</h1></body></html>`
	return &failure{status: status, form: formTomcat, text: text}
}
