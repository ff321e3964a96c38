package worker

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
)

func TestAFailedPollHasTheStatusOfItsRefusal(t *testing.T) {
	for status, err := range map[int]error{403: &client.RefusedError{Status: 403}, 0: context.DeadlineExceeded} {
		var output bytes.Buffer
		newWorker(t, 1, nil, &output).Unserved("n1", model.Service{}, fmt.Errorf("poll: %w", err))
		var record model.Record
		require.NoError(t, json.Unmarshal(output.Bytes(), &record))
		require.Equal(t, status, record.Status)
	}
}
