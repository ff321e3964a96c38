package test

import (
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"muster/simtest"
)

func TestStoreIsLinearizable(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		nodes := w.Cluster(3, "..", "-id", "{n}", "-peers", "{all}", "-bug", os.Getenv("BUG"))
		history := simtest.NewHistory(w, simtest.Registers)
		w.Clients(4, func(c *simtest.Client) {
			key := c.Pick("a", "b")
			url := "http://" + c.Pick(nodes.Names()...) + "/" + key
			if c.Rand().IntN(2) == 0 {
				history.Read(c, key, func() (string, error) { return body(c.HTTP().Get(url)) })
				return
			}
			history.Write(c, key, func(value string) error {
				_, err := body(c.HTTP().Post(url, "text/plain", strings.NewReader(value)))
				return err
			})
		})
		w.Chaos(20*time.Second, nodes)
	})
}

func body(response *http.Response, err error) (string, error) {
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", errors.New(response.Status)
	}
	text, err := io.ReadAll(response.Body)
	return string(text), err
}
