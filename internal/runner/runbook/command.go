package runbook

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"muster/model/run"
	"muster/model/secret"
	"muster/registries/leftovers"
)

const (
	// outputLimit is how much of a command's output is kept, in bytes from its end.
	outputLimit = 64 << 10
	// killDelay is the time between SIGTERM and SIGKILL for a command that must end.
	killDelay = 2 * time.Second
)

// Command is a command line whose placeholders are filled in.
type Command struct {
	// Machine is muster's name for the node that it affects.
	Machine   string   `json:"machine"`
	Arguments []string `json:"arguments"`
	// Masked is Arguments without the values that may be secret. If it is nil, String derives it.
	Masked []string `json:"masked,omitempty"`
	// Folder is its working directory.
	Folder  string        `json:"folder"`
	Timeout time.Duration `json:"timeout_ns"`
}

// String returns the command as it would be typed into a shell, without the values that may be secret.
func (c Command) String() string {
	if c.Masked == nil {
		c.Masked = secret.Masked.Command(c.Arguments)
	}
	return run.CommandLine(c.Masked...)
}

// Shown is like String, but also hides the secrets of an environment; see secretsOf.
func (c Command) Shown(secrets []secret.Secret) string {
	return secret.NewSet(secretsOf(secrets, c.String())...).Hide(c.String())
}

// errNotStarted is wrapped by the error of a command that certainly did nothing.
var errNotStarted = errors.New("did not start")

// Execute runs the command with muster's environment, and returns the end of its output. It ends the command and its
// children at the time limit, or when ctx ends. Neither result contains the given secrets or the command's own.
func (c Command) Execute(ctx context.Context, given []secret.Secret) (output string, err error) {
	own := secret.Collect(func(collect secret.Replacer) { collect.Command(c.Arguments) })
	secrets := secret.NewSet(slices.Concat(secretsOf(given, c.String()), own)...)
	output, err = c.execute(ctx, secrets)
	if err == nil {
		return output, nil
	}
	last := ""
	if text := strings.TrimSpace(output); text != "" {
		last = fmt.Sprintf("; its last output: %.300q", text[strings.LastIndexByte(text, '\n')+1:])
	}
	return output, fmt.Errorf("%s: %w%s", c.Shown(given), err, last)
}

func (c Command) execute(ctx context.Context, secrets *secret.Set) (string, error) {
	// With a pipe, a server that the command leaves running would die of SIGPIPE, as would the command if muster did.
	printed, err := os.CreateTemp("", "muster-command-")
	if err != nil {
		return "", fmt.Errorf("%w: %v", errNotStarted, err)
	}
	defer printed.Close()
	_ = os.Remove(printed.Name()) // a leftover file is only readable by this user

	ctx, cancel := context.WithTimeoutCause(ctx, c.Timeout, fmt.Errorf("did not finish within %v", c.Timeout))
	defer cancel()
	command := exec.CommandContext(ctx, c.Arguments[0], c.Arguments[1:]...)
	command.Dir, command.Stdout, command.Stderr = c.Folder, printed, printed
	command.Env = leftovers.Unconfined(command.Environ()) // a server that it restarts must outlive muster
	// In its own session, the command does not receive Ctrl-C. The session also makes a prompt for a password fail
	// instead of hang.
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGTERM) }
	command.WaitDelay = killDelay
	if err := command.Start(); err != nil {
		return "", fmt.Errorf("%w: %v", errNotStarted, err)
	}
	// The errors are not wrapped, because other code takes an error of package exec for a failure of muster's host.
	if err = command.Wait(); err != nil && ctx.Err() != nil {
		_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL) // no child may be left
		err = errors.New(context.Cause(ctx).Error())
	} else if err != nil {
		err = errors.New(err.Error())
	}
	return tail(printed, secrets), err
}

// tail returns the last outputLimit bytes of a file, without the secrets.
func tail(file *os.File, secrets *secret.Set) string {
	info, err := file.Stat()
	if err != nil {
		return "(the output is lost: " + err.Error() + ")"
	}
	// Read more than is kept, so that a secret is found even if the cut divides it.
	skipped := max(0, info.Size()-outputLimit)
	before := min(skipped, int64(secrets.Lookbehind()))
	text, err := io.ReadAll(io.NewSectionReader(file, skipped-before, before+outputLimit))
	if err != nil {
		return "(the output is lost: " + err.Error() + ")"
	}
	kept := strings.ToValidUTF8(secrets.HideFrom(string(text), int(before)), "\uFFFD")
	if skipped > 0 {
		return fmt.Sprintf("(%d bytes omitted)\n%s", skipped, kept)
	}
	return kept
}
