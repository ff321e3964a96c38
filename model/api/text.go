package api

import (
	"math/rand/v2"
	"strings"
)

// awkward holds the pieces of text that a server may fail to escape, or take for something else, by class.
var awkward = [][]string{
	{"\n", "\r\n", "\t", "\x00", "\x1f", "\x7f"},
	{`"`, `\`, `\n`, `\u0041`, "{", "}", "[", "<", "'"},
	{"+", "&", "%", "%2B", "%s", "?", ";", "/", " "},
	{",", "=", ":", "#", "##", "@@", "|", "$"},
	{"é", "e\u0301", "北", "\u00a0", "\u2028", "\U0001F600"},
	{"null", "true", "007", "1.0", "1e3", "9007199254740993"},
}

// Text draws a short text, not empty, that is valid as a key or a value of metadata. It has awkward pieces of one class
// only, because one of another class might take an encoder off its fast path.
func Text(random *rand.Rand) string {
	var text strings.Builder
	class := awkward[random.IntN(len(awkward))]
	letter := func() string { return []string{"", "", "a", "A"}[random.IntN(4)] }
	text.WriteString(letter())
	for range 1 + random.IntN(2) {
		text.WriteString(class[random.IntN(len(class))] + letter())
	}
	return text.String()
}
