package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"muster/model/words"
)

// testResult is what a series of commands has shown of one test.
type testResult struct {
	// ran is true if the test has ended and was not skipped. failed is true for any failure, shown for the symptom.
	ran, failed, shown bool
	// broken is true if the test fails with every seed, without delays.
	broken bool
	// cause and level are muster's attributes of the symptom.
	cause string
	level time.Duration
	cpu   time.Duration
	// runs counts native runs.
	runs int
}

func (r testResult) String() string {
	cost := fmt.Sprintf("%.1f s", r.cpu.Seconds())
	if r.runs > 0 {
		cost += ", " + words.Counted(r.runs, "run")
	}
	switch {
	case r.cpu == 0:
		return ""
	case r.shown && r.cause != "":
		return fmt.Sprintf("**fails** (%s, `%s`)", cost, r.cause)
	case r.shown:
		return "**fails** (" + cost + ")"
	case r.failed:
		return "other failures (" + cost + ")"
	case r.ran:
		return "passes (" + cost + ")"
	}
	return "no result"
}

// spend runs a command for at most some real time, and adds its CPU time. Its exit code does not matter.
func (r *testResult) spend(limit time.Duration, dir string, arguments ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	command := exec.CommandContext(ctx, arguments[0], arguments[1:]...)
	command.Dir, command.WaitDelay = dir, time.Second
	output, err := command.CombinedOutput()
	if command.ProcessState == nil {
		return nil, err
	}
	r.cpu += cpuTime(command.ProcessState)
	return output, nil
}

// search runs ever longer searches, each with new seeds, until one shows the symptom. The last may exceed the limit
// of CPU time.
func (s checkout) search(muster string, level, limit time.Duration) (r testResult, _ error) {
	const fewest = 5
	var log []byte
	for runs, seed := fewest, 1; limit > 0 && runs >= fewest && !r.shown; seed += 1_000_000 {
		spent := r.cpu
		output, err := r.spend(3*limit, s.dir, muster, "test", s.Package, "-json", "-run=^"+s.Test+"$", "--preempt",
			"-vet=off", "--jobs=1", fmt.Sprint("--max-delay=", level), fmt.Sprint("--runs=", runs),
			fmt.Sprint("--seed=", seed))
		if err != nil {
			return r, err
		}
		log = append(log, output...)
		r.read(output, s.fix)
		if !r.ran {
			break
		}
		// Leave a fifth of the remaining time for shrinking.
		runs = int(float64(runs) * min(4, 0.8*(limit-r.cpu).Seconds()/(r.cpu-spent).Seconds()))
	}
	return r, os.WriteFile(s.dir+".jsonl", log, 0o666)
}

// read adds the output of muster test -json. There, each kind of failure ends with the attribute muster.cause.
func (r *testResult) read(events []byte, f fix) {
	var text []byte
	var level time.Duration
	for line := range bytes.Lines(events) {
		var e struct{ Action, Test, Output, Key, Value string }
		_ = json.Unmarshal(line, &e) // other lines are messages of the go command
		text = append(text, e.Output...)
		switch {
		case e.Key == "muster.level":
			level, _ = time.ParseDuration(e.Value)
		case e.Key == "muster.cause":
			if !r.shown && e.Value != "unsupported" && f.Symptom.Match(text) {
				r.shown, r.cause, r.level = true, e.Value, level
			}
			text, r.broken = nil, r.broken || e.Value == "always"
		case e.Test == f.Test && (e.Action == "pass" || e.Action == "fail"):
			r.ran, r.failed = true, r.failed || e.Action == "fail"
		}
	}
}

var nativeFailure = regexp.MustCompile(`(?m)^(--- FAIL|panic): `)

// repeat runs the test natively, until it shows the symptom or has used the limit, in CPU time or real time.
func (s checkout) repeat(limit time.Duration) (r testResult, _ error) {
	dir := filepath.Join(s.dir, s.Package)
	if _, err := outputOf(dir, "go", "test", "-vet=off", "-c", "-o", "native.test"); err != nil {
		return r, err
	}
	for count, start := 1, time.Now(); max(r.cpu, time.Since(start)) < limit && !r.shown; {
		began := time.Now()
		output, err := r.spend(time.Minute, dir, "./native.test", "-test.v", "-test.failfast", "-test.timeout=30s",
			"-test.run=^"+s.Test+"$", fmt.Sprint("-test.count=", count))
		runs := bytes.Count(output, []byte("=== RUN   "+s.Test+"\n"))
		if runs == 0 {
			return r, errors.Join(err, fmt.Errorf("the test does not run natively:\n%s", output))
		}
		r.ran, r.runs = true, r.runs+runs
		if nativeFailure.Match(output) {
			r.failed, r.shown = true, s.Symptom.Match(output)
		} else if time.Since(began) < time.Second { // a batch must stay far below the timeout
			count *= 2
		}
	}
	return r, nil
}
