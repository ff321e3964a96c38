package records

import (
	"bytes"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
)

// historyOf returns the text of a history.
func historyOf(t *testing.T, records []model.Record) string {
	var text bytes.Buffer
	header := model.Header{Format: model.HistoryFormat, Nodes: []string{"n1"}}
	require.NoError(t, model.WriteHistory(&text, model.History{Header: header, Records: records}))
	return text.String()
}

func folderWith(t *testing.T, history string) run.Folder {
	folder := run.Folder(t.TempDir())
	require.NoError(t, os.WriteFile(folder.Path(run.HistoryFile), []byte(history), 0o666))
	return folder
}

func TestReadIsLikeReadHistory(t *testing.T) {
	whole := historyOf(t, usualRecords())
	for name, folder := range map[string]run.Folder{
		"whole":          folderWith(t, whole),
		"several chunks": folderWith(t, historyOf(t, slices.Repeat(usualRecords(), chunkSize/4))),
		"no records":     folderWith(t, historyOf(t, nil)),
		"from Windows":   folderWith(t, "\uFEFF"+strings.ReplaceAll(whole, "\n", "\r\n")),
		"cut short":      folderWith(t, whole[:len(whole)-9]),
		"damaged":        folderWith(t, strings.Replace(whole, `"op":7`, `"op":x`, 1)),
		"a later format": folderWith(t, strings.Replace(whole, `"format":1`, `"format":99`, 1)),
		"empty":          folderWith(t, ""),
		"missing":        run.Folder(t.TempDir()),
	} {
		t.Run(name, func(t *testing.T) {
			want, wantErr := folder.ReadHistory()
			for _, read := range []func(run.Folder) (model.History, error){Read, ReadShared} {
				got, err := read(folder)
				require.Equal(t, wantErr, err)
				require.Equal(t, want, got)
			}
		})
	}
}

func TestOnlyLongHistoriesShareMetadata(t *testing.T) {
	list := model.Record{Instances: []model.Instance{{Metadata: map[string]string{"v": "1"}}}}
	long := model.Record{Instances: make([]model.Instance, longHistory)}
	h, err := Read(folderWith(t, historyOf(t, []model.Record{list, list, long, list, list})))
	require.NoError(t, err)
	address := func(i int) uintptr { return reflect.ValueOf(h.Records[i].Instances[0].Metadata).Pointer() }
	require.NotEqual(t, address(0), address(1))
	require.Equal(t, address(3), address(4))
}

func TestOnlyReadSharedSharesARepeatedList(t *testing.T) {
	list := func(service string, ports ...int) model.Record {
		r := model.Record{Service: model.Service{Namespace: "public", Group: "g", Name: service}}
		for _, port := range ports {
			r.Instances = append(r.Instances, model.Instance{IP: "10.0.0.1", Port: port})
		}
		return r
	}
	written := []model.Record{list("a", 1), list("b", 2), list("a", 1), list("a", 1, 2), list("a", 1), list("a", 11)}
	folder := folderWith(t, historyOf(t, written))
	shared, err := ReadShared(folder)
	require.NoError(t, err)
	require.Equal(t, written, shared.Records)
	require.Same(t, &shared.Records[0].Instances[0], &shared.Records[2].Instances[0])
	own, err := Read(folder)
	require.NoError(t, err)
	require.NotSame(t, &own.Records[0].Instances[0], &own.Records[2].Instances[0])
}

func TestTheLimitIsThatOfReadHistory(t *testing.T) {
	folder := folderWith(t, "")
	require.NoError(t, os.Truncate(folder.Path(run.HistoryFile), 1<<36)) // a sparse file
	_, want := folder.ReadHistory()
	require.ErrorContains(t, want, "the limit is")
	_, err := readIntact(folder, longHistory)
	require.EqualError(t, err, want.Error())
}
