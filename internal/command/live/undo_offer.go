package live

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"muster/internal/command/live/runbook"
)

// UndoChoice says what to do with the undo commands that earlier runs have left.
type UndoChoice string

// The choices. The zero value asks the user, if there is one, and otherwise lists the commands.
const (
	UndoList    UndoChoice = "list"
	UndoRun     UndoChoice = "run"
	UndoDiscard UndoChoice = "discard"
)

// UndoOffer deals with the undo commands that a killed muster, or a failed command, has left.
type UndoOffer struct {
	Choice UndoChoice
	// Target, if not empty, limits Choice to the cluster with these addresses. Commands for other clusters are only
	// listed.
	Target []string
	// Answers is where the user types. It is nil if there is nobody to ask.
	Answers io.Reader
	Output  io.Writer
}

// Make lists the commands and applies the choice. It returns how many commands there were, and how many for Target are
// left.
func (o UndoOffer) Make(ctx context.Context) (found, left int, _ error) {
	journals, unreadable := runbook.Abandoned()
	var failed []error
	if o.Choice != "" {
		failed = append(failed, unreadable)
	} else if unreadable != nil {
		fmt.Fprintln(o.Output, "muster:", unreadable)
	}
	secrets := runbook.SecretsOf(os.Environ())
	var answers *bufio.Scanner
	if o.Answers != nil {
		answers = bufio.NewScanner(o.Answers)
	}
	for _, j := range journals {
		found += len(j.Undo)
		fmt.Fprintf(o.Output, "The run of %s on %s did not undo its faults. These commands are left:\n",
			j.Began.Format(time.DateTime), strings.Join(j.Target, ","))
		for _, c := range j.Undo {
			fmt.Fprintf(o.Output, "  %s    # in %s\n", secrets.Hide(c.String()), c.Folder)
		}
		choice, concerned := o.Choice, len(o.Target) == 0 || j.Concerns(o.Target)
		switch {
		case choice == "" && answers != nil:
			choice = o.ask(ctx, answers)
		case !concerned:
			choice = UndoList
		}
		failed = append(failed, o.apply(ctx, choice, j, secrets))
		if concerned {
			left += len(j.Undo)
		}
		failed = append(failed, j.Close())
	}
	return found, left, errors.Join(append(failed, ctx.Err())...)
}

// ask returns the user's choice. Anything but a clear answer keeps the commands.
func (o UndoOffer) ask(ctx context.Context, answers *bufio.Scanner) UndoChoice {
	if ctx.Err() != nil {
		return UndoList
	}
	fmt.Fprint(o.Output, "Run them now? [y]es, [n]ot now, [d]iscard them: ")
	typed := make(chan string, 1)
	go func() {
		answers.Scan()
		typed <- strings.ToLower(strings.TrimSpace(answers.Text()))
	}()
	select {
	case <-ctx.Done():
		fmt.Fprintln(o.Output)
	case answer := <-typed:
		switch answer {
		case "y", "yes":
			return UndoRun
		case "d", "discard":
			return UndoDiscard
		}
	}
	return UndoList
}

func (o UndoOffer) apply(ctx context.Context, choice UndoChoice, j *runbook.Journal, secrets runbook.Secrets) error {
	switch choice {
	case UndoDiscard:
		fmt.Fprintln(o.Output, "Discarded.")
		return j.Discard()
	case UndoRun:
		err := j.Replay(ctx, func(c runbook.Command) error {
			fmt.Fprintln(o.Output, "$", secrets.Hide(c.String()))
			output, err := c.Execute(context.WithoutCancel(ctx), secrets)
			for line := range strings.Lines(output) {
				fmt.Fprintln(o.Output, strings.TrimRight(line, "\n"))
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("%w\nthe failed commands are kept; once the cluster is restored, "+
				"remove them with: muster live --undo discard", err)
		}
		fmt.Fprintln(o.Output, "Undone.")
		return nil
	}
	fmt.Fprintln(o.Output, "muster live --undo run runs them, and muster live --undo discard forgets them.")
	return nil
}
