package gocommand

import (
	"context"
	"fmt"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"muster/model/progress"
)

// Quick is an environment that saves the Go compiler a seventh of its CPU time. It turns garbage collection off below a
// limit that few packages reach.
var Quick = []string{"GOGC=off", "GOMEMLIMIT=512MiB"}

// fewCores is how many cores the packages of a build keep busy. Compilers with several threads would only compete.
const fewCores = 2

// Build runs a go build or a go test -c, with the settings that take the least CPU time. Meanwhile, the lines of
// progress.IfSlow give the program's name and count its packages. The error is that of Output.
func Build(ctx context.Context, name string, command *exec.Cmd) error {
	counting, cancel := context.WithCancel(ctx)
	defer cancel()
	list := listingOf(command)
	defer progress.Track(func() string { return "building " + name + ", " + countPackages(counting, list) })()

	command.Env = slices.Concat(Quick, command.Environ()) // the user's own values win
	if cores := runtime.GOMAXPROCS(0); cores <= fewCores {
		command.Args = slices.Insert(command.Args, 2, "-p", strconv.Itoa(cores))
		command.Env = append(command.Env, "GOMAXPROCS=1")
	}
	_, err := Output(command)
	return err
}

// listing is a go list that prints for each package of a build whether it has yet to be compiled.
type listing struct {
	program, dir           string
	arguments, environment []string
}

// listingOf returns the listing for a build. Counting the lines of -v would cost less, but go test prints none, and go
// build none for cached packages.
func listingOf(build *exec.Cmd) listing {
	arguments := []string{"list", "-e", "-deps", "-f", "{{.Stale}}"}
	if build.Args[1] == "test" {
		arguments = append(arguments, "-test")
	}
	for i := 2; i < len(build.Args); i++ {
		switch argument := build.Args[i]; {
		case argument == "-o":
			i++
		case argument != "-c" && !strings.HasPrefix(argument, "-vet="):
			arguments = append(arguments, argument)
		}
	}
	return listing{build.Path, build.Dir, arguments, build.Environ()}
}

// countPackages says how far a build has got. It takes about a CPU second for a thousand packages.
func countPackages(ctx context.Context, l listing) string {
	command := exec.CommandContext(ctx, l.program, l.arguments...)
	command.Dir, command.Env = l.dir, l.environment
	listed, err := Output(command)
	if err != nil {
		return "compiling" // the build reports the cause
	}
	done := strings.Count(listed, "false")
	return fmt.Sprintf("%d of %d packages compiled", done, done+strings.Count(listed, "true"))
}
