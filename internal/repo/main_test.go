package repo

import (
	"log"
	"os"
	"testing"
)

// TestMain makes paths relative to the root of the repository.
func TestMain(m *testing.M) {
	if err := os.Chdir("../.."); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
