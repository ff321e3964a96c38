package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"muster/internal/engine/exit"
)

// change is a change of muster's node, with the exit code that a comparison should have.
type change struct {
	name     string
	expected int
	edits    []edit
	flags    []string
}

// edit replaces a text that occurs once in a file below nodes. In the replacement, … stands for that text.
type edit struct{ file, text, replacement string }

func worse(name string, edits ...edit) change { return change{name, exit.Unexpected, edits, nil} }

// harmless returns a change that alters the schedule of runs, but not what clients can expect.
func harmless(name string, edits ...edit) change {
	return change{"harmless-" + name, exit.OK, edits, nil}
}

var changes = []change{
	{"patient-elections", exit.Unexpected, nil, []string{"--defect", "consensus/patientElections"}},
	worse("silent-peer-never-down", edit{"membership/membership.go",
		"member.Failures > failuresAllowed || m.config.DownWhenRefused", "(…)"}),
	worse("sync-age-by-wall-clock",
		edit{"distro/distro.go", "sent.Sub(d.delays.began).Milliseconds()", "sent.UnixMilli()"},
		edit{"distro/receive.go", "late, ticket := d.delays.of(",
			"late := max(time.Since(time.UnixMilli(request.RunningMillis)), 0)\n_, ticket := d.delays.of("}),
	worse("serves-before-catch-up", edit{"node/node.go", "catchUp(ctx, sources{", "go …"}),
	worse("restore-not-pushed",
		edit{"registry/await.go", "changed(s *service) {", "…\nif r.restoring {\ns.view = nil\nreturn\n}"},
		edit{"registry/command.go", "merged := defect.On(SnapshotMerged)",
			"r.restoring = true\ndefer func() { r.restoring = false }()\n…"},
		edit{"registry/registry.go", "mu sync.RWMutex", "…\nrestoring bool"}),
	worse("retry-unknown-outcome", edit{"consensus/apply.go", "if n.raft.State() == raft.Leader {", `for {
			if answer, err = n.applyOnce(ctx, command); err == nil || !sleep(ctx, n.config.CommitInterval) {
				return answer, err
			}
		}
	}

	func (n *Node) applyOnce(ctx context.Context, command []byte) (any, error) {
		…`}),

	harmless("later-start", edit{"node/node.go", "listeners, err := listen(", "time.Sleep(3 * time.Millisecond)\n…"}),
	harmless("election-timeout", edit{"consensus/consensus.go",
		"config.ElectionTimeout, time.Second", "…-7*time.Millisecond"}),
	harmless("commit-interval", edit{"consensus/consensus.go", "CommitInterval, 100*", "CommitInterval, 97*"}),
	harmless("apply-in-goroutine", edit{"consensus/apply.go", "future := n.raft.Apply(command, n.config.Timeout)",
		"queued := make(chan raft.ApplyFuture)\ngo func() {\n…\nqueued <- future\n}()\nfuture := <-queued"}),
	harmless("reverse-targets", edit{"distro/distro.go", "for _, t := range d.peers {\n\t\td.start(t)",
		"for _, t := range slices.Backward(d.peers) {\nd.start(t)"}),
	harmless("sync-delay", edit{"distro/distro.go", "config.SyncDelay, time.Second", "…-10*time.Millisecond"}),
	harmless("verify-interval", edit{"distro/distro.go", "VerifyEvery, 5*time.Second", "…-20*time.Millisecond"}),
	harmless("report-phase", edit{"membership/membership.go", "pause := m.config.FirstReport", "… + time.Millisecond"}),
	harmless("backoff", edit{"rpc/pool.go", "backoffBase = 200", "backoffBase = 195"}),
	harmless("push-delay", edit{"registry/await.go", "s.key, r.options.Profile.pushDelay()", "…*99/100"}),
}

// apply makes the edited files of all changes in tree equal to those in base, except for this change.
func (c change) apply(base, tree string) error {
	files := map[string]string{}
	for _, other := range changes {
		for _, e := range other.edits {
			content, err := os.ReadFile(filepath.Join(base, "nodes", e.file))
			if err != nil {
				return err
			}
			files[e.file] = string(content)
		}
	}
	for _, e := range c.edits {
		if count := strings.Count(files[e.file], e.text); count != 1 {
			return fmt.Errorf("%s: nodes/%s must contain %q once, got %d times", c.name, e.file, e.text, count)
		}
		files[e.file] = strings.Replace(files[e.file], e.text, strings.ReplaceAll(e.replacement, "…", e.text), 1)
	}
	for file, content := range files {
		if err := os.WriteFile(filepath.Join(tree, "nodes", file), []byte(content), 0o666); err != nil {
			return err
		}
	}
	return nil
}
