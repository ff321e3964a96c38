package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"muster/model/api"
	"muster/nodes/golden/replay"
	"muster/nodes/jackson"
)

// recorded is a file of package golden.
type recorded struct {
	Source json.RawMessage `json:"source"`
	Cases  []recordedCase  `json:"cases"`
}

type recordedCase struct {
	ID    string            `json:"id"`
	About string            `json:"about"`
	Steps []json.RawMessage `json:"steps"`
}

// readTime is how long, in ms, a replay may retry a read. In a cluster the write may have gone to another node.
const readTime = 3000

// record replaces the answers in a file of cases with Nacos's answers.
func (h *hunt) record(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var file recorded
	if err := json.Unmarshal(text, &file); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	for i, c := range file.Cases {
		asked, err := unanswered(c.Steps)
		if err == nil {
			asked, err = h.theirs.Record(h.fresh(asked, "${run}"))
		}
		if err != nil {
			return fmt.Errorf("%s: case %s: %w", path, c.ID, err)
		}
		for at := range asked {
			if asked[at], err = forClusters(asked[at]); err != nil {
				return err
			}
		}
		file.Cases[i].Steps = asked
		fmt.Println("recorded", c.ID)
	}
	var written bytes.Buffer
	fmt.Fprintf(&written, "{\"source\": %s,\n\"cases\": [\n", file.Source)
	for i, c := range file.Cases {
		steps := make([]string, len(c.Steps))
		for at, step := range c.Steps {
			steps[at] = "  " + string(step)
		}
		end := ","
		if i == len(file.Cases)-1 {
			end = ""
		}
		fmt.Fprintf(&written, "{\"id\": %s, \"about\": %s, \"steps\": [\n%s]}%s\n", quoted(c.ID), quoted(c.About),
			strings.Join(steps, ",\n"), end)
	}
	written.WriteString("]}\n")
	return os.WriteFile(path, written.Bytes(), 0o644)
}

func quoted(text string) []byte { return jackson.AppendText(nil, text) }

// unanswered strips answers and pushes from steps, so that they can be recorded again.
func unanswered(steps []json.RawMessage) ([]json.RawMessage, error) {
	var asked []json.RawMessage
	for _, raw := range steps {
		var step map[string]any
		if err := api.DecodeSteps(raw, &step); err != nil {
			return nil, err
		}
		if step["push"] != nil {
			continue // the quiet_ms step that follows records it again
		}
		if quiet := step["quiet_ms"]; quiet != nil {
			step = map[string]any{"conn": step["conn"], "gather_ms": quiet}
		}
		for _, answered := range []string{"response", "volatile", "unordered", "until_ms"} {
			delete(step, answered)
		}
		text, err := replay.Step(step)
		if err != nil {
			return nil, err
		}
		asked = append(asked, text)
	}
	return asked, nil
}

// forClusters relaxes a step for replay in a cluster. A forwarded write has another content type, and reads may lag.
func forClusters(raw json.RawMessage) (json.RawMessage, error) {
	var step map[string]any
	if err := api.DecodeSteps(raw, &step); err != nil {
		return nil, err
	}
	request, isHTTP := step["request"].(map[string]any)
	answer, _ := step["response"].(map[string]any)
	switch {
	case step["grpc"] != nil && strings.Contains(string(raw), "QueryRequest"), isHTTP && request["method"] == "GET":
		step["until_ms"] = readTime
	case isHTTP:
		delete(answer, "content_type")
	}
	return replay.Step(step)
}
