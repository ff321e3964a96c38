package applications

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestParse(t *testing.T) {
	place := Place{Servers: []string{"a:1", "b:1"}, Server: "b:1", Name: "provider1", IP: "10.0.0.4"}
	place.Service = "my {ip}"
	for text, want := range map[string]Command{
		"./shop":                           {Program: "./shop"},
		"A=1 B={ip} ./shop C=2":            {[]string{"A=1", "B=10.0.0.4"}, "./shop", []string{"C=2"}},
		"shop {servers}\r\n\t{server}":     {nil, "shop", []string{"a:1,b:1", "b:1"}},
		`shop '' "a \" b" 'c \' d\ e`:      {nil, "shop", []string{"", `a " b`, `c \`, "d e"}},
		"sh -c 'echo ${name} {name} | wc'": {nil, "sh", []string{"-c", "echo ${name} provider1 | wc"}},
		"shop '{level} {ip}'":              {nil, "shop", []string{"{level} 10.0.0.4"}},
		"shop {service} a&b {ID}":          {nil, "shop", []string{"my {ip}", "a&b", "{ID}"}},
	} {
		command, err := Parse(text)
		require.NoError(t, err, text)
		assert.Equal(t, want, command.At(place), text)
	}
	for text, want := range map[string]string{
		"":             "the program is missing",
		"A=1":          "the program is missing",
		"shop 'a":      "the quote ' is not closed",
		"shop | wc":    "no shell runs the command",
		"shop {serve}": "unknown placeholder {serve}",
		"shop {IP}":    "unknown placeholder {IP}",
	} {
		_, err := Parse(text)
		assert.ErrorContains(t, err, want, text)
	}
}

func FuzzQuotedWordsStayAsTheyAre(f *testing.F) {
	for _, text := range []string{`A=1 ./shop "a \" b" c\ d ''`, "a\\", "\xff '|' \"\\", "a\x00b"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		words, err := split(text)
		if err != nil {
			return
		}
		inQuotes := slices.Clone(words)
		for i, word := range words {
			inQuotes[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
		again, err := split(strings.Join(inQuotes, " "))
		require.NoError(t, err)
		require.Equal(t, words, again)
	})
}

func TestFilesAreThoseBelowTheFolder(t *testing.T) {
	top := t.TempDir()
	folder := filepath.Join(top, "shop")
	require.NoError(t, os.MkdirAll(filepath.Join(folder, "etc"), 0o777))
	for name, content := range map[string]string{
		"outside": "no", "shop/etc/a.yaml": "a", "shop/b.yaml": "b", "shop/large": strings.Repeat("x", maxFile+1),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(top, name), []byte(content), 0o666))
	}
	command := Command{[]string{"CONFIG=./b.yaml"}, "shop", []string{"-f=etc/a.yaml", "../outside", "etc", "absent"}}
	files, err := command.Files(folder)
	require.NoError(t, err)
	assert.Equal(t, map[string]string{"etc/a.yaml": "a", "b.yaml": "b"}, files)

	_, err = Command{Arguments: []string{"large"}}.Files(folder)
	assert.ErrorContains(t, err, "large has 1048577 bytes")
}
