package client

import (
	"errors"
	"fmt"
	"strconv"

	"muster/model"
)

// ErrNotRegistered is the result of a heartbeat for an instance that the registry does not know
// (NamingResponseCode.RESOURCE_NOT_FOUND, 20404). The client has to register the instance again.
var ErrNotRegistered = errors.New("the registry does not know this instance (code 20404)")

// Answer is how a call ended.
type Answer struct {
	// Outcome is model.OK, model.Fail (no effect) or model.Unknown (may have taken effect, or may later). A read is
	// never Unknown.
	Outcome model.Phase
	// Node is the index in Config.Nodes of the last node called.
	Node int
	// Status is the HTTP status or the gRPC error code of the answer (200 for a success), or 0 if there was no answer.
	Status int
	// Err is non-nil unless the outcome is OK.
	Err error
	// Malformed is set if a complete answer reported a success, but did not have the form that the API defines.
	Malformed bool
	// Body is the content of a successful answer to Send. Other calls leave it empty.
	Body string
}

// declinedError is a failure that the API reports in the body of an answer with status 200.
type declinedError struct{ error }

// worthAnotherNode reports whether asking another node may help and does no harm. A refusal (4xx) would be the same
// elsewhere.
func (a Answer) worthAnotherNode(write bool) bool {
	switch {
	case a.Outcome != model.Fail || a.Status/100 == 4:
		return false
	case write:
		return a.Status == 0
	}
	return true
}

// quote shows an answer in an error. It keeps both ends of a long one, because the cause often comes last.
func quote(body []byte) string {
	const half = 300
	if len(body) > 2*half {
		return strconv.Quote(string(body[:half]) + "…" + string(body[len(body)-half:]))
	}
	return strconv.Quote(string(body))
}

// RefusedError is a node's answer with an HTTP status from 400 to 499.
type RefusedError struct {
	Status int
	// Body is the start of the answer, quoted.
	Body string
}

func (e *RefusedError) Error() string {
	return fmt.Sprintf("refused with status %d: %s", e.Status, e.Body)
}
