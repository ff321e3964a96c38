package apidiff

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"muster/model/api"
)

// webConnection is an HTTP connection to a node.
type webConnection struct {
	*stream
	reader *bufio.Reader
	// used is when its last request began.
	used time.Duration
}

// maxIdle is the time after which a connection is not reused, because the node may be about to close it.
const maxIdle = 10 * time.Second

// transportHeaders are not compared. They depend on the time, or on how the body is sent.
var transportHeaders = []string{"Date", "Content-Length", "Connection", "Keep-Alive"}

// ask sends an HTTP request to a node.
func (c *client) ask(node int, r api.Request) (answer, error) {
	if r.Query["udpPort"]+r.Form["udpPort"] != "" || strings.Contains(r.Path, "udpPort=") {
		if err := c.listen(); err != nil {
			return answer{}, err
		}
	}
	web := c.web[node]
	if web == nil || web.closed || web.socket.Readable() || c.world.Now() > web.used+maxIdle {
		if web != nil {
			web.close()
		}
		stream, err := c.dial(c.machine, c.nodes[node])
		if err != nil {
			return answer{}, err
		}
		web = &webConnection{stream: stream, reader: bufio.NewReader(stream)}
		c.web[node] = web
	}
	web.used, web.deadline = c.world.Now(), c.world.Now()+patience
	got, reusable, err := web.exchange(encodeRequest(r, c.nodes[node].String()))
	if !reusable {
		web.close()
	}
	return got, err
}

// exchange sends an encoded request and reads the response.
func (web *webConnection) exchange(request []byte) (_ answer, reusable bool, _ error) {
	if _, err := web.Write(request); err != nil {
		return answer{}, false, err
	}
	response, err := http.ReadResponse(web.reader, nil)
	if err != nil {
		return answer{}, false, err
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxBody))
	if err != nil {
		return answer{}, false, err
	}
	got := answer{status: response.StatusCode, headers: map[string]string{}, body: string(body)}
	for name, values := range response.Header {
		if !slices.Contains(transportHeaders, name) {
			got.headers[name] = strings.Join(values, ", ")
		}
	}
	return got, !response.Close && len(body) < maxBody, nil
}

// encodeRequest returns a request as HTTP/1.1. Unlike net/http, it sends a malformed query as it is.
func encodeRequest(r api.Request, host string) []byte {
	var text bytes.Buffer
	fmt.Fprintf(&text, "%s %s HTTP/1.1\r\nHost: %s\r\n", r.Method, r.Target(), host)
	for _, name := range slices.Sorted(maps.Keys(r.Headers)) {
		fmt.Fprintf(&text, "%s: %s\r\n", name, r.Headers[name])
	}
	if r.Form != nil {
		text.WriteString("Content-Type: application/x-www-form-urlencoded\r\n")
	}
	body := r.Form.Encode()
	fmt.Fprintf(&text, "Content-Length: %d\r\n\r\n%s", len(body), body)
	return text.Bytes()
}
