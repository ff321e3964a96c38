package registries

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"muster/registries/access"
)

// answerLimit is the longest status answer that is read, in bytes.
const answerLimit = 1 << 20

// AskJSON sends a request over a new connection and decodes the JSON response. body may be empty, and into may be nil.
func AskJSON(ctx context.Context, dial Dial, method, url, body string, into any) error {
	return askJSON(ctx, dial, access.Access{}, method, url, body, into)
}

// AskJSON is like the function [AskJSON] for a path at one of the member's ports, with the member's TLS and login. port
// is an index into Facts.Ports. The error for status 401 or 403 matches [access.ErrDenied].
func (m Member) AskJSON(ctx context.Context, dial Dial, port int, method, path, body string, into any) error {
	return askJSON(ctx, dial, m.Access, method, m.Access.Scheme()+"://"+m.Address(port)+path, body, into)
}

func askJSON(ctx context.Context, dial Dial, a access.Access, method, url, body string, into any) error {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err == nil {
		err = a.Authorize(request)
	}
	if err != nil {
		return err
	}
	request.Header.Set("Accept", "application/json")
	request.Close = true
	transport := &http.Transport{DialContext: dial, TLSClientConfig: a.TLS, DisableKeepAlives: true}
	if deadline, limited := ctx.Deadline(); limited { // a handshake outlives the request's context
		transport.TLSHandshakeTimeout = max(time.Until(deadline), time.Millisecond)
	}
	answer, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusUnauthorized || answer.StatusCode == http.StatusForbidden {
		if a.Session != nil {
			a.Session.Refused(request.URL.Query().Get("accessToken")) // the next request logs in again
		}
		return fmt.Errorf("%s %s: %s: %w", method, url, answer.Status, access.ErrDenied)
	}
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s", method, url, answer.Status)
	}
	if into == nil {
		return nil
	}
	if err := json.NewDecoder(io.LimitReader(answer.Body, answerLimit)).Decode(into); err != nil {
		return fmt.Errorf("%s %s: %w", method, url, err)
	}
	return nil
}
