package postmortem

import (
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
		require.Equal(t, want, RefusedFlag(arguments, []string{"starting", line}), line)
	}
}
