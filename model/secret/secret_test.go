package secret_test

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"html"
	"math/rand/v2"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/secret"
)

func unquoted(text string) string { return text[1 : len(text)-1] }

// eachByte returns an encoder that formats every byte.
func eachByte(format string) func(string) string {
	return func(text string) (encoded string) {
		for _, b := range []byte(text) {
			encoded += fmt.Sprintf(format, b)
		}
		return encoded
	}
}

func asJSON(text string) string {
	encoded, _ := json.Marshal(text)
	return unquoted(string(encoded))
}

var escapes = map[string]func(string) string{
	"none":  func(text string) string { return text },
	"query": url.QueryEscape,
	"path":  url.PathEscape,
	"query in lower case": func(text string) string {
		return regexp.MustCompile("%..").ReplaceAllStringFunc(url.QueryEscape(text), strings.ToLower)
	},
	"percent for all": eachByte("%%%02x"),
	"JSON":            asJSON,
	"JSON of PHP":     func(text string) string { return strings.ReplaceAll(asJSON(text), "/", `\/`) },
	"JSON for all": func(text string) (encoded string) {
		for _, unit := range utf16.Encode([]rune(text)) {
			encoded += fmt.Sprintf(`\u%04X`, unit)
		}
		return encoded
	},
	"Go":          func(text string) string { return unquoted(strconv.Quote(text)) },
	"Go in ASCII": func(text string) string { return unquoted(strconv.QuoteToASCII(text)) },
	"bytes":       eachByte(`\x%02x`),
	"HTML":        html.EscapeString,
	"HTML5":       strings.NewReplacer("&", "&amp;", "+", "&plus;", "/", "&#x2F;", "=", "&equals;").Replace,
	"XML": func(text string) string {
		var encoded strings.Builder
		_ = xml.EscapeText(&encoded, []byte(text))
		return encoded.String()
	},
}

func TestEscapedSecretsAreHidden(t *testing.T) {
	for _, value := range []string{"TOKEN1+2/3==", `a "b"&<c>'d\e`, "k+y", "pä😀界 word", "100%41&amp;sure"} {
		for _, hidesParts := range []bool{false, true} {
			set := secret.NewSet(secret.Secret{Value: value, Replacement: "…", HidesParts: hidesParts})
			for inner, first := range escapes {
				for outer, second := range escapes {
					assert.Equal(t, "50% (…) &c", set.Hide("50% ("+second(first(value))+") &c"), "%q as %s in %s",
						value, inner, outer)
				}
			}
		}
	}
}

func TestEncodedSecretsAreHidden(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(length int) []byte {
		data := make([]byte, length)
		for i := range data {
			data[i] = byte(random.Uint32())
		}
		return data
	}
	encodings := []*base64.Encoding{
		base64.StdEncoding, base64.URLEncoding, base64.RawStdEncoding, base64.RawURLEncoding,
	}
	for range 500 {
		before, value, after := draw(random.IntN(6)), draw(6+random.IntN(30)), draw(random.IntN(6))
		set := secret.NewSet(secret.Secret{Value: string(value), Replacement: "*", HidesParts: random.IntN(2) == 0})
		require.Equal(t, "(*)", set.Hide("("+hex.EncodeToString(value)+")"))
		for _, encoding := range encodings {
			encoded := encoding.EncodeToString([]byte(string(before) + string(value) + string(after)))
			require.Equal(t, "*", set.Hide(encoding.EncodeToString(value)))
			left, right, isHidden := strings.Cut(set.Hide(encoded), "*")
			require.True(t, isHidden, encoded)
			require.LessOrEqual(t, len(left), (len(before)*8+5)/6, encoded)
			require.LessOrEqual(t, len(strings.TrimRight(right, "=")), len(after)*8/6+2, encoded)
			require.Contains(t, set.Hide(url.QueryEscape(encoded)), "*")
		}
	}
}

func TestPartsAndOverlaps(t *testing.T) {
	set := secret.NewSet(
		secret.Secret{Value: "TOKEN/AAAA/1111/BBBB", Replacement: "$A", HidesParts: true},
		secret.Secret{Value: "BBBB-whole", Replacement: "$B"},
		secret.Secret{Replacement: "$EMPTY"},
	)
	for text, want := range map[string]string{
		"got TOKEN/AAA...":           "got $A...",
		"got TOKEN%2FAAAA%2":         "got $A%2",
		"...111/BBBB expired":        "...$A expired",
		"TOKEN is missing":           "TOKEN is missing",
		"BBBB-whol":                  "BBBB-whol",
		"TOKEN/AAAA/1111/BBBB-whole": "$A$B",
	} {
		assert.Equal(t, want, set.Hide(text))
	}
	assert.Equal(t, "$B.", set.HideFrom("a BBBB-whole.", 5))
	assert.Equal(t, "text", (*secret.Set)(nil).Hide("text"))
}

