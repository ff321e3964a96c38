package entries

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEqualTextsAreDecodedOnce(t *testing.T) {
	var cache DecodeCache[int]
	text := []byte("12")
	first, err := cache.Unmarshal(text)
	require.NoError(t, err)
	again, _ := cache.Unmarshal([]byte("12"))
	require.Same(t, first, again)

	text[1] = '3' // a client may reuse its buffer
	changed, _ := cache.Unmarshal(text)
	require.Equal(t, []int{12, 13}, []int{*first, *changed})

	for range 2 {
		_, err = cache.Unmarshal([]byte("{"))
		require.Error(t, err)
	}
	for i := range 2 * maxValues {
		value, _ := cache.Unmarshal(fmt.Append(nil, i))
		require.Equal(t, i, *value)
	}
	require.LessOrEqual(t, len(cache.values), maxValues)
}
