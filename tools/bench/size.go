package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"muster/checker"
	"muster/model/markdown"
	"muster/model/run"
)

// size simulates each scenario of production size in a process of its own, and prints what that has cost, with
// judging and the report.
func (b *bench) size(ctx context.Context) error {
	files, err := filepath.Glob("tools/bench/sizes/*.yaml")
	if err != nil {
		return err
	}
	if err := b.record(".", filepath.Join(b.out, "calm"), "simulate", "calm"); err != nil { // builds the guests
		return err
	}
	fmt.Print(markdown.Header("scenario", "CPU s:", "peak memory, MB:", "folder, MB:", "report, MB:", "verdicts"))
	for _, file := range files {
		if name := strings.TrimSuffix(filepath.Base(file), ".yaml"); b.only.MatchString(name) {
			if err := b.sizeOf(ctx, name, file); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return nil
}

func (b *bench) sizeOf(ctx context.Context, name, file string) error {
	out := filepath.Join(b.out, name)
	if err := os.RemoveAll(out); err != nil {
		return err
	}
	command := exec.CommandContext(ctx, b.muster, "simulate", file, "--jobs", "1", "--seed", fmt.Sprint(b.seed),
		"--out", out)
	output, failure := command.CombinedOutput()
	folders, err := run.Find(out)
	if err != nil {
		return fmt.Errorf("%w\n%s", errors.Join(failure, err), output)
	}
	verdicts, err := checker.ReadVerdicts(folders[0])
	if err != nil {
		return fmt.Errorf("%w\n%s", errors.Join(failure, err), output)
	}
	var outcomes []string
	for _, v := range verdicts {
		outcomes = append(outcomes, fmt.Sprintf("%s %s", v.Property, v.Outcome))
	}
	var total, report int64
	err = filepath.WalkDir(string(folders[0]), func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		total += info.Size()
		if entry.Name() == run.ReportFile {
			report = info.Size()
		}
		return nil
	})
	if err != nil {
		return err
	}
	state := command.ProcessState
	peak := float64(state.SysUsage().(*syscall.Rusage).Maxrss)
	if runtime.GOOS != "darwin" { // which counts bytes
		peak *= 1024
	}
	fmt.Print(markdown.Row(name, wholeSeconds(cpuTime(state)), math.Round(peak/1e6), math.Round(float64(total)/1e6),
		fmt.Sprintf("%.1f", float64(report)/1e6), strings.Join(outcomes, ", ")))
	return failure
}
