package model

import (
	"encoding/base64"
	"regexp"
	"strings"

	"muster/model/secret"
)

// EnvRequestHeaders is the variable that gives a workload the headers of the request, as JSON. Its arguments would show
// them in the list of processes and in the trace. It also gives muster the values that a stored scenario lacks.
const EnvRequestHeaders = "MUSTER_REQUEST_HEADERS"

var (
	// ofCredentials matches the names of headers whose values are secret however short they are.
	ofCredentials = regexp.MustCompile(`(?i)auth|token|key|secret|passw|cookie|session`)
	// publicHeader matches the names of headers that hold no secret.
	publicHeader = regexp.MustCompile(`(?i)^(accept(-charset|-encoding|-language)?|content-(type|encoding|language)|` +
		`cache-control|connection|host|origin|user-agent)$`)
	// headerWord captures a word of a header's value, and the equals sign before it. "Bearer TOKEN" or "id=TOKEN" may
	// appear as TOKEN alone.
	headerWord = regexp.MustCompile(`(="?)?([^ \t,;="]+)`)
	// shortLastPair captures the last of several pairs if its value is shorter than shortestCredential.
	shortLastPair = regexp.MustCompile(`[ \t,;]([^ \t,;="]+="?)([^ \t,;="]{1,3})"?$`)
)

// The lengths from which a word of a header's value may be secret. Shorter ones are too common.
const (
	shortestCredential = 4  // a named value in a header with credentials
	shortestSecret     = 8  // any word
	shortestToken      = 16 // any word, also if it is cut off
)

// Redacted returns a text without the request's [Request.Secrets]. The request may be nil.
func (r *Request) Redacted(text string) string { return secret.NewSet(r.Secrets()...).Hide(text) }

// Secrets returns the parts of the headers' values that may be secret, in any order. The request may be nil.
func (r *Request) Secrets() (all []secret.Secret) {
	if r == nil {
		return nil
	}
	for name, value := range r.Headers {
		if publicHeader.MatchString(name) {
			continue
		}
		hasCredentials := ofCredentials.MatchString(name)
		for _, word := range secretWords(value, hasCredentials) {
			hidesParts := hasCredentials || len(word) >= shortestToken
			all = append(all, secret.Secret{Value: word, Replacement: "…", HidesParts: hidesParts})
		}
		// A value this short would be found in every address and date, so it is hidden only after its name.
		if short := shortLastPair.FindStringSubmatch(value); short != nil && hasCredentials {
			all = append(all, secret.Secret{Value: short[1] + short[2], Replacement: short[1] + "…"})
		}
	}
	return all
}

// secretWords returns the words of a header's value that may be secret.
func secretWords(value string, hasCredentials bool) (words []string) {
	matches := headerWord.FindAllStringSubmatch(value, -1)
	for i, match := range matches {
		word := match[2]
		isNamedValue := match[1] != "" && len(word) >= shortestCredential
		isOnlyValue := i == len(matches)-1 && len(matches) <= 2 // alone, or after a scheme or a name
		isCredential := hasCredentials && (isNamedValue || isOnlyValue)
		if isCredential || len(word) >= shortestSecret {
			words = append(words, word)
		}
	}
	if len(matches) == 2 && strings.EqualFold(matches[0][2], "Basic") {
		login, _ := base64.RawStdEncoding.DecodeString(matches[1][2]) // a server may read as far as this does
		user, password, _ := strings.Cut(string(login), ":")
		words = append(words, password)
		if len(user) >= shortestCredential {
			words = append(words, user)
		}
	}
	return words
}
