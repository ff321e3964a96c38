package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/model/run"
	"muster/reports"
)

// server is a third-party server that bugs are written for.
type server struct {
	// modules maps the folders of its checkout to their modules. Bugs edit the one in the folder main.
	modules       map[string]string
	main, version string
	// flags select the release, and edited the checkout in a folder.
	flags  []string
	edited func(folder string) []string
}

// serverNamed returns the server whose bugs are in a folder of that name.
func serverNamed(name string) (server, error) {
	registry := func(folder string) []string { return []string{"--registry", name + "@" + folder} }
	switch name {
	case "etcd":
		const etcd = "go.etcd.io/etcd/"
		return server{map[string]string{
			"server": etcd + "server/v3", "api": etcd + "api/v3", "pkg": etcd + "pkg/v3",
			"client/pkg": etcd + "client/pkg/v3", "client/v3": etcd + "client/v3",
		}, "server", "v3.6.16", registry("3.6.16"), registry}, nil
	case "nats":
		return server{map[string]string{
			".": "github.com/nats-io/nats-server/v2",
		}, ".", "v2.15.2", registry("2.15.2"), registry}, nil
	case "discovery":
		system := []string{"--system", "examples/discovery/system.yaml"}
		return server{map[string]string{".": "github.com/bilibili/discovery"}, ".", "v1.2.0", system,
			func(folder string) []string {
				return append(system, "--node", filepath.Join(folder, "cmd", "discovery"))
			}}, nil
	}
	return server{}, fmt.Errorf("unknown server %q; choose etcd, nats or discovery", name)
}

// servers searches once for each bug in FOLDER/SERVER/NAME.json.
func (b *bench) servers(ctx context.Context, folders []string) (string, error) {
	if len(folders) != 1 {
		return "", errors.New("servers needs one folder with bugs")
	}
	files, err := filepath.Glob(filepath.Join(folders[0], "*", "*.json"))
	var results []result
	for i := 0; err == nil && i < len(files); i++ {
		name := filepath.Base(filepath.Dir(files[i])) + "/" + strings.TrimSuffix(filepath.Base(files[i]), ".json")
		if !b.only.MatchString(name) {
			continue
		}
		r := result{name: name, seed: b.seed + uint64(i)}
		if err = b.searchServer(ctx, files[i], &r); err == nil {
			log.Printf("%s: %s", name, cmp.Or(r.failure, "not found"))
			results = append(results, r)
		}
	}
	return b.table("bug", results), err
}

// searchServer plants the bug in a file, and searches until a case fails that passes on the release with three seeds.
// Neither the build nor those runs count as its time.
func (b *bench) searchServer(ctx context.Context, file string, r *result) error {
	s, err := serverNamed(path.Dir(r.name))
	if err != nil {
		return err
	}
	tree, out := filepath.Join(b.out, "checkouts", path.Dir(r.name)), filepath.Join(b.out, r.name)
	if err := cmp.Or(os.RemoveAll(out), s.checkOut(tree), plant(file, filepath.Join(tree, s.main))); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	explore := append(s.edited(tree), "--seed", fmt.Sprint(r.seed), "--jobs", "1", "--out", out)
	if _, err := b.runMuster(ctx, "explore", append(explore, "--for", "1ms")); err != nil { // it only builds
		return err
	}
	if !hasBegun(out) {
		return b.whyNoSearch(ctx, s, tree, r)
	}
	for seen := map[string]bool{}; r.cpu < b.limit; {
		limits := []string{"--for", (b.limit - r.cpu).String(), "--stop-after", fmt.Sprint(len(seen) + 1)}
		cpu, err := b.runMuster(ctx, "explore", append(limits, explore...))
		r.cpu += cpu
		saved, _ := filepath.Glob(filepath.Join(out, "*", "run*.json")) // the pattern is valid
		saved = slices.DeleteFunc(saved, func(scenario string) bool { return seen[scenario] })
		if err != nil || len(saved) == 0 {
			return err
		}
		seen[saved[0]] = true
		if err := os.RemoveAll(out + "-release"); err != nil {
			return err
		}
		control := slices.Concat(s.flags, []string{saved[0], "--seeds", "3", "--jobs", "1", "--out", out + "-release"})
		if _, err := b.runMuster(ctx, "simulate", control); err != nil {
			return err
		}
		if cleared, err := clears(out + "-release"); err != nil || cleared {
			return cmp.Or(err, r.describe(run.Folder(strings.TrimSuffix(saved[0], ".json"))))
		}
	}
	return nil
}

// whyNoSearch explains a search that has not begun. If a system file's server compiles with the bug, and a search of
// the release begins, the check before the search has found the bug. Otherwise it returns an error.
func (b *bench) whyNoSearch(ctx context.Context, s server, tree string, r *result) error {
	if _, err := outputOf(filepath.Join(tree, s.main), "go", "build", "./..."); err != nil {
		return fmt.Errorf("%s: %w", r.name, err)
	}
	out := filepath.Join(b.out, r.name) + "-release"
	_, err := b.runMuster(ctx, "explore", slices.Concat(s.flags, []string{"--for", "1ms", "--out", out}))
	if err != nil || !slices.Contains(s.flags, "--system") || !hasBegun(out) {
		return cmp.Or(err, fmt.Errorf("%s: the search does not begin; its output says why", r.name))
	}
	r.failure = "the system file's first check"
	return nil
}

// hasBegun reports whether a search has made its folder in out.
func hasBegun(out string) bool {
	found, _ := filepath.Glob(filepath.Join(out, "explore*")) // the pattern is valid
	return len(found) > 0
}

// clears reports whether the runs in a folder clear the release: none has a new violation, and at least one is as
// expected. Another seed may leave a property undecided.
func clears(out string) (passed bool, _ error) {
	files, _ := filepath.Glob(filepath.Join(out, "*", run.VerdictsFile)) // the pattern is valid
	for _, file := range files {
		made, err := reports.ReadResult(run.Folder(filepath.Dir(file)))
		violated := func(v checker.Verdict) bool { return v.Outcome == checker.Violated }
		if err != nil || slices.ContainsFunc(made.Unexpected(), violated) {
			return false, err
		}
		passed = passed || made.AsExpected()
	}
	return passed, nil
}

// describe sets the failure and the number of runs from a run that a search has saved.
func (r *result) describe(folder run.Folder) error {
	saved, err := reports.ReadResult(folder)
	if err != nil {
		return err
	}
	var violated []string
	for _, v := range saved.Unexpected() {
		if v.Outcome == checker.Violated {
			violated = append(violated, string(v.Property))
		}
	}
	r.failure = strings.Join(violated, ", ")
	_, err = fmt.Sscanf(filepath.Base(string(folder)), "run%d", &r.runs)
	return err
}

// runMuster runs a command, and returns its CPU time. Its output goes to the log, which also shows why it has failed.
func (b *bench) runMuster(ctx context.Context, name string, arguments []string) (time.Duration, error) {
	command := exec.CommandContext(ctx, b.muster, append([]string{name}, arguments...)...)
	command.Stdout, command.Stderr = os.Stderr, os.Stderr
	if err := command.Run(); command.ProcessState == nil {
		return 0, err
	}
	return cpuTime(command.ProcessState), ctx.Err()
}
