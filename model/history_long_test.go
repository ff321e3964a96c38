package model

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestALongHistorySharesUnchangedMetadata(t *testing.T) {
	written := History{Header: Header{Format: HistoryFormat}, Records: make([]Record, shareFrom)}
	for _, version := range []int{1, 1, 2} {
		listed := Instance{IP: "10.0.0.1", Port: 80, Metadata: map[string]string{"v": fmt.Sprint(version)}}
		written.Records = append(written.Records, Record{Instances: []Instance{listed}})
	}
	written.Records = append(written.Records, Record{Instances: []Instance{}}, Record{})
	var file bytes.Buffer
	require.NoError(t, WriteHistory(&file, written))
	read, err := ReadHistory(&file)
	require.NoError(t, err)
	last := read.Records[shareFrom:]
	require.Equal(t, written.Records[shareFrom:], last)
	address := func(r Record) uintptr { return reflect.ValueOf(r.Instances[0].Metadata).Pointer() }
	require.Equal(t, address(last[0]), address(last[1]))
}
