package test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/secret"
)

// parse parses output in which ^ stands for the framing mark. A line is an error if it ends in "!".
func parse(output string) *transcript {
	s := &transcript{}
	for line := range strings.SplitSeq(strings.ReplaceAll(output, "^", string(framing)), "\n") {
		s.add(line, 0, func() bool { return strings.HasSuffix(line, "!") })
	}
	return s
}

// outline returns tests as NAME:STATUS[OUTPUT].
func outline(tests ...*Test) (text string) {
	for _, t := range tests {
		var items []string
		for _, item := range t.Output {
			if item.Subtest != nil {
				item.Text = outline(item.Subtest)
			}
			items = append(items, item.Text)
		}
		text += t.Name + ":" + string(t.Status) + "[" + strings.Join(items, ",") + "]"
	}
	return text
}

var transcripts = []struct{ name, output, want, kind string }{
	{"a frame after an open line", "^=== RUN   A\ndots^--- PASS: A (0.00s)\n^PASS", "A:PASS[dots]", ""},
	{"text like a frame", "^=== RUN   A\nFAIL\n^--- PASS: A (0.00s)\n^PASS", "A:PASS[FAIL]", ""},
	{"the marks of Go 1.27", "^=== RUN   A\n\x0f\x1b\x1b[m\x0e\x1b^PASS\n^--- FAIL: A (0.00s)\n^FAIL",
		"A:FAIL[\x1b[m\x16PASS]", "A"},
	{"the first error", "^=== RUN   A\n a.go:1: x\n a.go:2: !\n a.go:3: !\n^--- FAIL: A (0.00s)\n^FAIL",
		"A:FAIL[ a.go:1: x, a.go:2: !, a.go:3: !]", "a.go:2"},
	{"an end after another test has failed",
		"^=== RUN   A\n^=== PAUSE A\n^=== RUN   B\n^=== CONT  A\n^=== NAME  B\nb\n^--- FAIL: B (0.00s)",
		"A:FAIL[last]B:FAIL[b]", "end"},
	{"an end in a subtest", "^=== RUN   A\n^=== RUN   A/x\n^=== PAUSE A/x\n^=== RUN   A/y",
		"A:FAIL[A/x:SKIP[],A/y:FAIL[],last]", "end"},
}

func TestSecretsAreHiddenAfterParsing(t *testing.T) {
	s := &transcript{secrets: secret.NewSet(secret.Collect(func(collect secret.Replacer) {
		collect.Variables([]string{"TOKEN=s3cr3tvalue", "ON_ERROR=FAIL"})
	})...)}
	for _, line := range []string{
		"\x16=== RUN   TestA", "got s3cr3tvalue", "\x16=== ATTR  TestA key s3cr3tvalue", "\x16--- FAIL: TestA (0.00s)",
		"\x16=== RUN   TestB",
	} {
		s.add(line, 0, func() bool { return false })
	}
	s.abort(0, "panic", []string{"panic: s3cr3tvalue"})
	assert.Equal(t, Fail, s.tests[0].Status)
	assert.Equal(t, []Item{{Text: "got …"}, {Attribute: "key", Text: "…"}}, s.tests[0].Output)
	assert.Contains(t, s.tests[1].Output, Item{Text: "panic: …"})
}

func TestTranscript(t *testing.T) {
	for _, row := range transcripts {
		t.Run(row.name, func(t *testing.T) {
			s := parse(row.output)
			if !s.complete {
				s.abort(0, "end", []string{"last"})
			}
			require.Equal(t, row.want, outline(s.tests...))
			assert.Equal(t, row.kind, s.tests[0].kind())
		})
	}
}

func TestEndlessOutputIsCut(t *testing.T) {
	s, line := parse("^=== RUN   A\n^=== RUN   A/x\n^=== NAME  A"), strings.Repeat("x", 1000)
	for range 2 * maxOutput / len(line) {
		s.print(s.active(), line)
	}
	assert.LessOrEqual(t, len(s.tests[0].Output), 2*lastLines)
	assert.NotNil(t, s.tests[0].Output[0].Subtest)
}

// FuzzTranscript checks that an early end always fails something, whatever was printed.
func FuzzTranscript(f *testing.F) {
	for _, row := range transcripts {
		f.Add(row.output)
	}
	f.Fuzz(func(t *testing.T, output string) {
		s := parse(output)
		s.abort(0, "end", nil)
		assert.Contains(t, outline(append(s.tests, &s.main)...), ":FAIL[")
	})
}
