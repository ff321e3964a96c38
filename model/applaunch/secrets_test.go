package applaunch

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/secret"
	"muster/model/vault"
)

func TestHiddenValuesAreRevealed(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	given := model.Applications{
		Provider: `A="it's {odd} made-up" B=http://{server} C=made-up@{host}:80 ./shop -ip {ip} "a b"`,
		Consumer: "./shop  pg://me:made-up@db",
		List:     ":80/list?a=made-up",
		Request: &model.Request{
			URL: ":80/order?a=made-up", Body: "made-up", Contains: "is made-up",
			Headers: map[string]string{"X": "made-up", "Content-Type": "text/plain"},
		},
	}
	hidden := Hide(given)
	assert.Equal(t, "made-up", given.Request.Headers["X"])
	assert.Equal(t, `{ A=* B=http://{server} C=*{host}:80 ./shop -ip {ip} 'a b' ./shop pg://*@db :80/list?a=* `+
		`&{:80/order?a=*  map[Content-Type:text/plain X:*] * 0 0s [] *}}`,
		vault.Reference.ReplaceAllString(fmt.Sprintf("{ %s %s %s %v}", hidden.Provider, hidden.Consumer, hidden.List,
			hidden.Request), "*"))
	assert.Equal(t, hidden, Hide(hidden))

	revealed, err := Reveal(hidden)
	require.NoError(t, err)
	assert.Equal(t, given.Request, revealed.Request)
	assert.Equal(t, given.List, revealed.List)
	for was, is := range map[string]string{given.Provider: revealed.Provider, given.Consumer: revealed.Consumer} {
		want, _ := Parse(was)
		got, err := Parse(is)
		require.NoError(t, err)
		assert.Equal(t, want, got)
	}
}

func TestFieldsAreFoundBesidePlaceholders(t *testing.T) {
	for _, config := range []string{
		`{"etcd":"{servers}","password":"hunter2pass"}`,
		`{"etcd":{servers},"passwords":["hunter2pass"]}`,
		`{"db":"pg://me:hunter2pass@{ip}:80"}`,
		`{ {servers} "password":"hunter2pass"}`,
	} {
		secrets := secret.NewSet(Secrets(model.Applications{Provider: "CONFIG='" + config + "' ./shop"})...)
		assert.Equal(t, "login failed for …", secrets.Hide("login failed for hunter2pass"), config)
	}
}

func TestAnotherComputerNeedsTheValues(t *testing.T) {
	state := t.TempDir()
	t.Setenv("XDG_STATE_HOME", state)
	given := model.Applications{Provider: "PIN=4711 ./shop"}
	hidden := Hide(given)
	files, _ := filepath.Glob(filepath.Join(state, "muster", "secrets", "*"))
	require.Len(t, files, 2, "the key and the value")
	for _, file := range files {
		info, err := os.Stat(file)
		require.NoError(t, err)
		assert.Equal(t, os.FileMode(0o600), info.Mode())
	}

	t.Setenv("XDG_STATE_HOME", t.TempDir())
	assert.NotEqual(t, hidden, Hide(given), "a reference confirms no guess")
	variable := vault.Variable(vault.Reference.FindString(hidden.Provider))
	_, err := Reveal(hidden)
	require.ErrorContains(t, err, variable+"=…   # for PIN")
	t.Setenv(variable, "4711")
	revealed, err := Reveal(hidden)
	require.NoError(t, err)
	assert.Equal(t, given, revealed)
}

func TestHidingNeedsNoFolder(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", os.DevNull)
	given := model.Applications{Provider: "PIN=4711 ./shop"}
	revealed, err := Reveal(Hide(given))
	require.NoError(t, err)
	assert.Equal(t, given, revealed)
}

func TestHeadersOfEarlierReleasesAreRevealed(t *testing.T) {
	state := t.TempDir()
	t.Setenv("XDG_STATE_HOME", state)
	folder := filepath.Join(state, "muster", "headers")
	require.NoError(t, os.MkdirAll(folder, 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "0123456789abcdef"), []byte("made-up"), 0o600))
	stored := &model.Request{Headers: map[string]string{"X": "hidden:0123456789abcdef"}}
	revealed, err := Reveal(Hide(model.Applications{Request: stored}))
	require.NoError(t, err)
	assert.Equal(t, "made-up", revealed.Request.Headers["X"])
}
