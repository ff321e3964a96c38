package rerun

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/seeded"
	"muster/sim"
)

// sourcesWith returns the package shop. texts holds its files by name.
func sourcesWith(texts map[string]string) sources {
	s := sources{}
	for name, text := range texts {
		anchors := anchorsOf(text)
		s["shop/"+name] = func() []Anchor { return anchors }
	}
	return s
}

const store = `package shop

func (s *Store) Take() {
	s.mutex.Lock()
	left := s.left
	s.mutex.Unlock()
	s.mutex.Lock()
	s.left = left - 1
	s.mutex.Unlock()
}

func (s *Store) Put() {
	s.mutex.Lock()
	s.left++
	s.mutex.Unlock()
}
`

func TestAnchorsFindTheirLines(t *testing.T) {
	const write = "\ts.mutex.Lock()\n\ts.left = left - 1\n\ts.mutex.Unlock()\n"
	replace := func(old, with string) map[string]string {
		return map[string]string{"store.go": strings.Replace(store, old, with, 1)}
	}
	extracted := replace(write, "\ts.set(left)\n")
	extracted["set.go"] = "package shop\n\nfunc (s *Store) set(left int) {\n" + write + "}\n"
	deferred := replace(write, "\ts.set(left)\n")
	deferred["store.go"] += "func (s *Store) set(n int) {\n\ts.mutex.Lock()\n\tdefer s.mutex.Unlock()\n\ts.left = n\n}\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"unchanged":            {replace("", ""), "store.go:7"},
		"CRLF":                 {map[string]string{"store.go": strings.ReplaceAll(store, "\n", "\r\n")}, "store.go:7"},
		"a log line":           {replace(write, "\tlog.Print(left)\n"+write), "store.go:8"},
		"three lines":          {replace("\n\n", "\n\nimport \"log\"\n\nvar x int\n"), "store.go:10"},
		"the same again":       {replace("{\n", "{\n\ts.mutex.Lock()\n\ts.mutex.Unlock()\n"), "store.go:9"},
		"indented":             {replace(write, "\tif true {\n\t"+write+"\t}\n"), "store.go:8"},
		"renamed":              {replace("Unlock()\n\ts.mutex.Lock()", "Unlock()\n\ts.mu.Lock()"), "store.go:7"},
		"extracted":            {extracted, "set.go:4"},
		"extracted with defer": {deferred, "store.go:16"},
		"with a comment":       {replace(write, "\tprintln()\n\ts.mutex.Lock() // why?\n\tprintln()\n"), "store.go:8"},
		"the file moved":       {map[string]string{"stock.go": store}, "stock.go:7"},
		"fixed":                {replace("\ts.mutex.Unlock()\n\ts.mutex.Lock()\n", ""), ""},
		"only one is left":     {map[string]string{"store.go": store[strings.LastIndex(store, "func"):]}, ""},
		"nothing is left":      {map[string]string{"store.go": "package shop\n"}, ""},
	} {
		anchors := sourcesWith(map[string]string{"store.go": store}).anchors([]string{"store.go:7", "shop", "x.go:1"})
		require.Len(t, anchors, 1)
		site, exists := sourcesWith(c.files).find(anchors).Site("store.go:7")
		if assert.Equal(t, c.want != "", exists, "%s: %s", name, site); exists {
			assert.Equal(t, c.want, site, name)
		}
	}
}

// Lines that are added at random to a real file must not make an anchor find another line.
func TestAnchorsSurviveAddedLines(t *testing.T) {
	text, err := os.ReadFile("../../../sim/machine.go")
	require.NoError(t, err)
	original, random := slices.Collect(strings.Lines(string(text))), rand.New(rand.NewPCG(seeded.Salted(1), 0))
	var sites []string
	for i, line := range original {
		if strings.HasPrefix(line, "\t") && strings.Contains(line, "(") && !strings.Contains(line, "//") {
			sites = append(sites, fmt.Sprint("store.go:", i+1))
		}
	}
	anchors := sourcesWith(map[string]string{"store.go": string(text)}).anchors(sites)
	require.Greater(t, len(anchors), 100)
	for range 20 {
		var edited []string
		want := Moves{}
		for i, line := range original {
			if random.IntN(20) == 0 {
				edited = append(edited, "\tlog.Print()\n")
			}
			if edited = append(edited, line); anchors[fmt.Sprint("shop/store.go:", i+1)] != (Anchor{}) {
				want[fmt.Sprint("shop/store.go:", i+1)] = sim.Frame{File: "shop/store.go", Line: len(edited)}
			}
		}
		require.Equal(t, want, sourcesWith(map[string]string{"store.go": strings.Join(edited, "")}).find(anchors))
	}
}
