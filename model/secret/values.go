package secret

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file divides a value into the pieces that a program may repeat on their own.

// Mark is shown in place of a secret.
const Mark = "…"

// Masked replaces every value by Mark.
var Masked Replacer = func(_, _ string) string { return Mark }

var (
	// pieces capture the values of a form, of cookies and of YAML; the strings of JSON that is not valid as a whole;
	// the texts of XML; the password of a login; and what follows a scheme such as Bearer.
	pieces = []*regexp.Regexp{
		regexp.MustCompile(`(?P<name>[\w.-]+)(?:=|: +)["']?(?P<value>[^\s,;&"'=][^\s,;&"']*)`),
		regexp.MustCompile(`"(?P<name>[\w.-]+)"\s*:\s*"(?P<value>(?:[^"\\]|\\.)+)"`),
		regexp.MustCompile(`<(?P<name>[\w:.-]+)[^<>]*>(?P<value>[^<]+)`),
		regexp.MustCompile(`^[^\s:/]+:(?P<value>[^/].*)$|//[^:/@]*:(?P<value>.+)@|//(?P<value>[^:/@]+)@`),
		regexp.MustCompile(`^[^\s:/]+:(?P<value>[^/].*)@`),
		regexp.MustCompile(`^[A-Za-z]+ (?P<value>\S+)$`),
	}
	// prose matches a word of a sentence.
	prose = regexp.MustCompile(`^\pL\p{Ll}*\pP*$`)
	// token matches a value that is hidden also where it is cut off. A path is not one.
	token = regexp.MustCompile(`^[\w+][\w+/.~-]{15,}=*$`)
)

// Collect returns the secrets in the values that visit passes to its Replacer, which changes nothing.
func Collect(visit func(Replacer)) (secrets []Secret) {
	visit(func(name, value string) string {
		secrets = append(secrets, secretsIn(name, value)...)
		return value
	})
	return secrets
}

// filler stands for a placeholder while a value is divided. As a number, it is valid in JSON with and without quotes.
var filler = regexp.MustCompile("70707070707070707")

// CollectAround is like Collect for values with placeholders, which are not secret.
func CollectAround(placeholder *regexp.Regexp, visit func(Replacer)) (secrets []Secret) {
	visit(func(name, value string) string {
		for _, piece := range secretsIn(name, placeholder.ReplaceAllString(value, filler.String())) {
			if filler.MatchString(piece.Value) {
				around := Collect(func(collect Replacer) { collect.Around(filler)(piece.Name, piece.Value) })
				secrets = append(secrets, around...)
			} else {
				secrets = append(secrets, piece)
			}
		}
		return value
	})
	return secrets
}

// secretsIn returns a value and its pieces.
func secretsIn(name, value string) (secrets []Secret) {
	add := Replacer(func(name, piece string) string {
		piece = strings.TrimSpace(piece)
		isToken := token.MatchString(piece)
		secrets = append(secrets, Secret{Name: name, Value: piece, Replacement: Mark, HidesParts: isToken})
		return piece
	}).Value
	add(name, value)
	if isComposite := strings.ContainsAny(value, "{["); isComposite && json.Valid([]byte(value)) {
		decoder := json.NewDecoder(strings.NewReader(value))
		decoder.UseNumber()
		var decoded any
		_ = decoder.Decode(&decoded) // it is valid
		return append(secrets, Collect(func(collect Replacer) { collect.leaves(name, decoded) })...)
	}
	for _, pattern := range pieces {
		replaceMatches(pattern, value, name, add)
	}
	for word := range strings.FieldsSeq(value) {
		if len(word) >= partLength && word != value && !prose.MatchString(word) {
			add(name, word)
		}
	}
	if scheme, encoded, _ := strings.Cut(value, " "); strings.EqualFold(scheme, "Basic") {
		login, _ := base64.RawStdEncoding.DecodeString(strings.TrimRight(encoded, "=")) // as far as it is valid
		user, password, _ := strings.Cut(string(login), ":")
		add("user", user)
		add("password", password)
	}
	return secrets
}

// leaves passes on each string and number of decoded JSON.
func (replace Replacer) leaves(name string, decoded any) {
	switch decoded := decoded.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(decoded)) {
			replace.leaves(key, decoded[key])
		}
	case []any:
		for _, element := range decoded {
			replace.leaves(name, element)
		}
	case string:
		replace.Value(name, decoded)
	case json.Number:
		replace.Value(name, decoded.String())
		if float, err := decoded.Float64(); err == nil && fmt.Sprint(float) != decoded.String() {
			replace.Value(name, fmt.Sprint(float)) // as a Go program prints what it has decoded
		}
	}
}

// Variables replaces the values in NAME=VALUE entries.
func (replace Replacer) Variables(entries []string) (replaced []string) {
	for _, entry := range entries {
		if name, value, isValid := strings.Cut(entry, "="); isValid {
			entry = name + "=" + replace.Variable(name, value)
		}
		replaced = append(replaced, entry)
	}
	return replaced
}

// OfEnvironment returns the secrets in an environment of NAME=VALUE entries. Each is shown as $NAME.
func OfEnvironment(environment []string) (secrets []Secret) {
	for _, entry := range environment {
		name, value, _ := strings.Cut(entry, "=")
		for _, secret := range Collect(func(collect Replacer) { collect.Variable(name, value) }) {
			// Most variables are no secrets, and share their parts with other texts.
			secrets = append(secrets, Secret{Name: secret.Name, Value: secret.Value, Replacement: "$" + name})
		}
	}
	return secrets
}

// Except returns the secrets that do not occur in a public text. Hiding the others would only garble it.
func Except(secrets []Secret, public string) []Secret {
	return slices.DeleteFunc(slices.Clone(secrets), func(s Secret) bool {
		return strings.Contains(public, s.Value) && NewSet(Secret{Value: s.Value}).Hide(public) != public
	})
}
