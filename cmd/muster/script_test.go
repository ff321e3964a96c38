package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"muster/internal/runner/runnertest"
	"muster/model/gocommand"
	"muster/model/seeded"
	"muster/nodes/loopback"
	"muster/sim/machine"
)

var update = flag.Bool("update", false, "rewrite the expected output in testdata/script, and the page of commands")

// TestMain puts this binary into PATH as muster.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) != "muster" {
		raiseHeapFloor() // as main does for the commands that simulate
	}
	testscript.Main(withOwnState{m}, map[string]func(){"muster": main})
}

// withOwnState runs the tests with a state folder of their own, so that no journal of theirs reaches the user's.
type withOwnState struct{ *testing.M }

func (m withOwnState) Run() int {
	state, err := os.MkdirTemp("", "state")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(state)
	os.Setenv("XDG_STATE_HOME", state)
	return m.M.Run()
}

// TestScripts runs the scripts in testdata/script. Besides the commands of package testscript, they have:
//
//	exits CODE muster ARGS…   runs a command, which must exit with CODE
//	session CODE FILE         runs each line of FILE that begins with "$ ", which must exit with CODE, and prints the
//	                          lines with their output; follow it with "cmp stdout FILE"
//	fits                      checks that the last output has whole lines of at most 120 columns
//	plainjson FOLDER          checks that each file named *.json below FOLDER is plain JSON
//	next CODE                 runs the one next command of the last output, which must exit with CODE
//	accept REPORT FILE        appends the known failures that a report offers to FILE
//	mask REGEXP REPLACEMENT   rewrites the output of later sessions, to hide what depends on the seed or the host
//
// The condition [short] holds in the quick tier. A script starts in a folder with the scenarios brief.json and
// short.json. $TESTDATA is the folder testdata, and $FREE1 to $FREE3 are loopback addresses at which nothing listens.
// Sessions print these names instead of their values. No script may leave a temporary file, and no command of exits or
// session may print a control character.
//
// After a change of wording, run go test ./cmd/muster -run Scripts -update, and review the difference.
// That never changes an expected exit code.
func TestScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script", UpdateScripts: *update, RequireUniqueNames: true, Setup: setUpScript,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "session": session, "mask": mask, "fits": fits, "next": runNext, "accept": accept,
			"plainjson": plainJSON,
		},
	})
}

// masks rewrite the output of a script's sessions, in order.
type masks []func(string) string

func setUpScript(env *testscript.Env) error {
	testdata, err := filepath.Abs("testdata")
	if err != nil {
		return err
	}
	free, err := loopback.Addresses(3)
	if err != nil {
		return err
	}
	// With the test's own environment, all scripts share the caches of the go command and of the guests.
	temp := env.Getenv("TMPDIR")
	env.Vars = append(env.Vars, "HOME=")
	env.Vars = append(env.Vars, os.Environ()...)
	env.Vars = append(env.Vars, gocommand.NoFlags) // muster test would compile guests with those of make
	env.Setenv("TMPDIR", temp)
	env.Defer(func() {
		if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
			env.T().Fatal("the script's commands left temporary files: ", left, err)
		}
	})
	env.Setenv("XDG_STATE_HOME", filepath.Join(env.WorkDir, ".state"))
	env.Setenv(machine.EngineVariable, cmp.Or(os.Getenv(machine.EngineVariable), "no-rebuild"))
	var names []string
	for _, v := range [][2]string{
		{"WORK", env.WorkDir}, {"TESTDATA", testdata}, {"FREE1", free[0]}, {"FREE2", free[1]}, {"FREE3", free[2]},
	} {
		env.Setenv(v[0], v[1])
		names = append(names, v[1], "$"+v[0])
	}
	env.Values["masks"] = &masks{strings.NewReplacer(names...).Replace}
	return errors.Join(
		os.WriteFile(filepath.Join(env.WorkDir, "brief.json"), []byte(runnertest.Brief().Text()), 0o666),
		os.WriteFile(filepath.Join(env.WorkDir, "short.json"), []byte(short().Text()), 0o666))
}

func exits(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) < 2 {
		ts.Fatalf("usage: exits CODE PROGRAM ARGS…")
	}
	stdout, stderr := runInScript(ts, args[0], args[1:])
	fmt.Fprint(ts.Stdout(), stdout)
	fmt.Fprint(ts.Stderr(), stderr)
}

