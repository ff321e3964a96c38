package scenarios

import (
	"bufio"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"io"

	"muster/model"
)

// A checkpoint holds the memory of the programs, which must return exactly. So a request's secrets cannot be replaced
// in it. Instead it is encrypted, with a key that only somebody who has the request's headers can derive.

// encrypting returns the writer of a checkpoint. That is w itself if the request has no secrets.
func encrypting(w io.Writer, request *model.Request) (io.Writer, error) {
	if len(request.Secrets()) == 0 {
		return w, nil
	}
	start := make([]byte, aes.BlockSize)
	rand.Read(start)
	_, err := w.Write(start)
	return cipher.StreamWriter{S: keyStream(request, start), W: w}, err
}

// decrypting undoes encrypting.
func decrypting(r *bufio.Reader, request *model.Request) (*bufio.Reader, error) {
	if len(request.Secrets()) == 0 {
		return r, nil
	}
	start := make([]byte, aes.BlockSize)
	_, err := io.ReadFull(r, start)
	return bufio.NewReader(cipher.StreamReader{S: keyStream(request, start), R: r}), err
}

func keyStream(request *model.Request, start []byte) cipher.Stream {
	headers, _ := json.Marshal(request.Headers) // it cannot fail for strings
	key := sha256.Sum256(headers)
	block, _ := aes.NewCipher(key[:]) // the key has a valid size
	return cipher.NewCTR(block, start)
}
