package secret

import (
	"encoding/base64"
	"encoding/hex"
	"html"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

// Programs disagree on which characters to escape, so escapes are undone in the text. Base64 and hexadecimal have few
// variants, so they are applied to the secret.

// shortestEncoding is the length below which a derived form of a secret would match ordinary text.
const shortestEncoding = 6

// formsOf returns the texts that reveal a value once their escapes are undone.
func formsOf(value string) (plain, encoded []string) {
	if value == "" {
		return nil, nil
	}
	for _, r := range readingsOf(value) { // the value may have escapes of its own
		plain = append(plain, withoutPlus(r.text))
	}
	digits := hex.EncodeToString([]byte(value))
	for _, form := range append(base64Forms(value), digits, strings.ToUpper(digits)) {
		if form = withoutPlus(form); len(form) >= shortestEncoding && !slices.Contains(encoded, form) {
			encoded = append(encoded, form)
		}
	}
	return plain, encoded
}

// base64Forms returns the characters that encode a value after any number of other bytes: in the middle of the data,
// and at its end with and without padding.
func base64Forms(value string) (forms []string) {
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding} {
		for before := range 3 {
			data := append(make([]byte, before), value...)
			padded := encoding.EncodeToString(data)
			first, end := (before*8+5)/6, len(data)*8/6 // a character holds 6 bits
			forms = append(forms, padded[first:end], strings.TrimRight(padded[first:], "="), padded[first:])
		}
	}
	return forms
}

// withoutPlus makes a plus sign equal to a space, which it stands for in a query.
func withoutPlus(text string) string { return strings.ReplaceAll(text, "+", " ") }

// reading is a text after some layers of its escapes were undone.
type reading struct {
	text string
	// origins holds the offset in the original of each byte, and of the end. It is nil for the original.
	origins []int
}

func (r reading) origin(offset int) int {
	if r.origins == nil {
		return offset
	}
	return r.origins[offset]
}

// maxLayers allows for a URL in JSON in a line of a log.
const maxLayers = 3

// readingsOf returns a text, and then what remains after each layer of escapes is undone.
func readingsOf(text string) []reading {
	all := []reading{{text: text}}
	for range maxLayers {
		last := all[len(all)-1]
		if !strings.ContainsAny(last.text, `%\&`) {
			break
		}
		next := last.unescaped()
		if next.text == last.text {
			break
		}
		all = append(all, next)
	}
	return all
}

func (r reading) unescaped() reading {
	var text strings.Builder
	origins := make([]int, 0, len(r.text)+1)
	for at := 0; at < len(r.text); {
		value, length := unescapeFirst(r.text[at:])
		text.WriteString(value)
		for range len(value) {
			origins = append(origins, r.origin(at))
		}
		at += length
	}
	return reading{text.String(), append(origins, r.origin(len(r.text)))}
}

// longestEntity is the length of an entity such as &DiacriticalGrave;, in bytes.
const longestEntity = 20

// unescapeFirst returns what the escape at the start of a text stands for, and its length. Any other byte stands for
// itself.
func unescapeFirst(text string) (value string, length int) {
	switch {
	case len(text) >= 3 && text[0] == '%':
		if decoded, err := hex.DecodeString(text[1:3]); err == nil {
			return string(decoded), 3
		}
	case len(text) >= 2 && text[0] == '\\':
		return unescapeBackslash(text)
	case text[0] == '&':
		entity := text[:strings.IndexByte(text[:min(len(text), longestEntity)], ';')+1]
		if decoded := html.UnescapeString(entity); decoded != entity && strings.Count(entity, "&") == 1 {
			return decoded, len(entity)
		}
	}
	return text[:1], 1
}

// unescapeBackslash is unescapeFirst for a text that has a backslash and at least one more byte.
func unescapeBackslash(text string) (value string, length int) {
	const pairLength = len(`\ud83d\ude00`)
	if len(text) >= pairLength && text[1] == 'u' && text[6:8] == `\u` {
		high, _ := strconv.ParseUint(text[2:6], 16, 16) // an error gives 0, which is no surrogate
		low, _ := strconv.ParseUint(text[8:12], 16, 16)
		if utf16.IsSurrogate(rune(high)) && utf16.IsSurrogate(rune(low)) {
			return string(utf16.DecodeRune(rune(high), rune(low))), pairLength
		}
	}
	switch c, isRune, rest, err := strconv.UnquoteChar(text, 0); {
	case err == nil && isRune:
		return string(c), len(text) - len(rest)
	case err == nil:
		return string([]byte{byte(c)}), len(text) - len(rest)
	}
	return text[1:2], 2 // such as \" and \/
}
