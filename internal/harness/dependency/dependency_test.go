package dependency

import (
	"bufio"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHostIn(t *testing.T) {
	for _, test := range []struct {
		name, text string
		want       bool
	}{
		{"shop1", `shop/7 = {"Addr":"10.0.0.3:80"}`, true},
		{"shop1", "services.shop.10.0.0.3.80 = ", true},
		{"shop1", "[10.0.0.30:80 110.0.0.3:80]", false},
		{"shop1", "grpc://shop1:9000", true},
		{"shop1", `["shop1"]`, true},
		{"shop1", "[shop10:80 workshop1:80 shop1-old:80]", false},
		{"shop", "shop/7 = 10.0.0.4:80", false},
		{"shop", "shop: []", false},
		{"shop", "shop/7 = shop:80", true},
	} {
		require.Equal(t, test.want, Host{test.name, "10.0.0.3"}.In(test.text, "shop"), "%s in %s", test.name, test.text)
	}
}

func TestKeysOfAService(t *testing.T) {
	for key, want := range map[string]bool{
		"shop/10.0.0.3:80": true, "/micro/registry/shop/id": true, "kitex/registry-etcd/shop/10.0.0.3:80": true,
		"shop": true, "shop.rpc/7": false, "workshop/7": false, "/microservices/shops/7": false,
	} {
		require.Equal(t, want, hasPart(key, "shop", "/"), key)
	}
	require.True(t, hasPart("/prod/shop/7", "/prod/shop/", "/"))
	require.False(t, hasPart("/test/shop/7", "/prod/shop/", "/"))
}

// Whatever a server sends, a request ends without a panic, and succeeds only after a message.
func FuzzJetStreamResponse(f *testing.F) {
	f.Add("INFO {}\r\nPING\r\nMSG _INBOX.simtest 1 2\r\n{}\r\n")
	f.Add("MSG _INBOX.simtest 1 -1\r\n")
	f.Add("MSG \r\n")
	f.Add("-ERR 'Slow Consumer'\r\n")
	f.Fuzz(func(t *testing.T, sent string) {
		api := jetStream{io.Discard, bufio.NewReader(strings.NewReader(sent))}
		if _, err := api.entries("KV_services", "shop"); err == nil {
			require.Contains(t, sent, "MSG ")
		}
	})
}
