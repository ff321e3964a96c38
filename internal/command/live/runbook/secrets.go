package runbook

import (
	"regexp"
	"slices"
	"strings"
)

// Secrets are the values that must not be printed or stored, longest first.
type Secrets []secret

type secret struct{ variable, value string }

var (
	// secretName matches the variables whose values are hidden whatever their length. Other variables may hold a secret
	// too, so their values are hidden unless they are short or the variable is public.
	secretName = regexp.MustCompile(`(?i)PASS|SECRET|TOKEN|KEY|CRED|AUTH|_USER$|_PWD$`)
	publicName = regexp.MustCompile(`^(PATH|HOME|PWD|OLDPWD|SHELL|TMPDIR|USER|LOGNAME|HOSTNAME|TERM|LANG|LC_.*|XDG_.*|_)$`)
	// embedded captures the password in user:password, or in a URL.
	embedded = regexp.MustCompile(`^[^:/]+:([^/].*)$|://[^:/@]*:([^@]+)@`)
)

// The lengths below which a value is too common in ordinary output to be hidden.
const (
	shortSecret = 3
	shortValue  = 8
)

// SecretsOf returns the secrets in an environment of NAME=VALUE entries.
func SecretsOf(environment []string) (secrets Secrets) {
	for _, entry := range environment {
		variable, value, _ := strings.Cut(entry, "=")
		minimum := shortValue
		if secretName.MatchString(variable) {
			minimum = shortSecret
		} else if publicName.MatchString(variable) {
			continue
		}
		parts := append(strings.Split(value, "\n"), value)
		if found := embedded.FindStringSubmatch(value); found != nil {
			parts = append(parts, found[1], found[2])
		}
		for _, part := range parts {
			if s := (secret{variable, strings.TrimSpace(part)}); len(s.value) >= minimum &&
				!slices.Contains(secrets, s) {
				secrets = append(secrets, s)
			}
		}
	}
	slices.SortStableFunc(secrets, func(a, b secret) int { return len(b.value) - len(a.value) })
	return secrets
}

// Hide replaces each secret in a text with the name of its variable, such as $TOKEN.
func (s Secrets) Hide(text string) string { return s.hideFrom(text, 0) }

// hideFrom is like Hide, but drops what precedes an offset.
func (s Secrets) hideFrom(text string, offset int) string {
	var hidden strings.Builder
	covered := 0 // the end of the secrets found so far, which may overlap
	for at := range len(text) {
		i := slices.IndexFunc(s, func(one secret) bool { return strings.HasPrefix(text[at:], one.value) })
		if i >= 0 && at+len(s[i].value) > covered {
			if covered = at + len(s[i].value); covered > offset {
				hidden.WriteString("$" + s[i].variable)
			}
		}
		if at >= covered && at >= offset {
			hidden.WriteByte(text[at])
		}
	}
	return hidden.String()
}

// longest returns the length of the longest secret.
func (s Secrets) longest() int {
	if len(s) == 0 {
		return 0
	}
	return len(s[0].value)
}
