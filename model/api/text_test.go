package api

import (
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// A history is JSON, so a text that JSON changes would look like a wrong answer.
func TestTextSurvivesJSON(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 1000 {
		text, decoded := Text(random), ""
		encoded, err := json.Marshal(text)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(encoded, &decoded))
		require.Equal(t, text, decoded)
		require.NotEmpty(t, text)
	}
}
