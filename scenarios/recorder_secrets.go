package scenarios

import (
	"regexp"
	"slices"
	"strings"

	"muster/checker"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/serverlog"
)

// Hide adds secrets that the programs may repeat. A stage calls it before they start. The words that
// checkers read stay, so that hiding changes no verdict.
func (r *Recorder) Hide(secrets []secret.Secret) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.hidden = slices.Concat(r.hidden, secret.Except(secrets, strings.Join(r.knownTexts, "\n")))
	spared := checker.ReadWords() + "|" + serverlog.CauseWords()
	for _, text := range r.knownTexts {
		spared += "|" + regexp.QuoteMeta(text)
	}
	r.secrets = secret.NewSet(r.hidden...).Sparing(regexp.MustCompile(spared))
}

// Secrets returns those of Hide, or nil if there are none.
func (r *Recorder) Secrets() *secret.Set {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.secrets
}

// knownTexts returns the texts by which checkers recognize known failures.
func knownTexts(known run.Known) (texts []string) {
	for _, failure := range known.Failures {
		texts = append(texts, failure.Logged, failure.Since.Logged, strings.TrimSuffix(failure.Subject, "*"))
	}
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// hiddenError is an error whose text lacks the secrets.
type hiddenError struct {
	error
	secrets *secret.Set
}

func (e hiddenError) Error() string { return e.secrets.Hide(e.error.Error()) }
func (e hiddenError) Unwrap() error { return e.error }
