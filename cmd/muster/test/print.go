package test

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// printer prints the results of one package as go test does.
type printer struct {
	to            io.Writer
	pack          string
	verbose, json bool
	// last is the test whose name was printed last.
	last string
}

// event is a line of go test -json; see go doc test2json and go help buildjson.
type event struct {
	Time                      time.Time `json:",omitzero"`
	Action                    string
	ImportPath, Package, Test string   `json:",omitempty"`
	Elapsed                   *float64 `json:",omitempty"`
	Output, FailedBuild       string   `json:",omitempty"`
	Key, Value                string   `json:",omitempty"`
}

// emit prints an event, or only its output.
func (p *printer) emit(e event) {
	if !p.json {
		fmt.Fprint(p.to, e.Output)
		return
	}
	if e.ImportPath == "" {
		e.Time, e.Package = time.Now(), p.pack
	}
	_ = json.NewEncoder(p.to).Encode(e) // as for Fprint, there is nowhere to report a failed write
}

// line prints a line of a test or, if its name is "", of the package.
func (p *printer) line(test, format string, arguments ...any) {
	p.emit(event{Action: "output", Test: test, Output: fmt.Sprintf(format, arguments...) + "\n"})
}

// end reports the result of a test or the package.
func (p *printer) end(test string, status Status, elapsed time.Duration) {
	p.emit(event{
		Action: strings.ToLower(string(status)), Test: test, Elapsed: new(elapsed.Round(time.Millisecond).Seconds()),
	})
}

// buildFailed reports a package that does not compile. step is "build" or "setup".
func (p *printer) buildFailed(step, output string, stderr io.Writer) {
	output = strings.TrimSpace(output) + "\n"
	if p.json {
		p.emit(event{Action: "build-output", ImportPath: p.pack, Output: output})
		p.emit(event{Action: "build-fail", ImportPath: p.pack})
	} else {
		fmt.Fprint(stderr, output)
	}
	p.line("", "FAIL\t%s [%s failed]", p.pack, step)
	p.emit(event{Action: "fail", Elapsed: new(0.0), FailedBuild: p.pack})
}

// skipped reports a package of which no test runs.
func (p *printer) skipped(why string) {
	p.line("", "?   \t%s\t[%s]", p.pack, why)
	p.end("", Skip, 0)
}

// test prints a top-level test.
func (p *printer) test(t *Test) {
	if p.verbose {
		p.progress(t)
	}
	if !p.json {
		p.results(t, "")
	}
}

// progress prints what go test -v prints while a test runs.
func (p *printer) progress(t *Test) {
	p.begin(t)
	p.output(t, p.progress)
	if p.json {
		p.finish(t)
	}
}

func (p *printer) begin(t *Test) {
	p.emit(event{Action: "run", Test: t.Name})
	p.line(t.Name, "=== RUN   %s", t.Name)
	p.last = t.Name
}

// output prints a test's lines and attributes, and passes its subtests to a function.
func (p *printer) output(t *Test, subtest func(*Test)) {
	for _, item := range t.Output {
		switch {
		case item.Subtest != nil:
			subtest(item.Subtest)
			continue
		case item.Attribute != "":
			p.emit(event{Action: "attr", Test: t.Name, Key: item.Attribute, Value: item.Text})
			p.line(t.Name, "=== ATTR  %s %s %s", t.Name, item.Attribute, item.Text)
		case p.last != t.Name && !p.json:
			p.line(t.Name, "=== NAME  %s\n%s", t.Name, item.Text)
		default:
			p.line(t.Name, "%s", item.Text)
		}
		p.last = t.Name
	}
}

// finish prints the result of a test as JSON.
func (p *printer) finish(t *Test) {
	p.result(t, "")
	p.end(t.Name, t.Status, t.Elapsed)
}

// flakePrinter prints several failed executions of a test. In JSON, the test and each subtest begin and end only once,
// because readers count these events.
type flakePrinter struct {
	*printer
	// open holds what has begun, in that order. For each name, it has the first failure, or else the first execution.
	open []*Test
}

func (p *flakePrinter) add(t *Test) {
	if !p.json {
		p.test(t)
		return
	}
	if at := slices.IndexFunc(p.open, func(begun *Test) bool { return begun.Name == t.Name }); at < 0 {
		p.begin(t)
		p.open = append(p.open, t)
	} else if t.Status == Fail && p.open[at].Status != Fail {
		p.open[at] = t
	}
	p.output(t, p.add)
}

// close ends the tests, each after its subtests.
func (p *flakePrinter) close() {
	for _, t := range slices.Backward(p.open) {
		p.finish(t)
	}
}

// results prints the results of a test and its subtests. Without -v, it prints only failures, with their output.
func (p *printer) results(t *Test, indent string) {
	if !p.verbose && t.Status != Fail {
		return
	}
	p.result(t, indent)
	for _, item := range t.Output {
		if item.Subtest != nil {
			p.results(item.Subtest, indent+"    ")
		} else if !p.verbose && item.Attribute == "" {
			p.line(t.Name, "%s%s", indent, item.Text)
		}
	}
}

func (p *printer) result(t *Test, indent string) {
	p.line(t.Name, "%s--- %s: %s (%.2fs)", indent, t.Status, t.Name, t.Elapsed.Seconds())
}
