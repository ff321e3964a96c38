package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"strings"

	"muster/internal/exit"
	"muster/internal/runs"
	"muster/model/run"
)

// rerunAnswer is the response to a command that the timeline requested.
type rerunAnswer struct {
	Command string `json:"command"`
	Output  string `json:"output"`
	Failed  bool   `json:"failed"`
	// Page is the URL of the report of the new run, if there is one.
	Page string `json:"page,omitempty"`
}

// maxOutput is the maximum number of bytes of a command's output sent to the browser.
const maxOutput = 2 << 20

// rerun runs the command that a form asks for, on the run in a folder.
func (s *site) rerun(w http.ResponseWriter, r *http.Request, folder string) {
	arguments, made, err := s.commandFor(r, folder)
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
		stdout.WriteString("\n… the command prints the rest\n")
	}
	answer := rerunAnswer{
		Command: run.CommandLine(append([]string{"muster"}, arguments...)...),
		Output:  stderr.String() + stdout.String(), Failed: code == exit.Failed,
	}
	if _, err := run.Folder(filepath.Join(s.futures, made)).ReadRun(); made != "" && err == nil {
		answer.Page = (&url.URL{Path: path.Join("/futures", filepath.ToSlash(made), run.ReportFile)}).String()
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(answer) // fails only if the browser has disconnected
}

// commandFor returns the command line for a form. For a fork, made is the new run folder, relative to s.futures.
func (s *site) commandFor(r *http.Request, folder string) (arguments []string, made string, err error) {
	var given moment
	if err := given.Set(r.PostFormValue("at")); err != nil {
		return nil, "", fmt.Errorf("at %q: %w", r.PostFormValue("at"), err)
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
		var seed uint64
		if err := (number[uint64]{value: &seed, like: "7"}).Set(r.PostFormValue("seed")); err != nil {
			return nil, "", fmt.Errorf("seed %q: %w", r.PostFormValue("seed"), err)
		}
		itself, err := filepath.Abs(folder)
		out := "at-" + at // futures of one seed from different moments have the same name
		return []string{"fork", folder, "--at", at, "--seed", fmt.Sprint(seed), "--out", filepath.Join(s.futures, out)},
			string(runs.Folder(out, seed, filepath.Base(itself))), err
	default:
		return nil, "", fmt.Errorf("action %q: want fork, trace, world or messages", action)
	}
}
