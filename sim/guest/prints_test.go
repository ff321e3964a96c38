package guest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// In this file, a comment quotes the code that follows a print in its line. Lines without one take no print.
const printable = `package p

func f(n int, c chan int) int { // int {@
	if n > 0 { // @if n > 0
		n++ // @n++
	} else if n < 0 { // else {@if n < 0
	} else { // else {@
		n = max(n, // @n = max
			1)
	}
outer:
	for range n { // range n {@
		continue outer // @continue
	}
again:
	if n--; n > 5 && // @if n--
		n < 7 {
	}
	switch { // @switch
	case n > 99: // 99:@
	case n > 9: // > 9:@
		goto again // @goto
	}
	select { // @select
	case <-c: // c:@
		return 1 // @return 1
	}
}`

func TestPrintsAreInsertedBeforeTheirLine(t *testing.T) {
	for i, line := range strings.Split(printable, "\n") {
		source, err := insertPrints([]byte(printable), []Print{{Line: i + 1, Site: "p.go", Expressions: []string{"n"}}})
		_, want, takesPrint := strings.Cut(line, "// ")
		if !takesPrint {
			require.ErrorContains(t, err, "no statement begins", line)
			continue
		}
		require.NoError(t, err, line)
		require.Equal(t, strings.Count(printable, "\n"), strings.Count(string(source), "\n"))
		before, rest, _ := strings.Cut(string(source), "_muster.MachinePrint")
		_, after, _ := strings.Cut(rest, "}});")
		code := regexp.MustCompile(`//.*`).ReplaceAllString(before+"@"+after, "")
		require.Contains(t, code, want)

		// Only the grafted fmt has MachinePrint.
		before = strings.Replace(before, `; import _muster "fmt"`, "", 1)
		set := token.NewFileSet()
		file, err := parser.ParseFile(set, "p.go", before+"print(n);"+after, 0)
		require.NoError(t, err, line)
		_, err = new(types.Config).Check("p", set, []*ast.File{file}, nil)
		require.NoError(t, err, line)
	}
}

func FuzzSplitExpressions(f *testing.F) {
	expressions, err := SplitExpressions(` f(a, b), m["x,y"] ,[]int{1, 2}`)
	require.NoError(f, err)
	require.Equal(f, []string{"f(a, b)", `m["x,y"]`, "[]int{1, 2}"}, expressions)
	for _, wrong := range []string{"", "a +", "a); f(b", "a)(b", "a...", "a,\nb", "a: b", "{1}", "a // b"} {
		_, err := SplitExpressions(wrong)
		require.Error(f, err, wrong)
		f.Add(wrong)
	}
	f.Add("a /* , */, b")
	f.Fuzz(func(t *testing.T, list string) {
		expressions, err := SplitExpressions(list)
		if err != nil {
			return
		}
		source, err := insertPrints([]byte(printable), []Print{{Line: 5, Expressions: expressions}})
		require.NoError(t, err)
		_, err = parser.ParseFile(token.NewFileSet(), "", source, 0)
		require.NoError(t, err, fmt.Sprint(expressions))
	})
}
