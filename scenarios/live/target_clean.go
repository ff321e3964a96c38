package live

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os/exec"
	"strings"
	"syscall"

	"muster/internal/base/visible"
	"muster/model/run"
)

// WarnTo makes the stage write to log what its clean-up could not remove. An error would not do, because a run that
// ends early reports only the first cause.
func (t *Target) WarnTo(log io.Writer) *Target {
	t.warnings = log
	return t
}

// clean removes what the clients may have written, and empties the run's namespace.
func (t *Target) clean(ctx context.Context) error {
	written, doubtful, err := t.writes.toRevert()
	if err != nil {
		return err
	}
	var problems []string
	for _, namespace := range doubtful {
		problems = append(problems, "the namespace "+namespace+" is kept, because it may have existed before the run")
	}
	output, err := t.runCleanUp(ctx, written)
	failure := fmt.Sprintf("%v: %s", err, bytes.TrimSpace(output))
	for line := range strings.Lines(string(output)) {
		event, _ := run.ParseNodeEvent(targetClients, run.LogLine{Text: line})
		switch event.Text("level") {
		case slog.LevelWarn.String():
			problems = append(problems, cmp.Or(event.Text("error"), event.Name))
		case slog.LevelError.String():
			failure = cmp.Or(event.Text("error"), failure)
		}
	}
	if err != nil {
		problems = append(problems, failure)
	}
	for _, problem := range problems {
		fmt.Fprintf(t.warnings, "muster: warning: the clean-up of the namespace %s is incomplete: %s\n",
			t.namespace, visible.OneLine(problem))
	}
	if err != nil {
		return fmt.Errorf("emptying the namespace %s of the target: %s", t.namespace, visible.OneLine(failure))
	}
	return nil
}

// runCleanUp runs the workload's clean-up, and returns its log.
func (t *Target) runCleanUp(ctx context.Context, written []byte) ([]byte, error) {
	arguments := append([]string{"--nodes", t.nodes, "--clean", t.namespace, "--written"}, t.workloadFlags()...)
	if also := t.scenarioLoad.ServersAlsoIn; also != "" {
		arguments = append(arguments, "--also-in", also)
	}
	if t.driver != nil || !t.access.API.Administers() {
		load, err := json.Marshal(t.scenarioLoad) // these clients cannot list services
		if err != nil {
			return nil, err
		}
		arguments = append(arguments, "--load", string(load))
	}
	command := exec.CommandContext(ctx, t.workload, arguments...)
	command.Env, command.Stdin = append(environment(t.login), t.access.Environment()...), bytes.NewReader(written)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not end the clean-up
	return command.CombinedOutput()
}
