package runbook

import (
	"regexp"
	"strings"

	"muster/model/secret"
)

// Secrets hide the values that must not be printed or stored. They show the name of the variable, such as $TOKEN.
type Secrets = *secret.Set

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
func SecretsOf(environment []string) Secrets {
	var secrets []secret.Secret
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
			if part = strings.TrimSpace(part); len(part) >= minimum {
				secrets = append(secrets, secret.Secret{Value: part, Replacement: "$" + variable})
			}
		}
	}
	return secret.NewSet(secrets...)
}
