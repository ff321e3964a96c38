package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/internal/search/requests"
	"muster/model/api"
	"muster/nodes/golden/replay"
)

// readTime is how long, in ms, a replay may retry a read. In a cluster the write may have gone to another node.
const readTime = 3000

// record replaces the answers in all cases by those of a server.
func (f *file) record(player *replay.Player) error {
	var group errgroup.Group
	group.SetLimit(16) // the cases wait most of the time
	// Nacos remembers an address for a while, so each recording begins at another one.
	firstPair := uint32(time.Now().UnixMilli())
	for i, c := range f.Cases {
		group.Go(func() (err error) {
			if f.Cases[i].Steps, err = answered(player, withAddresses(c.Steps, firstPair+uint32(i))); err != nil {
				return fmt.Errorf("case %s: %w", c.ID, err)
			}
			return nil
		})
	}
	return group.Wait()
}

// withAddresses replaces the two addresses of generated instances by a numbered pair in 198.18.0.0/15, which is
// reserved for tests.
func withAddresses(steps []json.RawMessage, pair uint32) (made []json.RawMessage) {
	const pairs = 1 << 16
	var replace []string
	for i := range uint32(2) {
		at := 2*(pair%pairs) + i
		address := fmt.Sprintf("198.%d.%d.%d", 18+at>>16, at>>8&0xff, at&0xff)
		replace = append(replace, requests.Host+fmt.Sprint(i+1), address)
	}
	replacer := strings.NewReplacer(replace...)
	for _, step := range steps {
		made = append(made, []byte(replacer.Replace(string(step))))
	}
	return made
}

// answered returns steps with the answers of a server.
func answered(player *replay.Player, steps []json.RawMessage) ([]json.RawMessage, error) {
	steps, err := unanswered(steps)
	if err != nil {
		return nil, err
	}
	if steps, err = player.Record(steps); err != nil {
		return nil, err
	}
	for i := range steps {
		if steps[i], err = forClusters(steps[i]); err != nil {
			return nil, err
		}
	}
	return steps, nil
}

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
