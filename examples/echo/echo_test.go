package main_test

import (
	"fmt"
	"testing"
	"time"

	"muster/simtest"
)

// A cut of a minute goes unnoticed: the connection lives on, and what was said comes back.
func TestEchoSurvivesACut(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Boot("server", ".")
		c, err := w.Dial("tcp", "server:7")
		if err != nil {
			w.Fatal(err)
		}
		w.Cut("test", "server")
		fmt.Fprintln(c, "hello")
		w.Run(time.Minute)
		w.Heal()

		var word string
		if _, err := fmt.Fscanln(c, &word); err != nil || word != "hello" {
			w.Errorf("%q, %v came back", word, err)
		}
	})
}
