package scenarios

import (
	"regexp"
	"slices"

	"muster/model/run"
	"muster/model/secret"
)

// Hide adds secrets that the programs may repeat. A stage calls it before they start.
func (r *Recorder) Hide(secrets []secret.Secret) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.hidden = slices.Concat(r.hidden, secret.Except(secrets, r.knownTexts))
	r.secrets = secret.NewSet(r.hidden...)
}

// Secrets returns those of Hide, or nil if there are none.
func (r *Recorder) Secrets() *secret.Set {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.secrets
}

// loggedTexts returns the texts that checkers look for in the logs, to recognize known failures.
func loggedTexts(known run.Known) (texts string) {
	for _, failure := range known.Failures {
		texts += failure.Logged + "\n" + failure.Since.Logged + "\n"
	}
	return texts
}

// ownEvent matches the names of the events of muster's own programs. Checkers read them, and they hold no secret.
var ownEvent = regexp.MustCompile(`^(node|raft|member|distro|instance|client|failpoint|workload)\.[a-z.-]+$`)

// hiddenError is an error whose text lacks the secrets.
type hiddenError struct {
	error
	secrets *secret.Set
}

func (e hiddenError) Error() string { return e.secrets.Hide(e.error.Error()) }
func (e hiddenError) Unwrap() error { return e.error }
