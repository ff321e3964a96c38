package systemfile

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/secret"
)

func TestSecretsOfAFile(t *testing.T) {
	with := func(value string) *File {
		f := &File{}
		f.Arguments = []string{"--db=pg://me:" + value + "@{{.Host}}/x"}
		f.Environment = map[string]string{"A": "x7-" + value + "{{.Name}}", "B": "http://{{.Address}}", "GOGC": "50"}
		f.Environment["C"] = `{"name":"{{.Name}}","keys":["k9-` + strings.ToUpper(value) + `"]}`
		return f
	}
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	secrets := secret.NewSet(with("made-up").Facts().Secrets...)
	require.Equal(t, "A=…n1, password …, http://n1, 50",
		secrets.Hide("A=x7-made-upn1, password made-up, http://n1, 50"))
	require.Equal(t, "wrong key …", secrets.Hide("wrong key k9-MADE-UP"))

	one, other := with("made-up").StartHash(), with("another").StartHash()
	require.NotEqual(t, one, other, "a run is not reused after a value has changed")
	shared, _, _ := strings.Cut(one, "+")
	require.Contains(t, other, shared)
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	require.NotEqual(t, one, with("made-up").StartHash(), "the hash confirms no guess")
}
