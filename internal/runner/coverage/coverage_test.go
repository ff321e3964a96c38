package coverage_test

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/coverage"
	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/guest"
)

const subject = "./testdata/subject"

var libraries = coverage.Packages{"go.yaml.in/yaml/v3", "golang.org/x/mod/modfile"}

func build(t *testing.T) guest.Program {
	built, err := guest.Build(t.Context(), guest.Options{Package: subject, Cache: "../../../build/guests"})
	require.NoError(t, err)
	return built
}

// measure runs a program with one argument.
func measure(t *testing.T, built guest.Program, ps coverage.Packages, argument string) (coverage.Blocks, coverage.Set) {
	program, err := sim.Load(t.Context(), built)
	require.NoError(t, err)
	program, err = ps.Probe(t.Context(), program)
	require.NoError(t, err)
	w, err := sim.New(sim.Options{})
	require.NoError(t, err)
	defer w.Close()
	_, err = w.Boot("m", program, argument)
	require.NoError(t, err)
	require.NoError(t, w.Run(time.Second))
	var reached coverage.Set
	for _, hit := range w.Hits(program) {
		reached.Add(hit.Probe)
	}
	blocks, err := coverage.BlocksOf(t.Context(), program)
	require.NoError(t, err)
	return blocks, reached
}

// marked returns the subject's lines that end with a comment, such as main.go:12.
func marked(t *testing.T, comment string) (sites []string) {
	source, err := os.ReadFile(subject + "/main.go")
	require.NoError(t, err)
	for i, line := range strings.Split(string(source), "\n") {
		if strings.HasSuffix(line, " // "+comment) {
			sites = append(sites, fmt.Sprintf("main.go:%d", i+1))
		}
	}
	require.NotEmpty(t, sites)
	return sites
}

func TestLines(t *testing.T) {
	built := build(t)
	withoutSources := guest.Program{Name: built.Name, Path: built.Path, SHA256: built.SHA256}
	for _, program := range []guest.Program{built, withoutSources} {
		blocks, reached := measure(t, program, nil, "5")
		for comment, want := range map[string]bool{"runs": true, "never": false, "error": false} {
			for _, site := range marked(t, comment) {
				block, err := blocks.At(site)
				require.NoError(t, err)
				assert.Equal(t, want, block.In(reached), site)
			}
		}
	}
	blocks, _ := measure(t, built, nil, "5")
	for site, want := range map[string]string{
		marked(t, "dropped")[0]: "nothing calls Dropped",
		"main.go:1":             "the nearest block begins on line 15",
		"main.go":               "must be a file and a line",
		"decode.go:40":          "select its package with --coverpkg",
	} {
		_, err := blocks.At(site)
		assert.ErrorContains(t, err, want)
	}
}

func TestSummary(t *testing.T) {
	blocks, calm := measure(t, build(t), nil, "5")
	before := blocks.Summarize(calm, calm)
	require.Len(t, before.Rows, 1, "only the program's own module has probes")
	var text strings.Builder
	before.Print(&text)
	assert.Contains(t, text.String(), marked(t, "error")[0]+" in main\n")

	_, reached := measure(t, build(t), nil, "five")
	after, want := blocks.Summarize(calm, reached), before.Rows[0]
	want.UnderFaults, want.Missed = 1, want.Missed-1
	assert.Equal(t, coverage.Summary{Rows: []coverage.Row{want}}, after)
}

func TestUnrunNamesTheLargestPartsFirst(t *testing.T) {
	blocks, reached := measure(t, build(t), nil, "5")
	var names []string
	for _, part := range blocks.Unrun(reached) {
		names = append(names, part.String())
	}
	// The other branches only print or panic, and nothing calls Dropped.
	require.Equal(t, []string{"a branch of main (" + marked(t, "error")[0] + ")"}, names)
	all := blocks.Unrun(nil)
	require.Regexp(t, `^main \(main.go:\d+\)$`, all[0].String())
	require.Greater(t, all[0].Statements, all[1].Statements)
}

