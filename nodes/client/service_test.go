package client

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func FuzzServicePage(f *testing.F) {
	f.Add([]byte(`{"totalCount":2,"pageItems":[{"name":"a","groupName":"G"},{"name":"b","groupName":"GG"}]}`))
	f.Add([]byte(`{"pageItems":[null]}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		var page servicePage
		if err := page.parseV3(body, "G"); err != nil {
			require.Zero(t, page)
		}
		require.LessOrEqual(t, len(page.names), page.size)
	})
}
