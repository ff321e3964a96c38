package live

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os/exec"
	"strings"
	"syscall"

	"muster/internal/base/visible"
	"muster/internal/stage/ownership"
	"muster/model"
	"muster/model/run"
)

// WarnTo makes the stage write to log where its clients write, and what its clean-up could not remove. An error would
// not do, because a run that ends early reports only the first cause.
func (t *Target) WarnTo(log io.Writer) *Target {
	t.warnings = log
	return t
}

// announce says where the clients of a load will write. The load has the scenario's names.
func (t *Target) announce(load model.Load) {
	fmt.Fprintf(t.warnings, "the clients write to the namespace %s\n", t.Namespace())
	const renamed = "the scenario's namespace %q is %q in this run, so that yours is not changed\n"
	if load.Namespace != "" {
		fmt.Fprintf(t.warnings, renamed, load.Namespace, t.Namespace())
	}
	for _, name := range ownership.OtherNamespaces(load) {
		fmt.Fprintf(t.warnings, renamed, name, t.scope.Rename(name))
	}
}

// clean removes what the clients may have written, and empties the run's namespaces.
func (t *Target) clean(ctx context.Context) error {
	written, err := t.writes.toRevert(t.scope)
	if err != nil {
		t.warnIncomplete(t.Namespace(), err.Error())
	}
	err = errors.Join(err, t.empty(ctx, t.Namespace(), written))
	if also := t.scenarioLoad.ServersAlsoIn; also != "" && t.listsServices() {
		err = errors.Join(err, t.empty(ctx, also, nil)) // only its empty service is left
	}
	return err
}

// listsServices reports whether the clients can list and delete a namespace's services.
func (t *Target) listsServices() bool { return t.system.Can.SpeakNacos && t.access.API.Administers() }

func (t *Target) warnIncomplete(namespace, problem string) {
	fmt.Fprintf(t.warnings, "muster: warning: the clean-up of the namespace %s is incomplete: %s\n",
		visible.OneLine(namespace), visible.OneLine(problem))
}

// empty reverts writes, and removes what one of the run's namespaces still lists.
func (t *Target) empty(ctx context.Context, namespace string, written []byte) error {
	var problems []string
	output, err := t.runCleanUp(ctx, namespace, written)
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
	if len(problems) == 0 {
		fmt.Fprintf(t.warnings, "cleaned up the namespace %s\n", visible.OneLine(namespace))
	}
	for _, problem := range problems {
		t.warnIncomplete(namespace, problem)
	}
	if err != nil {
		return fmt.Errorf("emptying the namespace %s of the target: %s", namespace, visible.OneLine(failure))
	}
	return nil
}

// runCleanUp runs the workload's clean-up, and returns its log.
func (t *Target) runCleanUp(ctx context.Context, namespace string, written []byte) ([]byte, error) {
	arguments := append([]string{"--nodes", t.nodes, "--clean", namespace, "--written"}, t.workloadFlags()...)
	if also := t.scenarioLoad.ServersAlsoIn; also != "" {
		arguments = append(arguments, "--also-in", also)
	}
	if !t.listsServices() {
		load, err := json.Marshal(t.scenarioLoad)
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