// progressLines appear only if a step takes long, if the suite runs with a salt, or if another test has just killed a
// muster process.
var progressLines = regexp.MustCompile(
	`(?m)^(.* …|… .*|muster: ` + seeded.SaltVariable + `=.*|muster: cleaned up after a killed muster: .*)\n`)

// runInScript runs a program, checks its exit code, and returns its output without progressLines.
func runInScript(ts *testscript.TestScript, want string, words []string) (stdout, stderr string) {
	code, err := 0, ts.Exec(words[0], words[1:]...)
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		code, err = failed.ExitCode(), nil
	}
	ts.Check(err)
	if strconv.Itoa(code) != want {
		ts.Fatalf("%q exited with %d, want %s", words, code, want)
	}
	if found := controlCharacter(ts.ReadFile("stdout") + ts.ReadFile("stderr")); found != "" {
		ts.Fatalf("%q printed the control character %q", words, found)
	}
	return ts.ReadFile("stdout"), progressLines.ReplaceAllString(ts.ReadFile("stderr"), "")
}

// session marks the lines of the standard error with "! ", so that the expected output also fixes the stream.
func session(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) != 2 {
		ts.Fatalf("usage: session CODE FILE")
	}
	for line := range strings.Lines(ts.ReadFile(args[1])) {
		typed, isCommand := strings.CutPrefix(line, "$ ")
		if !isCommand {
			continue
		}
		words := shellWords(typed)
		for i, word := range words {
			words[i] = os.Expand(word, ts.Getenv)
		}
		stdout, stderr := runInScript(ts, args[0], words)
		for _, rewrite := range *ts.Value("masks").(*masks) {
			stdout, stderr = rewrite(stdout), rewrite(stderr)
		}
		fmt.Fprint(ts.Stdout(), line, stdout)
		for line := range strings.Lines(stderr) {
			fmt.Fprintln(ts.Stdout(), strings.TrimSpace("! "+line))
		}
	}
}

func mask(ts *testscript.TestScript, negated bool, args []string) {
	if negated || len(args) != 2 {
		ts.Fatalf("usage: mask REGEXP REPLACEMENT")
	}
	pattern, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	all := ts.Value("masks").(*masks)
	*all = append(*all, func(s string) string { return pattern.ReplaceAllString(s, args[1]) })
}

// shellWords splits a command like a shell, but supports only single quotes and continuation lines.
func shellWords(text string) []string {
	var words []string
	for i, part := range strings.Split(strings.ReplaceAll(text, "\\\n", " "), "'") {
		if i%2 == 1 {
			words = append(words, part)
		} else {
			words = append(words, strings.Fields(part)...)
		}
	}
	return words
}

// fits checks that the output fits the width of a terminal, and that nothing is cut from its lines.
func fits(ts *testscript.TestScript, _ bool, _ []string) {
	if regexp.MustCompile(".{121}|…").MatchString(ts.ReadFile("stdout")) {
		ts.Fatalf("the output has a line that is cut, or exceeds 120 columns")
	}
}

// plainJSON checks that a strict parser accepts every file named *.json below a folder.
func plainJSON(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(filepath.WalkDir(ts.MkAbs(args[0]), func(path string, _ os.DirEntry, err error) error {
		if filepath.Ext(path) == ".json" && !json.Valid([]byte(ts.ReadFile(path))) {
			ts.Fatalf("%s is not plain JSON", path)
		}
		return err
	}))
}

func runNext(ts *testscript.TestScript, _ bool, args []string) {
	found := regexp.MustCompile(`(?m)^  next +(.*)`).FindAllStringSubmatch(ts.ReadFile("stdout")+ts.ReadFile("stderr"),
		-1)
	if len(found) != 1 {
		ts.Fatalf("the output has %d next commands, want 1", len(found))
	}
	exits(ts, false, []string{args[0], "sh", "-c", found[0][1]})
}

func accept(ts *testscript.TestScript, _ bool, args []string) {
	pages, _ := filepath.Glob(ts.MkAbs(args[0]))
	if len(pages) == 0 {
		ts.Fatalf("there is no %s", args[0])
	}
	_, offer, _ := strings.Cut(ts.ReadFile(pages[0]), `<pre id="known">`)
	offer, _, _ = strings.Cut(offer, "</pre>")
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(ts.ReadFile(args[1])+html.UnescapeString(offer)), 0o666))
}
