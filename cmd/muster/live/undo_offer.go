package live

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/runbook"
	"muster/model/secret"
	"muster/scenarios"
)

// UndoChoice says what to do with the undo commands and the data that earlier runs have left.
type UndoChoice string

// The choices. The zero value asks the user, if there is one, and otherwise lists what is left.
const (
	UndoList    UndoChoice = "list"
	UndoRun     UndoChoice = "run"
	UndoDiscard UndoChoice = "discard"
)

// UndoOffer deals with the undo commands and the data that a killed muster, or a failure, has left.
type UndoOffer struct {
	Choice UndoChoice
	// Target, if not empty, limits Choice to the cluster with these addresses. What is left of other clusters is only
	// listed.
	Target []string
	// Login is that of the flags, for removing data.
	Login scenarios.Login
	// Answers is where the user types. It is nil if there is nobody to ask.
	Answers io.Reader
	Output  io.Writer
}

// Make lists what is left and applies the choice. It returns how many commands and runs with data there were, and how
// many commands for Target are left.
func (o UndoOffer) Make(ctx context.Context) (found, left int, _ error) {
	journals, unreadable := runbook.Abandoned()
	failed := []error{o.unlessUnasked(unreadable)}
	secrets := secret.OfEnvironment(os.Environ())
	var answers *bufio.Scanner
	if o.Answers != nil {
		answers = bufio.NewScanner(o.Answers)
	}
	for _, j := range journals {
		found += len(j.Undo)
		fmt.Fprintf(o.Output, "The run of %s on %s did not undo its faults. These commands are left:\n",
			j.Began.Format(time.DateTime), strings.Join(j.Target, ","))
		for _, c := range j.Undo {
			fmt.Fprintf(o.Output, "  %s    # in %s\n", c.Shown(secrets), c.Folder)
		}
		choice := o.choose(ctx, j.Target, "Run them now? [y]es, [n]ot now, [d]iscard them: ", answers)
		failed = append(failed, o.apply(ctx, choice, j, secrets))
		if o.concerns(j.Target) {
			left += len(j.Undo)
		}
		failed = append(failed, j.Close())
	}
	runs, err := o.offerData(ctx, answers) // only a cluster that is restored can remove its data
	return found + runs, left, errors.Join(append(failed, err, ctx.Err())...)
}

// unlessUnasked returns an error if the user has made a choice. Otherwise it only prints it.
func (o UndoOffer) unlessUnasked(err error) error {
	if err != nil && o.Choice == "" {
		fmt.Fprintln(o.Output, "muster:", err)
		return nil
	}
	return err
}

// concerns reports whether Choice applies to the cluster with some addresses.
func (o UndoOffer) concerns(cluster []string) bool {
	isNamed := func(address string) bool { return slices.Contains(o.Target, address) }
	return len(o.Target) == 0 || slices.ContainsFunc(cluster, isNamed)
}

// choose returns the choice for the cluster with some addresses. answers is nil if there is nobody to ask.
func (o UndoOffer) choose(ctx context.Context, cluster []string, question string, answers *bufio.Scanner) UndoChoice {
	switch {
	case o.Choice == "" && answers != nil:
		return o.ask(ctx, question, answers)
	case !o.concerns(cluster):
		return UndoList
	}
	return o.Choice
}

// ask returns the user's choice. Anything but a clear answer changes nothing.
func (o UndoOffer) ask(ctx context.Context, question string, answers *bufio.Scanner) UndoChoice {
	if ctx.Err() != nil {
		return UndoList
	}
	fmt.Fprint(o.Output, question)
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

func (o UndoOffer) apply(ctx context.Context, choice UndoChoice, j *runbook.Journal, secrets []secret.Secret) error {
	switch choice {
	case UndoDiscard:
		fmt.Fprintln(o.Output, "Discarded.")
		return j.Discard()
	case UndoRun:
		err := j.Replay(ctx, func(c runbook.Command) error {
			fmt.Fprintln(o.Output, "$", c.Shown(secrets))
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
		fmt.Fprintln(o.Output, "The faults are undone.")
		return nil
	}
	fmt.Fprintln(o.Output, "muster live --undo run runs them, and muster live --undo discard forgets them.")
	return nil
}
