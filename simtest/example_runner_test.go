package simtest_test

import (
	"fmt"
	"os"
	"testing"
)

// runTest runs a test function from an example, which has no testing.T. It prints PASS, or else the test's log.
func runTest(test func(*testing.T)) {
	log, err := os.CreateTemp("", "example")
	if err != nil {
		panic(err)
	}
	defer os.Remove(log.Name())
	defer log.Close()
	stdout := os.Stdout
	os.Stdout = log
	all := func(_, _ string) (bool, error) { return true, nil }
	passed := testing.RunTests(all, []testing.InternalTest{{Name: "Example", F: test}})
	if os.Stdout = stdout; passed {
		fmt.Println("PASS")
		return
	}
	text, err := os.ReadFile(log.Name())
	fmt.Println(string(text), err)
}
