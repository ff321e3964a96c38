package applications

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestMentions(t *testing.T) {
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
		m := run.Machine{Name: test.name, Address: "10.0.0.3"}
		require.Equal(t, test.want, Mentions(test.text, "shop", m), "%s in %s", test.name, test.text)
	}
}
