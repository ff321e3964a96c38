package open

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/fit"
	"muster/model/cache"
	"muster/model/progress"
	"muster/model/run"
	"muster/model/words"
	"muster/scenarios"
)

// try has a client make each call once, on a new cluster of a system file or on its running one. Its error says what
// is wrong with the file or the adapter.
func (s *System) try(ctx context.Context, log io.Writer) error {
	defer progress.IfSlow(log, "checking the system file and its adapter …")()
	calm, err := scenarios.Find("calm")
	if err != nil {
		return err
	}
	calm.Load.Subscribers = 1
	d := s.Description
	d.Server.Settings.Production = true // a failure must be one of the file or the adapter
	if calm, _, err = fit.Adapt(d, calm); err != nil {
		return err
	}
	if !d.Can.StartNodes {
		calm.Load.WarmUp = time.Millisecond // the nodes have started long ago
	}
	bounds := calm.Bounds.OrDefaults()
	patience := min(2*bounds.Sync, (bounds.Sync+bounds.UnhealthyAfter)/2) // an instance must not expire meanwhile

	calm.Lasts += 10 * patience // the clients exit when they are done
	resolved, err := scenarios.Resolve(calm, 1)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "muster-check-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	folder, stage := run.Folder(scratch), s.NewStage(simulated.Options{})
	ran, err := execution.Drive(ctx, trialStage{stage, patience}, resolved, folder)
	unclosed := stage.Close()
	if err = s.diagnose(folder, ran, err); err == nil || ctx.Err() != nil {
		return cmp.Or(ctx.Err(), unclosed)
	}
	kept, lost := keepFailedCheck(scratch, s.Spec.Slug())
	if lost != nil {
		return fmt.Errorf("%s failed its first check: %w\nThe logs of that run could not be kept: %v",
			s.Spec.System, err, lost)
	}
	return fmt.Errorf("%s failed its first check: %w\nThe logs of that run are in %s", s.Spec.System, err, kept)
}

// keepFailedCheck copies a trial's folder to the user's cache, and returns the copy. It replaces the previous one
// of that name, so that failures do not pile up.
func keepFailedCheck(folder, name string) (string, error) {
	kept, err := cache.Path("failed-checks", name)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(filepath.Dir(kept), 0o700); err != nil {
		return "", err
	}
	// Another muster may do the same, so only whole folders are moved in and out.
	work, err := os.MkdirTemp(filepath.Dir(kept), ".new-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(work)
	copied := filepath.Join(work, "copy")
	if err := os.CopyFS(copied, os.DirFS(folder)); err != nil {
		return "", err
	}
	for attempt := 0; ; attempt++ {
		if err := os.Rename(copied, kept); !errors.Is(err, fs.ErrExist) {
			return kept, err
		}
		err := os.Rename(kept, filepath.Join(work, fmt.Sprint("old-", attempt)))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
	}
}

// trialStage is a stage whose clients only try each call.
type trialStage struct {
	execution.Stage
	patience time.Duration
}

func (t trialStage) Boot(ctx context.Context, d execution.Deployment, r *execution.Recorder) ([]run.Machine, error) {
	d.Trial = t.patience
	return t.Stage.Boot(ctx, d, r)
}

// diagnose returns the problem that a trial shows, or nil. ended is the error from running it.
func (s *System) diagnose(folder run.Folder, ran run.Run, ended error) error {
	end := ran.Ending()
	if end.Kind != run.Exited {
		return cmp.Or(ended, errors.New("the clients did not finish"))
	}
	lines, _ := folder.ReadLogs(end.Machine) // a program that printed nothing may have no log
	for _, line := range lines {
		if event, ok := run.ParseNodeEvent(end.Machine, line); ok && event.Name == run.EventTrial {
			if problem := event.Text("problem"); problem != "" {
				return errors.New(words.OneLine(problem))
			}
			return s.checkLeader(folder)
		}
	}
	return fmt.Errorf("the program on %s exited: %s%s", end.Machine, end.Reason, excerpt(lines))
}

// excerpt returns the first lines of a log, which usually name the cause of an early exit.
func excerpt(lines []run.LogLine) string {
	const maxLines = 8
	var text strings.Builder
	for _, line := range lines[:min(len(lines), maxLines)] {
		fmt.Fprintf(&text, "\n    %s", words.Elided(line.Text, 200))
	}
	return text.String()
}

// checkLeader returns an error if the system promises a leader, and none showed in the logs of a run.
func (s *System) checkLeader(folder run.Folder) error {
	file := s.Spec.File()
	events, err := folder.NodeEvents()
	switch {
	case err != nil || !s.Design.Leads || !s.Can.StartNodes:
		return err
	case slices.ContainsFunc(events, func(e run.NodeEvent) bool {
		return e.Name == run.EventRaftState && e.Text("state") == "leader"
	}):
		return nil
	case file.Log.Leader == "":
		return errors.New("it promises a leader, but no node logged the event raft.state as one; set log.leader")
	}
	return fmt.Errorf("it promises a leader, but no line that a node printed matches log.leader, `%s`", file.Log.Leader)
}
