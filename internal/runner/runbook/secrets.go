package runbook

import (
	"regexp"
	"slices"
	"strings"

	"muster/model/secret"
)

var (
	// secretName matches the name of a variable or a field that announces a secret, and loginName one whose value may
	// be NAME:PASSWORD.
	secretName = regexp.MustCompile(
		`(?i)pass|secret|token|cred|cookie|authoriz|(key|keys|auth|pwd|pw|pin|sig)($|[^a-z])`)
	loginName = regexp.MustCompile(`(?i)user|login|account`)
	// generated matches what passwords and tokens have, and names of nodes or clusters rarely do: a long run of
	// characters, letters between digits, a capitalized word with a number, or unusual punctuation.
	generated = regexp.MustCompile(`[[:alnum:]]{14}|\d[[:alpha:]]+\d|[A-Z][a-z]+\d|[!#$%^&*+]`)
)

// secretsOf returns the secrets of the environment that apply to a command as it is shown. Any variable may hold a
// secret, but muster puts none into a command. So a value that the command contains was written there by the user, such
// as etcd in "kill etcd-1" under make's SYSTEM=etcd. It is public, unless its name or its form marks it as a secret.
func secretsOf(environment []secret.Secret, shown string) []secret.Secret {
	unseen := secret.Except(environment, shown)
	return slices.DeleteFunc(slices.Clone(environment), func(s secret.Secret) bool {
		return !slices.Contains(unseen, s) && !isMarked(s, environment)
	})
}

// isMarked reports whether a variable's value, or a piece of it, has the name or the form of a secret.
func isMarked(s secret.Secret, environment []secret.Secret) bool {
	isItsPassword := func(whole secret.Secret) bool {
		endsLogin := loginName.MatchString(whole.Name) && strings.HasSuffix(whole.Value, ":"+s.Value)
		return whole.Replacement == s.Replacement && (endsLogin || strings.Contains(whole.Value, ":"+s.Value+"@"))
	}
	return secretName.MatchString(s.Name) || secretName.MatchString(s.Replacement) ||
		generated.MatchString(s.Value) || slices.ContainsFunc(environment, isItsPassword)
}
