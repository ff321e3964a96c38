package live

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"muster/internal/runner/stage/ownership"
	"muster/internal/runner/stage/remains"
	"muster/model"
	"muster/model/run"
)

// WarnTo makes the stage write to log where its clients write, and what its clean-up could not remove. An error would
// not do, because a run that ends early reports only the first cause.
func (t *Target) WarnTo(log io.Writer) *Target {
	t.warnings = log
	return t
}

// Journaled makes the stage note in the user's state folder where its clients write, until it has removed that data.
// muster live --undo can then remove it if the program is killed. Call it before Boot.
func (t *Target) Journaled() *Target {
	t.isJournaled = true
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
		fmt.Fprintf(t.warnings, renamed, name, t.scope().Rename(name))
	}
}

// noteData completes the description of the run's data, and adds it to the journal. The load has the target's names.
func (t *Target) noteData(load model.Load, folder run.Folder) {
	t.data.API = t.access.API
	t.data.LoginHash = t.data.HashLogin(t.access)
	t.data.Load = load
	t.data.Began = time.Now()
	if !t.isJournaled {
		return
	}
	absolute, err := filepath.Abs(string(folder))
	if err == nil {
		t.data.Folder = run.Folder(absolute)
		t.entry, err = remains.Note(t.data)
	}
	if err != nil {
		fmt.Fprintf(t.warnings, "muster: warning: if muster is killed, --undo cannot remove this run's data, "+
			"because the journal cannot be written: %v\n", err)
	}
}

// clean removes what the clients may have written. If that fails, the data stays in the journal.
func (t *Target) clean(ctx context.Context) error {
	cleaner := remains.Cleaner{
		Workload: t.workload, Environment: append(environment(t.login), t.access.Environment()...), Log: t.warnings,
	}
	err := cleaner.Remove(ctx, t.data, &t.writes)
	switch {
	case t.entry == nil:
	case err != nil:
		t.entry.Keep()
		fmt.Fprintln(t.warnings, "once the cluster works again, muster live --undo run removes the rest")
	default:
		err = t.entry.Forget()
	}
	t.entry = nil
	return err
}
