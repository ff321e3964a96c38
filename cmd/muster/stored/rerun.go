package stored

import (
	"bytes"
	"encoding/json"
	"fmt"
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

// Result is the response to a command that a timeline requested.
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
	var stdout, stderr bytes.Buffer
	code := s.execute(r.Context(), arguments, &stdout, &stderr)
	if stdout.Len() > maxOutput {
		stdout.Truncate(maxOutput)
		stdout.WriteString("\n… output truncated; run the command to see the rest\n")
	}
	answer := Result{
		Command: run.CommandLine(append([]string{"muster"}, arguments...)...),
		Output:  stderr.String() + stdout.String(), Failed: code == exit.Failed,
	}
	if _, err := run.Folder(filepath.Join(s.forks, fork)).ReadRun(); fork != "" && err == nil {
		answer.Page = (&url.URL{Path: path.Join(s.root, forksPath, filepath.ToSlash(fork), run.ReportFile)}).String()
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(answer) // fails only if the browser has disconnected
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
	case "trace":
		arguments = []string{"replay", folder, "--from", at}
		if machine := r.PostFormValue("machine"); machine != "" {
			arguments = append(arguments, "--machine="+machine)
		}
		return arguments, "", nil
	case "fork":
		seed, err := strconv.ParseUint(r.PostFormValue("seed"), 0, 64)
		if err != nil {
			return nil, "", fmt.Errorf("the seed must be a whole number such as 7; got %q", r.PostFormValue("seed"))
		}
		absolute, err := filepath.Abs(folder)
		out := "at-" + at // forks with the same seed would otherwise share a folder
		return []string{"fork", folder, "--at", at, "--seed", fmt.Sprint(seed), "--out", filepath.Join(s.forks, out)},
			string(runs.Folder(out, seed, filepath.Base(absolute))), err
	default:
		return nil, "", fmt.Errorf("unknown action %q; choose fork, trace, world or messages", action)
	}
}
