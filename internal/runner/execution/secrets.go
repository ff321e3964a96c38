package execution

import (
	"bufio"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"muster/checker"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/serverlog"
	"muster/model/vault"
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

// A checkpoint holds the memory of the programs, which must return exactly. So secrets cannot be replaced in it.
// Instead it is encrypted with the user's key.

// encryptedMark begins an encrypted checkpoint. Any other begins with JSON.
const encryptedMark = "encrypted\n"

// encrypting returns the writer of a checkpoint. That is w itself if the run has no secrets.
func encrypting(w io.Writer, recorder *Recorder) (io.Writer, error) {
	if recorder.Secrets() == nil {
		return w, nil
	}
	start := make([]byte, aes.BlockSize)
	rand.Read(start)
	_, err := w.Write(append([]byte(encryptedMark), start...))
	encrypted := cipher.StreamWriter{S: keyStream(start), W: w}
	if err == nil {
		_, err = io.WriteString(encrypted, encryptedMark) // it shows whether a reader has the key
	}
	return encrypted, err
}

// decrypting undoes encrypting.
func decrypting(r *bufio.Reader) (*bufio.Reader, error) {
	if !skipsMark(r) {
		return r, nil
	}
	start := make([]byte, aes.BlockSize)
	if _, err := io.ReadFull(r, start); err != nil {
		return nil, err
	}
	decrypted := bufio.NewReader(cipher.StreamReader{S: keyStream(start), R: r})
	if !skipsMark(decrypted) {
		return nil, errors.New("the checkpoint is encrypted with the key of another user or computer")
	}
	return decrypted, nil
}

// skipsMark reports whether encryptedMark comes next, and if so skips it.
func skipsMark(r *bufio.Reader) bool {
	if next, _ := r.Peek(len(encryptedMark)); string(next) != encryptedMark {
		return false
	}
	_, err := r.Discard(len(encryptedMark))
	return err == nil
}

func keyStream(start []byte) cipher.Stream {
	block, _ := aes.NewCipher(vault.Sum("checkpoints")) // the key has a valid size
	return cipher.NewCTR(block, start)
}
