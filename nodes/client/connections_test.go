package client_test

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/clienttest"
)

// scriptedNode answers each request with the next of some texts. At an empty one, it closes the connection instead.
type scriptedNode struct {
	answers []string
	// closesIdle makes it close a connection after each answer, without announcing that.
	closesIdle bool

	received      bytes.Buffer
	asked, dialed int
}

func (n *scriptedNode) dial(context.Context, string, string) (net.Conn, error) {
	n.dialed++
	near, far := net.Pipe()
	go n.serve(far)
	return near, nil
}

func (n *scriptedNode) serve(connection net.Conn) {
	defer connection.Close()
	reader := bufio.NewReader(io.TeeReader(connection, &n.received))
	for {
		request, err := http.ReadRequest(reader)
		if err != nil {
			return
		}
		io.Copy(io.Discard, request.Body)
		answer := n.answers[n.asked]
		n.asked++
		if answer == "" {
			return
		}
		io.WriteString(connection, answer)
		if n.closesIdle {
			return
		}
	}
}

const (
	okHeader = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n"
	okAnswer = okHeader + "ok"
)

func TestTheSecondRequestToANode(t *testing.T) {
	const (
		closing = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok"
		chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"
		hint    = "HTTP/1.1 103 Early Hints\r\n\r\n"
		surplus = "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n"
	)
	for _, c := range []struct {
		name, method string
		answers      []string
		closesIdle   bool
		pause        time.Duration
		want         model.Phase
		dialed       int
	}{
		{"reuses the connection", "POST", []string{okAnswer, okAnswer}, false, 14 * time.Second, model.OK, 1},
		{"at the idle timeout", "POST", []string{okAnswer, okAnswer}, false, 15 * time.Second, model.OK, 2},
		{"after an announced close", "POST", []string{closing, okAnswer}, false, 0, model.OK, 2},
		{"after a silent close", "POST", []string{okAnswer, okAnswer}, true, 0, model.OK, 2},
		{"after chunks", "POST", []string{chunked, okAnswer}, false, 0, model.OK, 1},
		{"after a hint", "POST", []string{hint + okAnswer, okAnswer}, false, 0, model.OK, 1},
		{"after a header alone", "HEAD", []string{okHeader, okHeader}, false, 0, model.OK, 1},
		{"gets no surplus answer", "POST", []string{okAnswer + surplus, okAnswer}, false, 0, model.OK, 2},
		{"a lost read is repeated", "GET", []string{okAnswer, "", okAnswer}, false, 0, model.OK, 2},
		{"also for its header", "HEAD", []string{okHeader, "", okHeader}, false, 0, model.OK, 2},
		{"but only once", "GET", []string{okAnswer, "", ""}, false, 0, model.Fail, 2},
		{"a lost write is not", "POST", []string{okAnswer, ""}, false, 0, model.Unknown, 1},
		{"nor is a garbled read", "GET", []string{okAnswer, "nonsense\r\n"}, false, 0, model.Fail, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := &scriptedNode{answers: c.answers, closesIdle: c.closesIdle}
				registry := newClient(t, node.dial)
				require.NoError(t, registry.Send(t.Context(), client.Only(0), c.method, "/", "").Err)
				time.Sleep(c.pause)
				synctest.Wait()
				answer := registry.Send(t.Context(), client.Only(0), c.method, "/", "")
				synctest.Wait()
				require.Equal(t, c.want, answer.Outcome, answer.Err)
				require.Equal(t, c.dialed, node.dialed)
				require.Equal(t, len(c.answers), node.asked)
			})
		})
	}
}

func TestRequestsAreThoseOfNetHTTP(t *testing.T) {
	for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
		for _, target := range []string{"/a?", "/a b/é?c=%20", "/a?b#c"} {
			for _, form := range []string{"", "d=e"} {
				request, err := http.NewRequest(method, "http://"+first+target, strings.NewReader(form))
				require.NoError(t, err)
				request.Header.Set("User-Agent", "Nacos-Java-Client:v1.4.8")
				if form != "" {
					request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
				}
				var want strings.Builder
				require.NoError(t, request.Write(&want))
				synctest.Test(t, func(t *testing.T) {
					node := &scriptedNode{answers: []string{okAnswer}}
					registry := newClient(t, node.dial)
					require.NoError(t, registry.Send(t.Context(), client.Only(0), method, target, form).Err)
					require.Equal(t, want.String(), node.received.String())
				})
			}
		}
	}
}

func TestALineBreakAddsNoHeader(t *testing.T) {
	const header = "\r\nA: b"
	node := &scriptedNode{}
	registry := newClient(t, node.dial)
	require.Equal(t, model.Fail, registry.Send(t.Context(), client.Only(0), "POST", "/?"+header, "").Outcome)
	require.Equal(t, model.Fail, registry.Send(t.Context(), client.Only(0), "POST"+header, "/", "").Outcome)
	require.Zero(t, node.dialed)
}

// Some of the requests time out, and their late answers must reach nobody.
func TestConcurrentRequestsGetTheirOwnAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := clienttest.New(t)
		network.Serve(first, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			delay, _ := time.ParseDuration(r.URL.RawQuery)
			time.Sleep(delay)
			io.WriteString(w, r.URL.RawQuery)
		}))
		registry := newClient(t, network.Dial)
		var sent atomic.Int64
		var callers sync.WaitGroup
		for range 6 {
			callers.Go(func() {
				for range 20 {
					number := time.Duration(sent.Add(1))
					delay := number%4*time.Second + number*time.Millisecond
					answer := registry.Send(t.Context(), client.Only(0), "POST", "/?"+delay.String(), "")
					if delay < timeout {
						assert.Equal(t, delay.String(), answer.Body, answer.Err)
					} else {
						assert.Equal(t, model.Unknown, answer.Outcome)
					}
				}
			})
		}
		callers.Wait()
		time.Sleep(timeout) // the handlers end
	})
}

func TestHangUpClosesABusyConnectionAfterItsAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := &scriptedNode{answers: []string{okAnswer, okAnswer}}
		var registry *client.Client
		registry = newClient(t, func(ctx context.Context, network, address string) (net.Conn, error) {
			registry.HangUp()
			return node.dial(ctx, network, address)
		})
		for range node.answers {
			require.NoError(t, registry.Send(t.Context(), client.Only(0), "POST", "/", "").Err)
			synctest.Wait()
		}
		require.Equal(t, 2, node.dialed)
	})
}

func TestAnEarlyAnswerEndsALargeRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := newClient(t, func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			go func() {
				http.ReadRequest(bufio.NewReader(far))
				io.WriteString(far, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
			}()
			return near, nil
		})
		began := time.Now()
		answer := registry.Send(t.Context(), client.Only(0), "POST", "/", strings.Repeat("a", 1<<20))
		require.Equal(t, http.StatusRequestEntityTooLarge, answer.Status)
		require.Less(t, time.Since(began), timeout/10)
	})
}
