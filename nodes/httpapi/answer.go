package httpapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// answer is what a handler returns on success: a text, another node's answer, or a value to be written as JSON.
type answer any

// rawJSON is an answer that is encoded already.
type rawJSON []byte

// noContent is an answer without a body or a type.
type noContent struct{}

// typedJSON is JSON with its own content type.
type typedJSON struct {
	media string
	value any
}

// failure is an error response.
type failure struct {
	status int
	text   string
	form   form
	// code is the error code of version 2; 0 stands for codeServer.
	code int
	// bare is the status for a client that rejects JSON; 0 stands for status.
	bare int
}

// form is the format of a failure. Each layer of Nacos has its own.
type form int

const (
	// formPlain: a controller refused; the text alone (ResponseExceptionHandler).
	formPlain form = iota
	// formCheck: the parameter check refused; the text with a line end and no content type (ParamCheckerFilter).
	formCheck
	// formPage: a filter refused; Spring's error page as JSON.
	formPage
	// formEmpty: the status alone.
	formEmpty
	// formTomcat: the request did not reach Nacos; Tomcat's error page.
	formTomcat
	// formResult: a controller of version 2 refused; an envelope with a code (NacosApiExceptionHandler).
	formResult
	// formThrown: a controller of version 2 failed unexpectedly; an envelope whose message is the text.
	formThrown
	// formRest: the same in the envelope of version 1 (RestResult).
	formRest
)

func plain(status int, text string) *failure {
	return &failure{status: status, text: text, form: formPlain}
}

func badRequest(text string) *failure { return plain(http.StatusBadRequest, text) }

// exception returns a plain 500, which is also the answer of Nacos 1.x to most invalid requests.
func exception(text string) *failure { return plain(http.StatusInternalServerError, text) }

func internalError(err error) *failure { return exception("caused: " + err.Error() + ";") }

func page(status int, text string) *failure {
	return &failure{status: status, text: text, form: formPage}
}

func illegal(text string) *failure {
	return &failure{status: http.StatusBadRequest, text: text, form: formCheck}
}

const (
	mediaJSON = "application/json"
	mediaText = "text/plain;charset=UTF-8"
)

func (f *failure) write(w http.ResponseWriter, r *http.Request) {
	if f.form.isJSON() && !acceptsJSON(r) {
		f.writeBare(w, r)
		return
	}
	switch f.form {
	case formPlain:
		writeTextStatus(w, r, f.status, f.text)
	case formCheck:
		writeResponse(w, f.status, "", []byte(f.text+"\r\n"))
	case formPage:
		writeJSON(w, f.status, struct {
			Timestamp string `json:"timestamp"`
			Status    int    `json:"status"`
			Error     string `json:"error"`
			Message   string `json:"message"`
			Path      string `json:"path"`
		}{time.Now().UTC().Format(javaTime), f.status, http.StatusText(f.status), f.text, r.URL.Path})
	case formEmpty:
		writeResponse(w, f.status, "", nil)
	case formTomcat:
		writeResponse(w, f.status, "text/html;charset=utf-8", []byte(f.text))
	case formResult:
		code := cmp.Or(f.code, codeServer)
		writeJSON(w, f.status, envelope{Code: code, Message: codeNames[code], Data: f.text})
	case formThrown:
		writeJSON(w, f.status, envelope{Code: codeServer, Message: f.text})
	case formRest:
		writeJSON(w, f.status, envelope{Code: f.status, Message: f.text})
	}
}

func (f form) isJSON() bool {
	return f == formPage || f == formResult || f == formThrown || f == formRest
}

func writeText(w http.ResponseWriter, r *http.Request, text string) {
	if textMedia(r) == "" {
		page(http.StatusInternalServerError, "").write(w, r)
		return
	}
	writeTextStatus(w, r, http.StatusOK, text)
}

// writeTextStatus writes a text, or only the status if the Accept header is malformed.
func writeTextStatus(w http.ResponseWriter, r *http.Request, status int, text string) {
	media := textMedia(r)
	if media == "" {
		text = ""
	}
	writeResponse(w, status, media, []byte(text))
}

func writeJSON(w http.ResponseWriter, status int, value any) { writeMedia(w, status, mediaJSON, value) }

// writeMedia writes a value as JSON with the given content type.
func writeMedia(w http.ResponseWriter, status int, media string, value any) {
	var body bytes.Buffer
	encoder := json.NewEncoder(&body)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		writeResponse(w, http.StatusInternalServerError, mediaText, []byte(internalError(err).text))
		return
	}
	writeBytes(w, status, media, bytes.TrimSuffix(body.Bytes(), []byte("\n")))
}

func writeBytes(w http.ResponseWriter, status int, media string, body []byte) {
	header := w.Header()
	header.Set("Content-Type", media)
	header.Set("Content-Length", strconv.Itoa(len(body))) // avoids chunked encoding
	w.WriteHeader(status)
	writeBody(w, body)
}

// writeResponse writes a whole answer. An empty media sends no content type, not even a guessed one.
func writeResponse(w http.ResponseWriter, status int, media string, body []byte) {
	if media == "" {
		w.Header()["Content-Type"] = nil
	} else {
		setMedia(w.Header(), media)
	}
	w.WriteHeader(status)
	writeBody(w, body)
}

// writeBody ignores the write error, which only means that the client is gone.
func writeBody(w http.ResponseWriter, body []byte) { _, _ = w.Write(body) }

// write writes a handler's result.
func write(w http.ResponseWriter, r *http.Request, result answer) {
	switch result := result.(type) {
	case string:
		writeText(w, r, result)
	case *relayed:
		writeResponse(w, result.status, result.media, result.body)
	case noContent:
		writeResponse(w, http.StatusOK, "", nil)
	default:
		writeValue(w, r, result)
	}
}

// writeValue writes JSON, if the client accepts it.
func writeValue(w http.ResponseWriter, r *http.Request, result answer) {
	if !acceptsJSON(r) {
		unacceptable(r).write(w, r)
		return
	}
	switch result := result.(type) {
	case rawJSON:
		writeBytes(w, http.StatusOK, mediaJSON, result)
	case *pooledJSON:
		writeBytes(w, http.StatusOK, mediaJSON, result.text)
		lists.Put(result)
	case typedJSON:
		writeMedia(w, http.StatusOK, result.media, result.value)
	default:
		writeJSON(w, http.StatusOK, result)
	}
}

// restFailure returns a failure outside the naming API: a restResult in version 2, text in version 1.
func (r *request) restFailure(problem string) *failure { return r.restFailureOf(errors.New(problem)) }

// restFailureOf is like restFailure, and includes the error's causes.
func (r *request) restFailureOf(problem error) *failure { return r.restFailed(causes(problem)) }

func (r *request) restFailed(text string) *failure {
	if r.escapes {
		text = javaEscaper.Replace(text)
	}
	failed := exception(text)
	if strings.HasPrefix(r.path, "/v2/") {
		failed.form = formRest
	}
	return failed
}

// javaEscaper writes a text as Spring's HtmlUtils.htmlEscape does.
var javaEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "'", "&#39;")
