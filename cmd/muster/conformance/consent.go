package conformance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"muster/model/api"
	"muster/nodes/golden"
)

// ofWholeCluster matches the routes of switches, log levels, members, Raft and Distro.
var ofWholeCluster = regexp.MustCompile(`/(operator|ops|core|raft|distro)/`)

// refuseChanges returns an error if a selected case of a profile may change more than services of its own.
func refuseChanges(profile, only string) error {
	name, err := firstCase(profile, only, func(s api.Step) bool {
		isWrite := s.Request != nil && s.Request.Method != http.MethodGet
		if profile == "auth" { // its accounts have fixed names, and so have the services that they may use
			return isWrite || s.Call != nil
		}
		return isWrite && ofWholeCluster.MatchString(s.Request.Path)
	})
	if name != "" {
		return fmt.Errorf("cases such as %s change the cluster's switches, members or accounts, and do not "+
			"restore them; add --disposable if that does no harm, or choose other cases with --only", name)
	}
	return err
}

// firstCase returns the name of the first selected case of a profile that has a matching step, or "".
func firstCase(profile, only string, matches func(api.Step) bool) (string, error) {
	isMatch := func(encoded json.RawMessage) bool {
		var step api.Step
		_ = json.Unmarshal(encoded, &step) // the replay reports a malformed step
		return matches(step)
	}
	for _, file := range golden.Files(profile) {
		cases, err := golden.Read(file)
		if err != nil {
			return "", err
		}
		for _, c := range cases {
			name := golden.Result{File: file, Case: c.ID}.Name()
			if strings.Contains(name, only) && slices.ContainsFunc(c.Steps, isMatch) {
				return name, nil
			}
		}
	}
	return "", nil
}
