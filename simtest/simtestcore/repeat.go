package simtestcore

import (
	"bytes"
	"cmp"
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"muster/internal/runner/coverage"
	"muster/model/explanation"
	"muster/model/gocommand"
	"muster/model/run"
	"muster/sim"
	"muster/sim/trace"
)

// A test's clients and checks exist only in its own program. So a command repeats its run through go test, with
// RepeatFlag set to a folder in which the two exchange a Request and a Response.
const (
	RepeatFlag = "muster.repeat"
	// OriginFile is the file of a run folder that holds its Origin.
	OriginFile   = "test.json"
	requestFile  = "request.json"
	responseFile = "response.gob"
	originFormat = 1
)

// Origin is what repeats a test's run, besides the name and the seed in run.json.
type Origin struct {
	Format int `json:"format"`
	// Package is the import path of the test. Disk, Tags and Short are its -muster.disk, -muster.tags and -short.
	Package string   `json:"package"`
	Disk    string   `json:"disk"`
	Tags    []string `json:"tags,omitempty"`
	Short   bool     `json:"short,omitempty"`
	// Case is what the execution was given, as Encode returns it.
	Case json.RawMessage `json:"case"`
}

// Write adds the origin to a run folder.
func (o Origin) Write(folder run.Folder) error {
	o.Format = originFormat
	return folder.WriteJSON(OriginFile, o)
}

// importPath excludes what the go command would take for a flag, a folder or a pattern.
var importPath = regexp.MustCompile(`^\w[\w~+-]*(?:[./][\w~+-]+)*$`)

func readOrigin(folder run.Folder, before run.Run) (o Origin, err error) {
	switch err := folder.ReadJSON(OriginFile, &o); {
	case errors.Is(err, fs.ErrNotExist):
		return o, fmt.Errorf("%s lacks %s, which says where its test is; run the test again in its module: %s",
			folder, OriginFile, before.Replay)
	case err != nil:
		return o, err
	}
	if !importPath.MatchString(o.Package) {
		return o, fmt.Errorf("%s: package must be an import path, got %q", folder.Path(OriginFile), o.Package)
	}
	return o, folder.CheckFormat(OriginFile, o.Format, originFormat)
}

// Made reports whether a Go test made a run.
func Made(r run.Run) bool { return r.Options[run.OptionTest] != "" }

// Recording says what an execution records. The zero value is that of an ordinary one.
type Recording struct {
	Trace trace.Level
	// ViewAt, if not nil, is the moment of Response.View.
	ViewAt *time.Duration
	// Question is asked at that moment, for Response.Answer.
	Question sim.Question
	// Prints are added to the programs. What they print is Response.Answer.
	Prints sim.Prints
	// CaptureUntil, if not 0, is the end of Response.Capture.
	CaptureUntil time.Duration
	// ExplainFor, if not 0, is the CPU time for Response.Explanation, which can rank the code in Packages. The new run
	// folder then holds the reduced run.
	ExplainFor time.Duration
	// Guess asks for that ranking.
	Guess    bool
	Packages coverage.Packages
}

// Request asks a test to repeat a run.
type Request struct {
	Recording
	Test      string
	Seed      uint64
	Case      json.RawMessage
	TraceHash string
	// From is the run's folder, and Out the new one.
	From, Out run.Folder
}

// Response holds what a Recording asks for beyond the run folder.
type Response struct {
	TraceHash string
	// Moved has a sentence for each line of the run's faults that an edit has moved.
	Moved   []string
	View    *sim.View
	Capture *trace.Capture
	Answer  sim.Answer
	// Unanswered says why there is no Answer.
	Unanswered string
	// Explanation is nil unless the run was reproduced and has failed.
	Explanation *explanation.Explanation
}

// ReadRequest reads the request in the folder that RepeatFlag names.
func ReadRequest(exchange run.Folder) (r Request, err error) {
	err = exchange.ReadJSON(requestFile, &r)
	return r, err
}

// ReadResponse reads what Response.Write wrote.
func ReadResponse(exchange run.Folder) (r Response, err error) {
	encoded, err := os.ReadFile(exchange.Path(responseFile))
	if err == nil {
		err = gob.NewDecoder(bytes.NewReader(encoded)).Decode(&r)
	}
	return r, err
}

// Write answers the request in a folder.
func (r Response) Write(exchange run.Folder) error {
	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).Encode(r); err != nil {
		return err
	}
	return exchange.WriteFile(responseFile, encoded.Bytes())
}

// Pattern returns the value of -run that selects exactly one test.
func Pattern(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}

// Repeat repeats the run in folder with the test's current sources, and writes the new run in place of out. The working
// directory must be in the test's module.
func Repeat(ctx context.Context, folder run.Folder, before run.Run, what Recording, out run.Folder) (Response, error) {
	origin, err := readOrigin(folder, before)
	if err != nil {
		return Response{}, err
	}
	// The folder may come from elsewhere, and must not make the tests of a dependency run on this computer.
	own, err := gocommand.Output(
		gocommand.New(ctx, "", nil, "list", "-find", "-f", "{{.Module.Main}}", "--", origin.Package))
	if err != nil || own != "true" {
		return Response{}, cmp.Or(ctx.Err(), fmt.Errorf("%s is not a package of this module; "+
			"run muster in that test's module, with its build tags in GOFLAGS", origin.Package))
	}
	scratch, err := os.MkdirTemp("", "muster-test-")
	if err != nil {
		return Response{}, err
	}
	defer os.RemoveAll(scratch)
	from, errFrom := filepath.Abs(string(folder))
	to, errTo := filepath.Abs(string(out))
	exchange, test := run.Folder(scratch), before.Options[run.OptionTest]
	request := Request{what, test, before.Seed, origin.Case, before.TraceHash, run.Folder(from), run.Folder(to)}
	if err := cmp.Or(errFrom, errTo, exchange.WriteJSON(requestFile, request)); err != nil {
		return Response{}, err
	}
	command := gocommand.New(ctx, "", nil, "test", origin.Package, "-count=1", "-vet=off", "-run="+Pattern(test),
		"-timeout=0", fmt.Sprint("-short=", origin.Short), "-"+RepeatFlag+"="+scratch, "-muster.disk="+origin.Disk)
	if len(origin.Tags) > 0 {
		command.Args = append(command.Args, "-muster.tags="+strings.Join(origin.Tags, ","))
	}
	command.WaitDelay = time.Second
	output, failed := command.CombinedOutput()
	response, err := ReadResponse(exchange)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("go test did not repeat %s of %s; run muster in that test's module, with its build tags in "+
			"GOFLAGS:\n%s", test, origin.Package, cmp.Or(strings.TrimSpace(string(output)), fmt.Sprint(failed)))
	}
	if response.Unanswered != "" {
		err = errors.New(response.Unanswered)
	}
	return response, cmp.Or(ctx.Err(), err)
}
