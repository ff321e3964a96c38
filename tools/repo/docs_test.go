package repo

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// docs returns the text of each page of the documentation, by path.
func docs(t *testing.T) map[string]string {
	pages := map[string]string{}
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "examples/*.md", "examples/*/*.md"} {
		paths, err := filepath.Glob(pattern)
		require.NoError(t, err)
		require.NotEmpty(t, paths, pattern)
		for _, path := range paths {
			pages[path] = readText(t, path)
		}
	}
	return pages
}

func readText(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

var (
	codeBlock = regexp.MustCompile("(?ms)^```.*?^```")
	heading   = regexp.MustCompile(`(?m)^#+ (.*)$`)
	// notInAnchor matches what GitHub drops from a heading to make its anchor.
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
	// localLink captures the path and the anchor of a link that is not a URL.
	localLink = regexp.MustCompile(`\]\(([^)#:]*)(?:#([^)]*))?\)`)
)

// anchors returns the anchors of a page's headings.
func anchors(page string) (all []string) {
	for _, found := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		all = append(all, strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(found[1]), ""), " ", "-"))
	}
	return all
}

func TestLinksInDocsExist(t *testing.T) {
	t.Chdir(root)
	for page, text := range docs(t) {
		for _, link := range localLink.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
			target, anchor := page, link[2]
			if link[1] != "" {
				target = filepath.Join(filepath.Dir(page), link[1])
			}
			_, err := os.Stat(target)
			if assert.NoError(t, err, "%s has a broken link", page) && anchor != "" {
				assert.Contains(t, anchors(readText(t, target)), anchor, "%s links to a missing heading of %s", page,
					target)
			}
		}
	}
}

// linkedFiles returns the paths of the files that a page links to or shows.
func linkedFiles(page, text string) (paths []string) {
	for _, link := range localLink.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		paths = append(paths, filepath.Join(filepath.Dir(page), link[1]))
	}
	return paths
}

func TestIndexListsEveryPage(t *testing.T) {
	t.Chdir(root)
	const manual, reference = "docs/README.md", "docs/reference/README.md"
	for page := range docs(t) {
		if !strings.HasPrefix(page, "docs/") || page == manual {
			continue
		}
		index := manual
		if strings.HasPrefix(page, "docs/reference/") && page != reference {
			index = reference
		}
		listed := linkedFiles(index, readText(t, index))
		assert.True(t, slices.Contains(listed, page), "%s does not list %s", index, page)
	}
}

func TestPicturesAreDrawnAndShown(t *testing.T) {
	t.Chdir(root)
	picture := regexp.MustCompile(`docs/[\w/-]+\.(?:png|svg|jpe?g|gif|webp)`)
	pictures := func(texts ...string) []string {
		return slices.Compact(slices.Sorted(slices.Values(picture.FindAllString(strings.Join(texts, " "), -1))))
	}
	var stored, shown []string
	require.NoError(t, filepath.WalkDir("docs", func(path string, _ os.DirEntry, err error) error {
		stored = append(stored, path)
		return err
	}))
	for page, text := range docs(t) {
		shown = append(shown, linkedFiles(page, text)...)
	}
	drawn := pictures(regexp.MustCompile(`\npicture:.*(?:\n\t.*)+`).FindString(readText(t, "tools.mk")))
	require.NotEmpty(t, drawn)
	assert.Equal(t, drawn, pictures(shown...), "the pages must show exactly the pictures that make picture draws")
	assert.Equal(t, drawn, pictures(stored...), "docs must hold exactly the pictures that make picture draws")
}

func TestMakeTargetsInDocsExist(t *testing.T) {
	t.Chdir(root)
	rules := "\n" + readText(t, "Makefile") + readText(t, "tools.mk")
	inSpan, inBlock := regexp.MustCompile("`make ([a-z][\\w/.-]*)"), regexp.MustCompile(`(?m)^(?:\w+=\S+ )*make (\S+)`)
	checked := 0
	for page, text := range docs(t) {
		blocks := strings.Join(codeBlock.FindAllString(text, -1), "\n")
		for _, found := range append(inSpan.FindAllStringSubmatch(text, -1),
			inBlock.FindAllStringSubmatch(blocks, -1)...) {
			checked++
			assert.True(t, strings.Contains(rules, "\n"+found[1]+":"), "%s names make %s, which does not exist",
				page, found[1])
		}
	}
	require.Greater(t, checked, 20)
}

func TestArchitectureListsEveryFolder(t *testing.T) {
	t.Chdir(root)
	architecture := readText(t, "docs/reference/architecture.md")
	for _, folder := range slices.Concat(layers...) {
		assert.True(t, strings.Contains(architecture, "](../../"+folder+")") ||
			strings.Contains(architecture, "](../../"+folder+"/doc.go)"), "the architecture does not name %s", folder)
	}
}