func output(t *testing.T, name string, arguments ...string) string {
	out, err := exec.Command(name, arguments...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return string(out)
}

func TestProfile(t *testing.T) {
	built, path := build(t), filepath.Join(t.TempDir(), "cover.out")
	_, err := coverage.Record(filepath.Join(path, "below"), nil)
	require.ErrorIs(t, err, os.ErrNotExist)
	profile, err := coverage.Record(path, coverage.Packages{".", libraries[1]})
	require.NoError(t, err)
	defer profile.Stop()
	require.ErrorIs(t, profile.Write(), coverage.ErrEmpty)
	require.NoFileExists(t, path)

	measure(t, built, nil, "5")
	require.NoError(t, profile.Write())
	functions := output(t, "go", "tool", "cover", "-func", path)
	for _, want := range []string{`libraries\s+100.0%`, `Dropped\s+0.0%`, `text\s+66.7%`, `\sParse\s+100.0%`} {
		assert.Regexp(t, want, functions)
	}
}

// TestAgreesWithGo compares the blocks of two libraries with those of a native build with -cover.
func TestAgreesWithGo(t *testing.T) {
	slow.Test(t, "it builds go tool covdata")
	blocks, reached := measure(t, build(t), libraries, "5")
	folder := t.TempDir()
	t.Setenv("GOCOVERDIR", folder)
	output(t, "go", "run", "-coverpkg", subject+","+strings.Join(libraries, ","), subject, "5")
	output(t, "go", "tool", "covdata", "textfmt", "-i", folder, "-o", folder+"/native")
	native, err := os.ReadFile(folder + "/native")
	require.NoError(t, err)

	version, byFile := regexp.MustCompile(`@[^/]*`), map[string]coverage.Blocks{}
	for _, b := range blocks {
		file := version.ReplaceAllString(b.File, "")
		byFile[file] = append(byFile[file], b)
	}
	var all, ran, compared, claimed, missed int
	for _, block := range basicBlocks(t, string(native)) {
		file, l0, c0, l1, c1, count := block.file, block.l0, block.c0, block.l1, block.c1, block.count
		if byFile[file] == nil {
			continue
		}
		all, ran = all+1, ran+count
		for _, b := range byFile[file] {
			if at := b.Begin.Line<<16 + b.Begin.Column; at >= l0<<16+c0 && at < l1<<16+c1 {
				if compared++; b.In(reached) && count == 0 {
					claimed++
				} else if !b.In(reached) && count > 0 {
					missed++
				}
				break
			}
		}
	}
	t.Logf("Go has %d blocks, of which %d ran; muster has %d of them, %d wrongly as reached and %d wrongly as not",
		all, ran, compared, claimed, missed)
	assert.Greater(t, ran, 500)
	assert.Greater(t, compared, all*90/100)
	assert.Less(t, claimed+missed, compared*2/100)
}

// nativeBlock is a range of a file in a profile of Go.
type nativeBlock struct {
	file                  string
	l0, c0, l1, c1, count int
}

// basicBlocks returns the blocks of a profile that have statements. Go splits a block at comments and blank lines, so
// it joins those parts again.
func basicBlocks(t *testing.T, profile string) (all []nativeBlock) {
	sources := map[string][]string{}
	for _, line := range strings.Split(profile, "\n") {
		var b nativeBlock
		var rest string
		var statements int
		b.file, rest, _ = strings.Cut(line, ":")
		if fmt.Sscanf(rest, "%d.%d,%d.%d %d %d", &b.l0, &b.c0, &b.l1, &b.c1, &statements, &b.count); statements == 0 {
			continue
		}
		if sources[b.file] == nil {
			folder := strings.TrimSpace(output(t, "go", "list", "-f", "{{.Dir}}", path.Dir(b.file)))
			text, err := os.ReadFile(filepath.Join(folder, path.Base(b.file)))
			require.NoError(t, err)
			sources[b.file] = strings.Split(string(text), "\n")
		}
		last := len(all) - 1
		followsGap := last >= 0 && all[last].file == b.file && all[last].c1 == 1 && all[last].l1 < b.l0
		if followsGap && !slices.ContainsFunc(sources[b.file][all[last].l1-1:b.l0-1], isCode) {
			all[last].l1 = b.l1
			all[last].c1 = b.c1
		} else {
			all = append(all, b)
		}
	}
	return all
}

func isCode(line string) bool {
	line = strings.TrimSpace(line)
	return line != "" && !strings.HasPrefix(line, "//")
}

func TestParsePackages(t *testing.T) {
	packages, err := coverage.ParsePackages("./..., a.b/c/...,nodes/distro")
	require.NoError(t, err)
	assert.Equal(t, coverage.Packages{".", "a.b/c", "nodes/distro"}, packages)
	for _, list := range []string{",", "a b", "a/*", "../a", "a.go:3"} {
		_, err := coverage.ParsePackages(list)
		assert.ErrorContains(t, err, "must be an import path", list)
	}
}
