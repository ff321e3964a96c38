package live

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"muster/internal/runner/target"
	"muster/model"
	"muster/model/run"
)

// optionUncleaned names the option of a run that says why its clean-up has failed, if it has.
const optionUncleaned = "uncleaned"

// announce says where the clients of a load will write. The load has the scenario's names.
func (t *Target) announce(load model.Load) {
	fmt.Fprintf(t.options.Log, "the clients write to the namespace %s\n", t.Namespace())
	const renamed = "the scenario's namespace %q is %q in this run, so that yours is not changed\n"
	if load.Namespace != "" {
		fmt.Fprintf(t.options.Log, renamed, load.Namespace, t.Namespace())
	}
	for _, name := range target.OtherNamespaces(load) {
		fmt.Fprintf(t.options.Log, renamed, name, t.scope().Rename(name))
	}
}

// noteData completes the description of the run's data, and adds it to the journal. The load has the target's names.
func (t *Target) noteData(load model.Load, folder run.Folder) {
	t.data.API = t.options.Access.API
	t.data.LoginHash = t.data.HashLogin(t.options.Access)
	t.data.Load = load
	t.data.Began = time.Now()
	if !t.options.Journaled {
		return
	}
	absolute, err := filepath.Abs(string(folder))
	if err == nil {
		t.data.Folder = run.Folder(absolute)
		t.entry, err = target.NoteWrites(t.data)
	}
	if err != nil {
		fmt.Fprintf(t.options.Log, "muster: warning: if muster is killed, --undo cannot remove this run's data, "+
			"because the journal cannot be written: %v\n", err)
	}
}

// clean removes what the clients may have written. If that fails, the data stays in the journal.
func (t *Target) clean(ctx context.Context) error {
	cleaner := target.Cleaner{Workload: t.options.Workload, Environment: t.environment(), Log: t.options.Log}
	err := cleaner.Remove(ctx, t.data, &t.writes)
	switch {
	case t.entry == nil:
	case err != nil:
		t.entry.Keep()
		fmt.Fprintln(t.options.Log, "once all nodes work again, muster live --undo run removes the rest")
	default:
		err = t.entry.Forget()
	}
	t.entry = nil
	return err
}
