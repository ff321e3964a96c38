package scenarios

import (
	"bufio"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"io"

	"muster/model/vault"
)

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
