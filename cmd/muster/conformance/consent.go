package conformance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"muster/nodes/golden"
)

// ofWholeCluster matches the routes of switches, log levels, members, Raft and Distro.
var ofWholeCluster = regexp.MustCompile(`/(operator|ops|core|raft|distro)/`)

// refuseChanges returns an error if a selected case of a profile may change more than services of its own.
func refuseChanges(profile, only string) error {
	changesCluster := func(step json.RawMessage) bool {
		var s struct{ Request struct{ Method, Path string } }
		_ = json.Unmarshal(step, &s) // the replay reports a malformed step
		isWrite := s.Request.Method != "" && s.Request.Method != http.MethodGet
		hasFixedNames := profile == "auth" // those of its accounts, and of the services that they may use
		return isWrite && (hasFixedNames || ofWholeCluster.MatchString(s.Request.Path))
	}
	for _, file := range golden.Files(profile) {
		cases, err := golden.Read(file)
		if err != nil {
			return err
		}
		for _, c := range cases {
			name := golden.Result{File: file, Case: c.ID}.Name()
			if strings.Contains(name, only) && slices.ContainsFunc(c.Steps, changesCluster) {
				return fmt.Errorf("cases such as %s change the cluster's switches, members or accounts, and do not "+
					"restore them; add --disposable if that does no harm, or choose other cases with --only", name)
			}
		}
	}
	return nil
}
