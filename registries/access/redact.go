package access

import (
	"cmp"
	"encoding/base64"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// shortestSecret is the length below which a secret is not redacted: it would match all over ordinary text.
const shortestSecret = 4

// Redactor returns a function that replaces the secrets in a text, in each encoding in which clients send them, and
// the tokens of sessions. Servers and proxies may repeat a request in an error.
func (a Access) Redactor() func(string) string {
	var forms []string
	for _, secret := range []string{a.Password, a.Token} {
		if len(secret) >= shortestSecret {
			quoted := strconv.Quote(secret)
			forms = append(forms, secret, url.QueryEscape(secret), quoted[1:len(quoted)-1])
		}
	}
	if a.Username != "" {
		forms = append(forms, base64.StdEncoding.EncodeToString([]byte(a.Username+":"+a.Password)))
	}
	slices.SortFunc(forms, func(x, y string) int { return cmp.Compare(len(y), len(x)) }) // one may start another
	var pairs []string
	for _, form := range forms {
		pairs = append(pairs, form, redacted)
	}
	known := strings.NewReplacer(pairs...)
	sessions := regexp.MustCompile(`accessToken=[\w.%-]+|\beyJ[\w-]{8,}(\.[\w-]*){0,2}`)
	return func(text string) string { return sessions.ReplaceAllString(known.Replace(text), redacted) }
}

const redacted = "[redacted]"
