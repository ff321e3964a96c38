package stored

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"muster/checker/exit"
	"muster/internal/runner/runs"
	"muster/model/run"
)

// Result is the last line of the response to a command that a timeline requested. Each earlier line is a JSON string
// with what the command has just printed on its standard error.
type Result struct {
	Command string `json:"command"`
	Output  string `json:"output"`
	Failed  bool   `json:"failed"`
	// Page is the URL of the report of the new run, if there is one.
	Page string `json:"page,omitempty"`
}

// maxOutput is the maximum number of bytes of a command's output sent to the browser.
const maxOutput = 2 << 20

// rerun runs the command that a form requests, on the run in a folder.
func (s *site) rerun(w http.ResponseWriter, r *http.Request, folder string) {
	arguments, fork, err := s.commandFor(r, folder)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	select {
	case s.busy <- struct{}{}:
		defer func() { <-s.busy }()
	case <-r.Context().Done():
		return
	}
	w.Header().Set("Content-Type", "application/x-ndjson")
	var stdout, stderr bytes.Buffer
	code := s.execute(r.Context(), arguments, &stdout, io.MultiWriter(&stderr, progressWriter{w}))
	if stdout.Len() > maxOutput {
		stdout.Truncate(maxOutput)
		stdout.WriteString("\n… output truncated; run the command to see the rest\n")
	}
	answer := Result{
		Command: run.CommandLine(append([]string{"muster"}, arguments...)...),
		Output:  stderr.String() + stdout.String(), Failed: code == exit.Failed,
	}
	if _, err := run.Folder(filepath.Join(s.forks, fork)).ReadRun(); fork != "" && err == nil {
		answer.Page = s.pageOf(forksPath, fork)
	}
	_ = json.NewEncoder(w).Encode(answer) // fails only if the browser has disconnected
}

// progressWriter sends each write to the browser at once.
type progressWriter struct{ w http.ResponseWriter }

func (p progressWriter) Write(text []byte) (int, error) {
	return len(text), errors.Join(json.NewEncoder(p.w).Encode(string(text)), http.NewResponseController(p.w).Flush())
}

// pageOf returns the URL of the report in a folder, which is relative to the folder that is served under prefix.
func (s *site) pageOf(prefix, folder string) string {
	return (&url.URL{Path: path.Join(s.root, prefix, filepath.ToSlash(folder), run.ReportFile)}).String()
}

// sendForks sends links to the forks of the run in a folder, and to the run from which it was forked.
func (s *site) sendForks(w http.ResponseWriter, folder run.Folder) {
	type link struct{ Text, Page string }
	links := []link{}
	own, _ := folder.ReadRun() // its page reports damage
	for _, served := range [][2]string{{runsPath, s.runs}, {forksPath, s.forks}} {
		prefix, base := served[0], served[1]
		others, _ := run.Find(base) // there may be none
		for _, other := range others {
			relative, _ := filepath.Rel(base, string(other))
			if own.Fork != nil && runs.SameFolder(run.Folder(own.Fork.Folder), other) {
				links = append(links, link{"the original run", s.pageOf(prefix, relative)})
			} else if r, _ := other.ReadRun(); r.Fork != nil && runs.SameFolder(run.Folder(r.Fork.Folder), folder) {
				text := fmt.Sprintf("the fork at %s with seed %d", runs.Seconds(r.Fork.At), r.Seed)
				links = append(links, link{text, s.pageOf(prefix, relative)})
			}
		}
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(links) // fails only if the browser has disconnected
}

// commandFor returns the command line for a form. If it forks the run, fork is the new folder, relative to s.forks.
func (s *site) commandFor(r *http.Request, folder string) (arguments []string, fork string, err error) {
	var given runs.Moment
	if err := given.Set(r.PostFormValue("at")); err != nil {
		return nil, "", fmt.Errorf("the time %w; got %q", err, r.PostFormValue("at"))
	}
	at := runs.Seconds(given.Duration)
	if strings.HasPrefix(folder, "-") {
		folder = "./" + folder
	}
	switch action := r.PostFormValue("action"); action {
	case "messages":
		return []string{"report", folder, "--around", at}, "", nil
	case "world":
		return []string{"replay", folder, "--until", at}, "", nil
	case "stacks", "request":
		return []string{"replay", folder, "--until", at, "--" + action + "=" + r.PostFormValue(action)}, "", nil
	case "instance":
		return []string{"trace", folder, "--instance=" + r.PostFormValue(action)}, "", nil
	case "trace":
		arguments = []string{"replay", folder, "--from", at}
		if machine := r.PostFormValue("machine"); machine != "" {
			arguments = append(arguments, "--machine="+machine)
		}
		return arguments, "", nil
	case "fork":
		seed, err := strconv.ParseUint(r.PostFormValue("seed"), 10, 64)
		if err != nil {
			return nil, "", fmt.Errorf("the seed must be a whole number such as 7; got %q", r.PostFormValue("seed"))
		}
		absolute, err := filepath.Abs(folder)
		out := "at-" + at // forks with the same seed would otherwise share a folder
		return []string{"fork", folder, "--at", at, "--seed", fmt.Sprint(seed), "--out", filepath.Join(s.forks, out)},
			string(runs.Folder(out, seed, filepath.Base(absolute))), err
	default:
		return nil, "", fmt.Errorf(
			"unknown action %q; choose fork, trace, world, messages, stacks, request or instance", action)
	}
}
