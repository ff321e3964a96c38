package words

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWrapped(t *testing.T) {
	for text, want := range map[string][]string{
		"":                    {""},
		"one two\nthree":      {"one two", "three"},
		"lasted 12 s":         {"lasted", "12 s"},
		"订单 服务 注册":            {"订单", "服务", "注册"},
		"订单服务注册":              {"订单服务", "注册"},
		"cafe\u0301 one":      {"cafe\u0301 one"},
		"a abcdefghij b":      {"a", "abcdefgh", "ij b"},
		"a load.max-lease ok": {"a", "load.", "max-", "lease ok"},
		"a\x1b b":             {`a\x1b b`},
	} {
		require.Equal(t, want, Wrapped(text, 8), text)
	}
	require.Equal(t, []string{"订", "单"}, Wrapped("订单", 1), "a character is never split")
	require.Equal(t, []string{"服务 one", "     two"}, Hanging("服务 ", "one two", 9))
}