func TestShortValuesAreHiddenAsWords(t *testing.T) {
	set := secret.NewSet(secret.Collect(func(collect secret.Replacer) {
		collect.URL("/?pin=10&page=1&to=a%40b&debug=true")
		collect.Header("X-Signature", "s3c")
	})...)
	for text, want := range map[string]string{
		"refused /?pin=10&page=1 s3c":         "refused /?pin=…&page=… …",
		`{"page": 1, "to": "a@b"}, pin%3D10.`: `{"page": …, "to": "…"}, pin%3D….`,
		"10.0.0.1 at 10:01:10, try 1 of 100":  "10.0.0.1 at 10:01:10, try 1 of 100",
		"provider1 has page 12, as3cd: true":  "provider1 has page 12, as3cd: true",
	} {
		assert.Equal(t, want, set.Hide(text))
	}
}

func TestValuesAreFoundByTheirPlace(t *testing.T) {
	for command, want := range map[string]string{
		"a=1|B=x y|TZ=UTC|C=true|./shop|-f=a.yaml|app=shop": "a=…|B=…|TZ=UTC|C=true|./shop|-f=a.yaml|app=shop",
		"env|a=1|docker|run|-e|b=2|--env=C=3|D=4":           "env|a=…|docker|run|-e|b=…|--env=C=…|D=…",
		"shop|-db=pg://me:p@ss@db/x?a=1&b#c|me:pw@tcp(db)":  "shop|-db=pg://…@db/x?a=…&…#…|…@tcp(db)",
		"curl|-H|X-A: 1|-H|Accept: a/b|-d|{}|-u|me:pw|h/x":  "curl|-H|X-A: …|-H|Accept: a/b|-d|…|-u|…|h/x",
		`sh|-c|A='x y' B=$B curl -H "X: 1" -d 2 "h/?q=3"`:   `sh|-c|A='…' B=$B curl -H "X: …" -d … "h/?q=…"`,
		"wget|--header=X: 1|docker|-H|tcp://h:1":            "wget|--header=X: …|docker|-H|tcp://h:1",
		"ssh|root@n1|docker|stop|-d|n1":                     "ssh|root@n1|docker|stop|-d|n1",
	} {
		assert.Equal(t, want, strings.Join(secret.Masked.Command(strings.Split(command, "|")), "|"))
	}
}

func TestSpellingsOfOptions(t *testing.T) {
	for _, want := range []string{
		"curl|-sH|Authorization: …|-HX: …|-sd|…|-u…|--data=…|--new-option|…|-F|…|http://h/x",
		"curl|-fsS|-m|5|-X|POST|-o|/dev/null|--fail|h:80/x|-XPUT|-s|localhost:80",
		"wget|--post-data=…|--password|…|-qO-|http://h/x",
		"sh|-c|token=…; a=… b='…' dd if=/dev/zero && export c=…",
		"bash|-euc|A=…; rm x",
		"ssh|n1|A=…; rm x",
		`sh|-c|curl -sH "A: …" -sd "…" -u… --data=… h/x; wget --post-data='…' h/x`,
	} {
		for _, value := range []string{"password=x", "admin:1234", "hunter2"} {
			words := strings.Split(strings.ReplaceAll(want, "…", value), "|")
			if value == "admin:1234" { // after an unknown option, it is an address
				words = strings.Split(strings.Replace(strings.Join(words, "|"), "option|"+value, "option|a:b", 1), "|")
			}
			assert.Equal(t, want, strings.Join(secret.Masked.Command(words), "|"))
		}
	}
}

func TestShellCodeIsShown(t *testing.T) {
	for script, want := range map[string]string{
		`X="$(rm -rf x)"; true`:      `X="$(rm -rf x)"; true`,
		"x=`rm x` Y=$(rm y)":         "x=`rm x` Y=$(rm y)",
		"X=a|rm x; Y=b&&rm y":        "X=…|rm x; Y=…&&rm y",
		`curl -d "pw=x&t=$(date)" h`: `curl -d "…$(date)" h`,
	} {
		assert.Equal(t, want, secret.Masked.Command([]string{"sh", "-c", script})[2])
	}
}

func FuzzHide(f *testing.F) {
	f.Add(`\ud83d\u%4&#x`, "to%ken&lt;", `;\`)
	f.Add("&", "amp;amp;amp", "%")
	f.Fuzz(func(t *testing.T, before, value, after string) {
		if len(value) < 8 || strings.Contains(value, "\x00") {
			return
		}
		set := secret.NewSet(secret.Secret{Value: value, Replacement: "\x00", HidesParts: len(before)%2 == 0})
		require.NotContains(t, set.Hide(before+value+after), value)
	})
}

func TestNumbersAreHiddenAsGoPrintsThem(t *testing.T) {
	visit := func(collect secret.Replacer) { collect.Value("body", `{"pin": 918273645}`) }
	set := secret.NewSet(secret.Collect(visit)...)
	require.Equal(t, "… map[pin:…]", set.Hide("918273645 map[pin:9.18273645e+08]"))
}
