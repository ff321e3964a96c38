package access

import (
	"encoding/base64"
	"regexp"

	"muster/model/secret"
)

// Redactor returns a function that replaces the secrets in a text, in each encoding that package secret knows, and the
// tokens of sessions. Servers and proxies may repeat a request in an error.
func (a Access) Redactor() func(string) string {
	secrets := []secret.Secret{
		{Name: "password", Value: a.Password, Replacement: redacted},
		{Name: "token", Value: a.Token, Replacement: redacted},
	}
	if a.Username != "" {
		login := base64.StdEncoding.EncodeToString([]byte(a.Username + ":" + a.Password))
		secrets = append(secrets, secret.Secret{Value: login, Replacement: redacted})
	}
	known := secret.NewSet(secrets...)
	sessions := regexp.MustCompile(`accessToken=[\w.%-]+|\beyJ[\w-]{8,}(\.[\w-]*){0,2}`)
	return func(text string) string { return sessions.ReplaceAllString(known.Hide(text), redacted) }
}

const redacted = "[redacted]"
