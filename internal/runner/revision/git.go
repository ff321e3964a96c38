package revision

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"muster/model/run"
)

// repository says where a git command runs.
type repository struct {
	// tree is a work tree, or a folder in it.
	tree string
	// objects and index, if set, replace the git folder and the index file that git would find from there.
	objects, index string
}

// location returns the arguments that make git use the repository.
func (r repository) location() []string {
	if r.objects == "" {
		return []string{"-C", r.tree}
	}
	return []string{"-C", r.tree, "--git-dir", r.objects, "--work-tree", "."}
}

// command returns a git command that cannot fetch, and leaves nothing in the repository.
func (r repository) command(ctx context.Context, arguments ...string) *exec.Cmd {
	all := r.location()
	for _, setting := range []string{
		"core.splitIndex=false", "core.sparseCheckout=false", "core.fsmonitor=false", "core.hooksPath=" + os.DevNull,
		// Git LFS then uses the objects that it has, and leaves pointers for the others.
		"lfs.url=file://" + os.DevNull, "lfs.skipDownloadErrors=true",
	} {
		all = append(all, "-c", setting)
	}
	command := exec.CommandContext(ctx, "git", append(all, arguments...)...)
	// Within a hook, these name the hook's repository, and make git take any folder for its root.
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains([]string{"GIT_DIR", "GIT_COMMON_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"}, name)
	})
	// A partial clone would fetch what it lacks. Releases of git before 2024 know only the second variable.
	command.Env = append(command.Env, "GIT_NO_LAZY_FETCH=1", "GIT_ALLOW_PROTOCOL=")
	if r.index != "" {
		command.Env = append(command.Env, "GIT_INDEX_FILE="+r.index)
	}
	return command
}

// git runs a git command and returns its output.
func (r repository) git(ctx context.Context, arguments ...string) (string, error) {
	return output(r.command(ctx, arguments...), "git "+arguments[0])
}

// output runs a command and returns its output without the last newline. An error has its name and its standard error.
func output(command *exec.Cmd, name string) (string, error) {
	var stderr strings.Builder
	command.Stderr = &stderr
	text, err := command.Output()
	if err != nil && stderr.Len() > 0 {
		err = fmt.Errorf("%s: %s", name, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSuffix(string(text), "\n"), err
}

// line returns a git command for the user's shell.
func (r repository) line(arguments ...string) string {
	return run.CommandLine(slices.Concat([]string{"git"}, r.location(), arguments)...)
}
