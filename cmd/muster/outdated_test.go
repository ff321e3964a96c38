package main

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model/run"
)

func TestReadingAnOutdatedRunJudgesItAgain(t *testing.T) {
	runs := unzipped(t, filepath.Join(storedByReleases, "52a3a8d.zip")).Path("runs")
	folder := run.Folder(filepath.Join(runs, "failed"))
	read, err := checker.ReadJudged(folder)
	require.NoError(t, err)
	require.True(t, checker.IsOutdated(folder), "reading writes nothing")

	succeeding(t, "report", runs)
	require.False(t, checker.IsOutdated(folder), "an overview stores the new verdicts")
	checked, err := checker.ReadJudged(folder)
	require.NoError(t, err)
	asJSON := func(verdicts []verdict.Verdict) string {
		text, err := json.MarshalIndent(verdicts, "", " ")
		require.NoError(t, err)
		return string(text)
	}
	require.Equal(t, asJSON(checked.Verdicts), asJSON(read.Verdicts))
}
