package model

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// EnvRequestHeaders is the variable that gives a workload the headers of the request, as JSON. Its arguments would show
// them in the list of processes and in the trace.
const EnvRequestHeaders = "MUSTER_REQUEST_HEADERS"

// ofCredentials matches the names of headers whose values are secret however short they are.
var ofCredentials = regexp.MustCompile(`(?i)auth|token|key|secret|passw|cookie|session`)

// shortestSecret is the length from which any word of a header's value may be secret. Shorter ones are too common.
const shortestSecret = 8

// Redacted returns a text without the values of the request's headers. The request may be nil.
func (r *Request) Redacted(text string) string {
	if r == nil {
		return text
	}
	var secrets []string
	for name, value := range r.Headers {
		// "Bearer TOKEN" or "id=TOKEN" may appear as TOKEN alone.
		parts := strings.FieldsFunc(value, func(c rune) bool { return strings.ContainsRune(" \t,;=\"", c) })
		for i, part := range parts {
			isCredential := i == len(parts)-1 && ofCredentials.MatchString(name)
			if isCredential || len(part) >= shortestSecret {
				secrets = append(secrets, part)
			}
		}
	}
	// One secret may be a part of another.
	slices.SortFunc(secrets, func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) })
	for _, secret := range secrets {
		text = strings.ReplaceAll(text, secret, "…")
	}
	return text
}
