package applications

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestHiddenHeadersAreRevealed(t *testing.T) {
	const token = "Bearer made-for-tests"
	state := t.TempDir()
	t.Setenv("XDG_STATE_HOME", state)
	given := model.Applications{Request: &model.Request{
		Headers: map[string]string{"Authorization": token, "Content-Type": "application/json"},
	}}
	hidden := HideHeaders(given)
	assert.Equal(t, token, given.Request.Headers["Authorization"])
	assert.Regexp(t, reference, hidden.Request.Headers["Authorization"])
	assert.Equal(t, "application/json", hidden.Request.Headers["Content-Type"])
	assert.Equal(t, hidden, HideHeaders(hidden))

	file := filepath.Join(state, "muster", "headers", digestOf(token))
	info, err := os.Stat(file)
	require.NoError(t, err)
	assert.Equal(t, os.FileMode(0o600), info.Mode())
	revealed, err := RevealHeaders(hidden)
	require.NoError(t, err)
	assert.Equal(t, given, revealed)

	require.NoError(t, os.WriteFile(file, []byte("damaged"), 0o600))
	t.Setenv(model.EnvRequestHeaders, token)
	_, err = RevealHeaders(hidden)
	require.ErrorContains(t, err, `give it as JSON, as in MUSTER_REQUEST_HEADERS='{"Authorization": "VALUE"}'`)

	t.Setenv(model.EnvRequestHeaders, `{"Authorization": "`+token+`"}`)
	revealed, err = RevealHeaders(hidden)
	require.NoError(t, err)
	assert.Equal(t, given, revealed)
}
