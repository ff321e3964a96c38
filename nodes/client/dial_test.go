package client_test

import (
	"context"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
)

func TestADialThatIgnoresItsContextDelaysNoAnswer(t *testing.T) {
	for _, c := range []struct {
		name           string
		patience, want time.Duration
	}{
		{"the timeout passes", time.Hour, timeout},
		{"the caller gives up", timeout / 2, timeout / 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				near, far := net.Pipe()
				registry := newClient(t, func(context.Context, string, string) (net.Conn, error) {
					time.Sleep(time.Minute)
					return near, nil
				})
				ctx, cancel := context.WithTimeout(t.Context(), c.patience)
				defer cancel()
				began := time.Now()
				answer := registry.Send(ctx, client.Only(0), "POST", "/", "")
				require.Equal(t, c.want, time.Since(began))
				require.Equal(t, model.Fail, answer.Outcome)

				sent, err := io.ReadAll(far) // until the client closes the late connection
				require.NoError(t, err)
				require.Empty(t, sent)
				require.Equal(t, time.Minute+idleTimeout, time.Since(began))
			})
		})
	}
}

func TestTheNamesOfANode(t *testing.T) {
	for _, c := range []struct{ url, dialed, header string }{
		{"http://nacos.example", "nacos.example:80", "nacos.example"},
		{"http://nacos_1:8848", "nacos_1:8848", "nacos_1:8848"},
		{"http://bücher.example", "xn--bcher-kva.example:80", "xn--bcher-kva.example"},
		{"http://BÜCHER.example:8848", "xn--bcher-kva.example:8848", "xn--bcher-kva.example:8848"},
		{"http://[fd00::1]:8848", "[fd00::1]:8848", "[fd00::1]:8848"},
		{"http://[fe80::1%25eth0]", "[fe80::1%eth0]:80", "[fe80::1]"},
	} {
		t.Run(c.url, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := &scriptedNode{answers: []string{okAnswer}}
				var dialed string
				dial := func(ctx context.Context, network, address string) (net.Conn, error) {
					dialed = address
					return node.dial(ctx, network, address)
				}
				registry, err := client.New(client.Config{Nodes: []string{c.url}, Timeout: timeout, Dial: dial})
				require.NoError(t, err)
				defer registry.HangUp()
				require.NoError(t, registry.Send(t.Context(), client.Only(0), "GET", "/", "").Err)
				require.Equal(t, c.dialed, dialed)
				require.Contains(t, node.received.String(), "\r\nHost: "+c.header+"\r\n")
			})
		})
	}
}

func TestConnectTimeoutEndsADialBeforeTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := client.New(client.Config{
			Nodes: []string{"http://192.0.2.1:8848"}, Timeout: 50 * time.Second, ConnectTimeout: 3 * time.Second,
			Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
				<-ctx.Done()
				return nil, ctx.Err()
			},
		})
		require.NoError(t, err)
		began := time.Now()
		_, answer := c.List(t.Context(), client.Only(0), model.Service{Name: "orders"}, model.ReadLocal)
		require.ErrorContains(t, answer.Err, "no connection within 3s")
		require.Equal(t, 3*time.Second, time.Since(began))
	})
}
