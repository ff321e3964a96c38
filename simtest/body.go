package simtest

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"runtime"
	"slices"
	"strings"
)

// responseBody is the body of an HTTP response. The bubble lists it while it is open, so that a hint can name it.
type responseBody struct {
	io.ReadCloser
	bubble  *bubble
	request string
	callers [32]uintptr
}

// track lists the body of a response to the calling goroutine's request.
func (b *bubble) track(response *http.Response) {
	if _, upgraded := response.Body.(io.Writer); upgraded || response.Body == http.NoBody {
		return
	}
	request := response.Request.Method + " " + response.Request.URL.Redacted()
	body := &responseBody{ReadCloser: response.Body, bubble: b, request: request}
	runtime.Callers(2, body.callers[:])
	response.Body = body
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.bodies = append(b.bodies, body)
}

func (r *responseBody) Read(p []byte) (int, error) {
	if r.bubble.isOver() {
		return 0, errAfterTest
	}
	n, err := r.ReadCloser.Read(p)
	if err != nil {
		r.forget()
	}
	return n, err
}

func (r *responseBody) Close() error {
	if r.bubble.isOver() { // the transport would use a channel of the bubble, which is a fatal error
		return nil
	}
	r.forget()
	return r.ReadCloser.Close()
}

func (r *responseBody) forget() {
	r.bubble.mutex.Lock()
	defer r.bubble.mutex.Unlock()
	r.bubble.bodies = slices.DeleteFunc(r.bubble.bodies, func(open *responseBody) bool { return open == r })
}

// openBodies returns a clause that names the oldest open body, or "".
func (b *bubble) openBodies() string {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if len(b.bodies) == 0 {
		return ""
	}
	clause := ", such as that to " + b.bodies[0].request
	for frames, more := runtime.CallersFrames(b.bodies[0].callers[:]), true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); strings.HasSuffix(frame.File, "_test.go") {
			return fmt.Sprintf("%s at %s:%d", clause, path.Base(frame.File), frame.Line)
		}
	}
	return clause
}
