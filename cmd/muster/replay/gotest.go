package replay

import (
	"context"
	"fmt"
	"io"
	"os"

	"muster/model/progress"
	"muster/model/run"
	"muster/simtest/simtestcore"
)

// ReproduceTest repeats the run of a Go test into out, and fails unless the new run is identical.
func ReproduceTest(
	ctx context.Context, folder run.Folder, before run.Run, what simtestcore.Recording, out run.Folder, log io.Writer,
) (simtestcore.Response, error) {
	response, err := repeatTest(ctx, folder, before, what, out, log)
	if err == nil && response.TraceHash != before.TraceHash {
		err = fmt.Errorf("the test does not reproduce %s: it or its programs have changed, or it is not "+
			"deterministic; for a new run folder, run %s, or muster replay --out FOLDER", folder, before.Replay)
	}
	return response, err
}

func repeatTest(
	ctx context.Context, folder run.Folder, before run.Run, what simtestcore.Recording, out run.Folder, log io.Writer,
) (simtestcore.Response, error) {
	if err := folder.Intact(before); err != nil {
		return simtestcore.Response{}, err
	}
	if entries, err := os.ReadDir(string(out)); len(entries) > 0 || err != nil && !os.IsNotExist(err) {
		return simtestcore.Response{}, fmt.Errorf("--out %s must be a new or empty folder", out)
	}
	defer progress.IfSlow(log, "repeating the run with go test …")()
	return simtestcore.Repeat(ctx, folder, before, what, out)
}
