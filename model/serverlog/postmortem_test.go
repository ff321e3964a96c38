package serverlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRefusedFlag(t *testing.T) {
	arguments := []string{"node", "--addr", "10.0.0.1:8848", "--data", "/data", "--members-file", "m", "--checks=false"}
	for line, want := range map[string]string{
		"flag provided but not defined: -checks":             "--checks",
		"Error: unknown flag: --members-file":                "--members-file",
		"unknown flag `addr'":                                "--addr",
		"node: unrecognized option '--data'":                 "--data",
		"node: error: unexpected --addr":                     "--addr",
		"flag provided but not defined: -members":            "",
		"  -data string":                                     "",
		"open /data/log: no such file or directory":          "",
		"panic: invalid data in the write-ahead log":         "",
		"listen on addr 10.0.0.1:8848: unexpected operation": "",
	} {
		flag, _ := RefusedFlag(arguments, []string{"starting", line})
		require.Equal(t, want, flag, line)
	}
}

func TestBeforeUsage(t *testing.T) {
	const refusal = "unknown flag: --data"
	for output, want := range map[string]string{
		"starting\n" + refusal + "\nUsage of node:":         refusal,
		refusal + "\nnode [flags]\n  -addr string\n\tan IP": refusal,
		refusal + "\nignoring it\nthe disk is full":         "",
		"Usage of node:\n  -addr string":                    "",
	} {
		require.Equal(t, want, BeforeUsage([]string{"--data"}, strings.Split(output, "\n")), output)
	}
}

func TestPanicSite(t *testing.T) {
	const traceback = "panic: runtime error: index out of range [7] with length 2\n\ngoroutine 9 [running]:\n"
	for output, want := range map[string]string{
		"out of luck (again)": "",
		"panic: cut short":    "",
		traceback + "example.org/db/v3.(*Log).get.func1({0xc0, 0x2})\n\t/a (b)/log.go:7 +0x1d\nmain.main()": "" +
			"v3.(*Log).get.func1()",
		traceback + "panic({0x1, 0x2})\n\t/go/panic.go:8\nruntime.gopanic()\nlog.Panicf(...)\nmain.load(...)": "" +
			"main.load()",
		traceback + "main.recovered()\n" + traceback + "main.last()": "main.last()",
	} {
		require.Equal(t, want, PanicSite(strings.Split(output, "\n")), output)
	}
}

func TestCauseOfExit(t *testing.T) {
	for want, output := range map[string][]string{
		"no log: bad sum":             {`{"level":"fatal","msg":"no log","error":"bad sum","stacktrace":"main.main"}`},
		`{"msg":"no log","file":"a"}`: {`{"msg":"no log","file":"a"}`},
		"bye":                         {"bye"},
		"[ERROR] no snapshot":         {"[ERROR] no snapshot", "[INFO] Exit code: 1"},
		"no such file":                {"[ERROR] earlier", "no such file"},
		"level=INFO stopped":          {"level=INFO started", "level=INFO stopped"},
	} {
		require.Equal(t, want, CauseOfExit(output))
	}
}
