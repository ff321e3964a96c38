// Package secret finds the values that may be secret in URLs, headers and commands. It hides them in text, also where a
// program has encoded them.
//
// It finds a secret as it is, in hexadecimal, and in base64 of both alphabets at any alignment. Each of these may also
// be escaped, up to three times over: by percent-encoding, with backslashes as in JSON or Go, or with the entities of
// HTML and XML. It cannot find one that was compressed, hashed or encrypted.
//
// Short values are common in ordinary text. So one of fewer than eight bytes is hidden only where it is a whole word,
// and a single character only after its name.
package secret

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Secret is a value that must not be shown.
type Secret struct {
	// Value is ignored if it is empty. Replacement is shown in its place.
	Value, Replacement string
	// Name is that of its parameter, header or variable, if it has one.
	Name string
	// HidesParts also hides any eight consecutive bytes of the value or of an encoding, as in an excerpt that was cut
	// off.
	HidesParts bool
}

// partLength is the length of the shortest part that is hidden. Shorter ones are too common in ordinary text.
const partLength = 8

// Set hides some secrets. A nil Set hides none. It is safe for concurrent use.
type Set struct {
	// wholes are the forms that must match entirely. parts maps each part of the others to its replacement.
	wholes  []whole
	parts   map[string]string
	longest int
	// spared, unless it is nil, matches the texts that are never hidden.
	spared *regexp.Regexp
}

// whole is a form of a secret.
type whole struct {
	text, name, replacement string
	isShort                 bool
}

// isAt reports whether the form's text at an offset stands for the secret, and is not there by chance.
func (w whole) isAt(text string, from int) bool {
	if !w.isShort {
		return true
	}
	before, after := text[max(0, from-2):from], text[from+len(w.text):]
	around := before + "\x00" + after[:min(len(after), 2)]
	if len(w.text) == 1 {
		lead := strings.TrimRight(text[:from], `"'=:[ `)
		isNamed := w.name != "" && strings.EqualFold(lead[max(0, len(lead)-len(w.name)):], w.name)
		return isNamed && !withinWord.MatchString(around)
	}
	isNumber := strings.Trim(w.text, "0123456789") == ""
	isPartOfNumber := isNumber && withinNumber.MatchString(around)
	return !isPartOfNumber && !withinWord.MatchString(around)
}

// These match what is around a zero byte that is part of a longer word, or of an address, a date or a time.
var (
	withinWord   = regexp.MustCompile(`[[:alnum:]]\x00|\x00[[:alnum:]]`)
	withinNumber = regexp.MustCompile(`\d[.:/-]\x00|\x00[.:/-]\d`)
)

// NewSet returns the set of some secrets, or nil if there are none. If two have the same value, the first one's
// replacement is shown.
func NewSet(secrets ...Secret) *Set {
	if len(secrets) == 0 {
		return nil
	}
	s := &Set{parts: map[string]string{}}
	for _, secret := range secrets {
		plain, encoded := formsOf(secret.Value)
		for i, form := range slices.Concat(plain, encoded) {
			s.longest = max(s.longest, len(form))
			if !secret.HidesParts || len(form) < partLength {
				isShort := i < len(plain) && len(form) < partLength
				s.wholes = append(s.wholes, whole{form, secret.Name, secret.Replacement, isShort})
				continue
			}
			for end := partLength; end <= len(form); end++ {
				if _, isKnown := s.parts[form[end-partLength:end]]; !isKnown {
					s.parts[form[end-partLength:end]] = secret.Replacement
				}
			}
		}
	}
	return s
}

// Sparing returns a set that leaves the matches of a pattern as they are, even if a secret equals a part of one.
func (s *Set) Sparing(pattern *regexp.Regexp) *Set {
	if s == nil {
		return nil
	}
	s = new(*s)
	s.spared = pattern
	return s
}

// HideFields is like Hide, but a JSON object remains one. It keeps the fields whose names match a pattern.
func (s *Set) HideFields(text string, kept *regexp.Regexp) string {
	var fields map[string]json.RawMessage
	if hidden := s.Hide(text); hidden == text || json.Unmarshal([]byte(text), &fields) != nil {
		return hidden
	}
	shown := map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if kept.MatchString(name) {
			shown[name] = fields[name]
			continue
		}
		lead := `"` + name + `":` // a single character is hidden only after its name
		value := s.HideFrom(lead+string(fields[name]), len(lead))
		name = strings.TrimSuffix(strings.TrimPrefix(s.Hide(lead), `"`), `":`)
		shown[name] = value
		if json.Valid([]byte(value)) {
			shown[name] = json.RawMessage(value)
		}
	}
	encoded, _ := json.Marshal(shown) // each value is valid
	return string(encoded)
}

// Hide returns a text with each secret replaced.
func (s *Set) Hide(text string) string { return s.HideFrom(text, 0) }

// HideFrom is like Hide, but drops what precedes an offset. It also hides a secret that the offset divides, if the text
// begins [Set.Lookbehind] bytes earlier.
func (s *Set) HideFrom(text string, offset int) string {
	found := s.matchesIn(text)
	if len(found) == 0 {
		return text[offset:]
	}
	if s.spared != nil {
		for _, spared := range s.spared.FindAllStringIndex(text, -1) {
			found = outside(found, spared[0], spared[1])
		}
	}
	slices.SortStableFunc(found, func(a, b match) int { return cmp.Or(a.from-b.from, b.to-a.to) })
	var hidden strings.Builder
	last := match{to: offset}
	for _, m := range found {
		if m.to <= last.to {
			continue
		}
		if continuesLast := m.from < last.to && m.replacement == last.replacement; !continuesLast {
			hidden.WriteString(text[last.to:max(last.to, m.from)])
			hidden.WriteString(m.replacement)
		}
		last = m
	}
	return hidden.String() + text[last.to:]
}

// Lookbehind returns the length of the longest secret in bytes, if all of it is escaped once.
func (s *Set) Lookbehind() int {
	if s == nil {
		return 0
	}
	return s.longest * len(`\u0000`)
}

// match is a range of bytes that reveals a secret.
type match struct {
	from, to    int
	replacement string
}

// outside returns the parts of some matches that are not in a range.
func outside(matches []match, from, to int) (parts []match) {
	for _, m := range matches {
		if m.from < from {
			parts = append(parts, match{m.from, min(m.to, from), m.replacement})
		}
		if m.to > to {
			parts = append(parts, match{max(m.from, to), m.to, m.replacement})
		}
	}
	return parts
}

func (s *Set) matchesIn(text string) (found []match) {
	if s == nil || s.longest == 0 {
		return nil
	}
	for _, r := range readingsOf(text) {
		searched := withoutPlus(r.text)
		for _, whole := range s.wholes {
			for from := 0; ; from++ {
				skipped := strings.Index(searched[from:], whole.text)
				if skipped < 0 {
					break
				}
				from += skipped
				if whole.isAt(searched, from) {
					found = append(found, match{r.origin(from), r.origin(from + len(whole.text)), whole.replacement})
				}
			}
		}
		for end := partLength; len(s.parts) > 0 && end <= len(searched); end++ {
			if replacement, isPart := s.parts[searched[end-partLength:end]]; isPart {
				found = append(found, match{r.origin(end - partLength), r.origin(end), replacement})
			}
		}
	}
	return found
}
