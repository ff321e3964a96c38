package reports

import (
	"bytes"
	"context"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"muster/internal/testing/slow"
)

// TestFramedPicturesAreDrawnInTime: another version of porcupine may begin to draw in other words, which would go
// unnoticed.
func TestFramedPicturesAreDrawnInTime(t *testing.T) {
	register := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, output any) (bool, any) { return output == state, input },
	}
	_, info := porcupine.CheckOperationsVerbose(register, []porcupine.Operation{{Input: 1, Output: 2, Return: 1}}, 0)
	var picture bytes.Buffer
	require.NoError(t, porcupine.Visualize(register, info, &picture))

	framed := html.UnescapeString(string(framed(picture.String())))
	require.Contains(t, framed, drawsInTime)
	require.NotContains(t, framed, drawsAtOnce)
	require.Contains(t, picture.String(), "'linearization-invalid ", "the place to show first is known by its class")
	require.Contains(t, picture.String(), "classList.contains('hidden')", "and so are those that are not shown")
	require.Equal(t, strings.Count(picture.String(), "render(data)"), strings.Count(framed, "render(data)"))
}

func TestAFramedPictureShowsTheFailingOperationInABrowser(t *testing.T) {
	slow.Long(t)
	register := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, _, output any) (bool, any) { return output == state, state },
		DescribeOperation: func(_, output any) string {
			return fmt.Sprint(strings.Repeat("a long list ", 5), output)
		},
	}
	var operations []porcupine.Operation
	for i := range 14 { // the last but one fails
		operations = append(operations, porcupine.Operation{
			ClientId: i, Call: int64(2 * i), Return: int64(2*i + 1), Output: max(0, i-11),
		})
	}
	_, info := porcupine.CheckOperationsVerbose(register, operations, 0)
	var picture bytes.Buffer
	require.NoError(t, porcupine.Visualize(register, info, &picture))
	path := filepath.Join(t.TempDir(), "frame.html")
	// The legend has room for Helvetica only, which many computers replace with a wider font.
	wide := strings.Replace(picture.String(), "</style>", "#legend { font-family: monospace }</style>", 1)
	require.NoError(t, os.WriteFile(path, fmt.Appendf(nil, `<iframe width=900 height=350 %s>`, framed(wide)), 0o600))
	_, complaints := inBrowser(t, "file://"+path, func(ctx context.Context) {
		visitor{t, ctx}.soon(`frames[0].scrollX > 0`)
		box := func(selector string, index int) string {
			return fmt.Sprintf(`frames[0].document.querySelectorAll(%q)[%d].getBoundingClientRect()`, selector, index)
		}
		t.Run("operation", func(t *testing.T) {
			require.True(t, evaluate[bool](t, ctx, `(b => b.left > 0 && b.right < 900 && b.top > 0 && b.bottom < 350)(`+
				box("#canvas .history-text", 12)+")"))
		})
		t.Run("link", func(t *testing.T) {
			require.True(t, evaluate[bool](t, ctx, box("#jump-link", 0)+".right <= "+box("#legend svg", 0)+".right"))
		})
	})
	require.Empty(t, complaints)
}
