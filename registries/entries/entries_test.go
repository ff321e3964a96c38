package entries

import (
	"bufio"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeysOfAService(t *testing.T) {
	for key, want := range map[string]bool{
		"shop/10.0.0.3:80": true, "/micro/registry/shop/id": true, "kitex/registry-etcd/shop/10.0.0.3:80": true,
		"shop": true, "shop.rpc/7": false, "workshop/7": false, "/microservices/shops/7": false,
	} {
		require.Equal(t, want, HasPart(key, "shop", "/"), key)
	}
	require.True(t, HasPart("/prod/shop/7", "/prod/shop/", "/"))
	require.False(t, HasPart("/test/shop/7", "/prod/shop/", "/"))
}

// Whatever a server sends, a request ends without a panic, and succeeds only after a message.
func FuzzJetStreamResponse(f *testing.F) {
	f.Add("INFO {}\r\nPING\r\nMSG _INBOX.own 1 2\r\n{}\r\n")
	f.Add("MSG _INBOX.own 1 -1\r\n")
	f.Add("MSG \r\n")
	f.Add("-ERR 'Slow Consumer'\r\n")
	f.Fuzz(func(t *testing.T, sent string) {
		api := jetStream{io.Discard, bufio.NewReader(strings.NewReader(sent)), "_INBOX.own"}
		if _, err := api.entries("KV_services", "shop"); err == nil {
			require.Contains(t, sent, "MSG ")
		}
	})
}
