package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// unpacked returns a folder with a module from testdata/gotest.
func unpacked(t *testing.T, module string) string {
	archive, err := txtar.ParseFile(filepath.Join("testdata", "gotest", module+".txtar"))
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, txtar.Write(archive, dir))
	if module == "flags" { // an archive has no modes
		require.NoError(t, os.Chmod(filepath.Join(dir, "testdata", "secret"), 0o400))
		require.NoError(t, os.Chmod(filepath.Join(dir, "testdata"), 0o700))
	}
	return dir
}

var coverageLine = regexp.MustCompile(`coverage: (\S+%|\[no statements\])`)

// verdicts runs a line in which TEST stands for a tool's test command. It returns the exit code, and the result and
// coverage of each package and test.
func verdicts(t *testing.T, dir, tool, line string) (code int, results map[string]string) {
	// GOFLAGS carries -json, since -C must be the first argument.
	line = `GOFLAGS="$GOFLAGS -json"; ` + strings.ReplaceAll(line, "TEST", tool+" test")
	output, code := inFolder(t, dir, line)
	results = map[string]string{}
	for line := range strings.Lines(output) {
		var e struct{ Action, Package, Test, Output string }
		require.NoError(t, json.Unmarshal([]byte(line), &e), line)
		name := strings.TrimSpace(e.Package + " " + e.Test)
		if found := coverageLine.FindString(e.Output); found != "" {
			results[name+" coverage"] = found
		}
		if e.Action == "run" || e.Action == "fail" || e.Action == "pass" || e.Action == "skip" {
			// go test reports no result for a test that ends its process.
			results[name] = strings.Replace(e.Action, "run", "fail", 1)
		}
	}
	return code, results
}

func TestTestAgreesWithGoTest(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	for _, row := range []struct {
		module string
		code   int
		line   string
	}{
		{"builds", 1, "TEST ./broken ./vet ./vetnotests"},
		{"builds", 1, "GOFLAGS=-json TEST -vet=off ./elsewhere"}, // without any build flag
		{"builds", 1, "TEST ./native ./cycle/... ./unusual"},
		{"builds", 1, "TEST -vet=off ./broken ./vet ./vetnotests ./native"},
		{"builds", 1, "TEST -vet=off ./vet >/dev/null; TEST ./vet"}, // the binary is up to date
		{"builds", 1, "TEST -vet=assign ./vet ./unusual"},
		{"files", 1, "CGO_ENABLED=0 TEST ./arch"},
		{"files", 1, "CGO_ENABLED=0 TEST ./c"},
		{"files", 1, "CGO_ENABLED=1 TEST ./arch ./user"},
		{"flags", 1, `GOFLAGS="$GOFLAGS -tags=integration -short -ldflags=-X=example.com/m.Version=a" ` +
			`TEST -short=false -ldflags "-s -X 'example.com/m.Version=a b'" . -port 80 -race=false ./rest`},
		{"flags", 0, `GOFLAGS="$GOFLAGS -tags=integration -run=Tagged" TEST -tags= -run=Tagged\|Mode`},
		{"flags", 1, `GOFLAGS="$GOFLAGS -run=Mode -test.run=Short -short -u" TEST`},
		{"flags", 1, `echo "GOFLAGS=$GOFLAGS -tags=integration" >env; GOENV=$PWD/env GOFLAGS= TEST`},
		{"flags", 0, "cd lib; TEST -C .. -modfile other.mod -tags lib -mod=mod -gcflags='-N -l' -p 1"},
		{"flags", 1, "TEST -tags lib"},
		{"flags", 0, "TEST -count=0 -short -fullpath -cpu=1 -buildvcs=false"},
		{"endings", 1, "TEST -timeout=3s ./..."},
		{"cover", 0, "TEST -cover ./a/... ./b/used ./b/empty"},
		{"cover", 0, "TEST -covermode=atomic ./b/..."},
		{"cover", 0, "TEST -coverpkg ./b/used,./a ./a"},
	} {
		t.Run(row.module+"/"+row.line, func(t *testing.T) {
			dir := unpacked(t, row.module)
			wantCode, want := verdicts(t, dir, "go", row.line)
			require.Equal(t, row.code, wantCode, "the case must show what it is meant to")
			code, got := verdicts(t, dir, "muster", row.line)
			assert.Equal(t, wantCode, code)
			assert.Equal(t, want, got)
		})
	}
}

func TestTestNamesWhatItLeavesOut(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	dir := unpacked(t, "files")
	for _, row := range []struct {
		line   string
		code   int
		output string
	}{
		{"TEST ./asm", 0, `--- SKIP: TestFast.*: a.go and b_test.go\nok .* \[left out: 1 test, 2 files\]\n`},
		{"TEST ./calls", 0, `: a.go\nok .* \[left out: 1 file\]\n`},
		{"INTEGRATION=1 TEST ./tool", 0, `--- SKIP: TestTool.*another program.*\[left out: 1 test, \$INTEGRATION\]\n`},
		{"CGO_ENABLED=1 TEST ./c", 2, `cgo.*--- SKIP: TestC.*\[cannot be built for simulated machines\]`},
		{"TEST ./main", 2, `\?.*\[not available on simulated machines: starting another program\]`},
	} {
		t.Run(row.line, func(t *testing.T) {
			code, _ := verdicts(t, dir, "go", row.line)
			require.Equal(t, 1, code)
			output, code := inFolder(t, dir, strings.Replace(row.line, "TEST", "muster test", 1))
			assert.Regexp(t, "(?s)"+row.output, output)
			assert.Equal(t, row.code, code)
		})
	}
}

func TestTestNamesWhatItIgnoresOfTheEnvironment(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	dir := unpacked(t, "environment")
	for _, row := range []struct{ line, omitted string }{
		{"CODE=1 CONSTANT=1 EMPTY= HELPER=1 IMPORTED=1 REPLACED=1 SET=1 TZ=Asia/Tokyo UNREAD=1 muster test",
			"1 file, $CODE, $CONSTANT, $EMPTY, $HELPER, $IMPORTED, $REPLACED, $SET, $TZ"},
		{"CODE=1 SET= TZ=UTC muster test --env CODE=1", "1 file"},
		{"TZ= GOARCH=386 muster test ./word", "GOARCH=386"},
	} {
		t.Run(row.line, func(t *testing.T) {
			output, code := inFolder(t, dir, row.line)
			assert.Contains(t, output, " [left out: "+row.omitted+"]\n")
			assert.Zero(t, code)
		})
	}
}

func TestTestCoversWhatGoTestCovers(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	dir := unpacked(t, "cover")
	table := func(tool string) string {
		output, code := inFolder(t, dir, fmt.Sprintf(
			"%s test -coverprofile=%[1]s.out ./a/... ./b/... >&2 && go tool cover -func %[1]s.out", tool))
		require.Zero(t, code)
		return output
	}
	assert.Equal(t, table("go"), table("muster"))
}

func TestTestPrintsFullPaths(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	file, err := filepath.Abs("testdata/shop/deadly/deadly_test.go")
	require.NoError(t, err)
	output, _ := inShop(t, "muster test -fullpath --seeds 1 -run Refused ./deadly")
	assert.Contains(t, output, "    "+file+":")
}
