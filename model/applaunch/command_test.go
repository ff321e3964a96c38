package applaunch

import (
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
		"shop {host} {port}":               {nil, "shop", []string{"b", "1"}},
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
