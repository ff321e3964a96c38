package main

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// events returns the events of package os for words of the form ACTION:TEST. attr marks a test as unsupported.
func events(words string) string {
	var text strings.Builder
	for word := range strings.FieldsSeq("start: " + words) {
		action, test, _ := strings.Cut(word, ":")
		fmt.Fprintf(&text, "{\"Package\": \"os\", \"Action\": %q, \"Test\": %q", action, test)
		if action == "attr" {
			text.WriteString(`, "Key": "muster.cause", "Value": "unsupported"`)
		}
		text.WriteString("}\n")
	}
	return text.String()
}

func TestCheckStandard(t *testing.T) {
	const plain, listing, subtest = "# a comment\nos 1\n", "os 1\n  fail (a limit): B\n", "os 1\n  fail (one): B/x\n"
	const lacking = "os 1\n  unsupported (a limit): B\n    C\n"
	for name, test := range map[string]struct{ list, events, problem string }{
		"all pass":             {plain, "pass:A skip:B pass:", ""},
		"a listed failure":     {listing, "pass:A fail:B/x fail:B fail:", ""},
		"a listed subtest":     {subtest, "pass:A fail:B/x fail:B fail:", ""},
		"another subtest":      {subtest, "pass:A fail:B/x fail:B/y fail:B fail:", "os B/y failed"},
		"another failure":      {listing, "pass:A fail:B fail:BB fail:", "os BB failed"},
		"a second attempt":     {plain, "pass:A fail:B pass:B pass:", "os B failed"},
		"only the package":     {plain, "pass:A fail:", "os failed"},
		"a listed test passes": {listing, "pass:B pass:", "os B is listed as fail, got pass"},
		"or is gone":           {listing, "pass:A pass:", "os B is listed as fail, got no result"},
		"unsupported":          {lacking, "pass:A attr:B skip:B attr:C skip:C pass:", ""},
		"but not listed":       {plain, "pass:A attr:B skip:B pass:", "os B is unsupported"},
		"but fails":            {lacking, "pass:A attr:B skip:B fail:C fail:", "C is listed as unsupported, got fail"},
		"another's limit":      {listing + "net 1\n  C\n", "", "line 4"},
		"too few":              {"os 2", "pass:A/x pass:A skip:B pass:", "at least 2 tests must pass, got 1"},
		"a missing package":    {"os 1\nnet 1", "pass:A pass:", "net: at least 1"},
		"an unfinished test":   {plain, "pass:A run:B pass:", "os B did not end"},
		"truncated events":     {plain, "pass:A", "os did not end"},
		"no limit":             {"os 1\n  B\n", "", "line 2"},
		"no minimum":           {"os\n", "", "line 1"},
		"no package":           {"", "", "no package"},
	} {
		t.Run(name, func(t *testing.T) {
			err := checkStandard(test.list, strings.NewReader(events(test.events)), io.Discard)
			if test.problem == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, test.problem)
			}
		})
	}
}

// FuzzList checks that no list accepts a run in which no test passed.
func FuzzList(f *testing.F) {
	f.Add("os 1\n  fail (a limit): A\n")
	f.Add(" fail (a limit): A\nos 0")
	f.Fuzz(func(t *testing.T, list string) {
		require.Error(t, checkStandard(list, strings.NewReader(events("fail:A fail:")), io.Discard))
	})
}
