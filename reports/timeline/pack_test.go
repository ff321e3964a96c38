package timeline

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model"
)

func TestARunTooLargeKeepsWhatIsNearItsViolation(t *testing.T) {
	const violation, room = 4000 * time.Second, 10_000
	r := Run{Verdicts: []checker.Verdict{{Outcome: checker.Violated, Evidence: []checker.Evidence{{T: violation}}}}}
	for i := range 6000 {
		r.History.Records = append(r.History.Records,
			model.Record{T: time.Duration(i) * time.Second, Phase: model.Event, Error: fmt.Sprint(i * i)})
	}
	packed, err := Pack(r, room)
	require.NoError(t, err)
	require.LessOrEqual(t, len(packed), room)
	in, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(packed)))
	require.NoError(t, err)
	var got tables
	require.NoError(t, json.NewDecoder(in).Decode(&got))
	kept := got.Partial["operations"]
	require.InDelta(t, violation.Microseconds(), (kept[0]+kept[1])/2, 1e6)
	require.Len(t, got.Operations.Columns[0], int((kept[1]-kept[0])/1e6)+1)
	require.Greater(t, len(got.Operations.Columns[0]), 500)
}
