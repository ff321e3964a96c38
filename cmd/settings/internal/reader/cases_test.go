package reader

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/seeded"
	"muster/model/testing/slow"
	"muster/registries"
)

// sample is a file for a registry. In testdata/cases, its comments say what must become of it:
//
//	#= a=1 b=2   exactly these settings are passed on
//	#~ text      the summary has the text
//	#! text      the summary lacks it
//	#? text      it is in the refusal of the undecided settings
//	#x text      the file is refused with it
type sample struct{ registry, name, content string }

var expectation = regexp.MustCompile(`(?m)^(?:#|//)([=~!?x])(?: (.*))?$`)

func samples(t testing.TB) (all []sample) {
	paths, err := filepath.Glob("testdata/cases/*.txtar")
	require.NoError(t, err)
	for _, path := range paths {
		archive, err := txtar.ParseFile(path)
		require.NoError(t, err)
		for _, file := range archive.Files {
			registry, name, _ := strings.Cut(file.Name, " ")
			all = append(all, sample{registry, name, string(file.Data)})
		}
	}
	return all
}

// outcome returns all that reading a file reveals.
func outcome(t testing.TB, s sample) string {
	f, err := readText(t, s.registry, s.name, []byte(s.content))
	return fmt.Sprint(err, summaryOf(f), f.Undecided)
}

func TestFilesGiveTheSettingsThatTheServerWouldUse(t *testing.T) {
	for _, s := range samples(t) {
		t.Run(s.registry+"/"+s.name, func(t *testing.T) {
			expected := expectation.FindAllStringSubmatch(s.content, -1)
			require.NotEmpty(t, expected)
			s.content = expectation.ReplaceAllString(s.content, "")
			f, err := readText(t, s.registry, s.name, []byte(s.content))
			for _, e := range expected {
				if e[1] == "x" {
					require.ErrorContains(t, err, e[2])
					continue
				}
				require.NoError(t, err)
				switch e[1] {
				case "=":
					var passed []string
					for name, value := range f.Safe {
						passed = append(passed, name+"="+value)
					}
					assert.ElementsMatch(t, strings.Fields(e[2]), passed)
					assert.Empty(t, f.Undecided)
					_, err := registries.Assess(registryNamed(t, s.registry), registries.Tuning{Settings: f.Safe})
					assert.NoError(t, err)
				case "~":
					assert.Contains(t, summaryOf(f), e[2])
				case "!":
					assert.NotContains(t, summaryOf(f), e[2])
				case "?":
					assert.Contains(t, fmt.Sprint(f.Refusal(slices.Sorted(maps.Keys(f.Undecided)))), e[2])
				}
			}
			all := outcome(t, s)
			assert.NotContains(t, strings.ToUpper(all), secret)
			s.content = "\uFEFF" + strings.ReplaceAll(strings.TrimRight(s.content, "\n"), "\n", "\r\n")
			assert.Equal(t, all, outcome(t, s), "as Windows saves it")
		})
	}
}

// withProductionFiles returns the samples and the servers' own files.
func withProductionFiles(t testing.TB) []sample {
	all := samples(t)
	for _, c := range productionFiles {
		content, err := os.ReadFile(filepath.Join("testdata", c.file))
		require.NoError(t, err)
		all = append(all, sample{c.registry, c.file, string(content)})
	}
	return all
}

// A slip of the hand may join or cut any lines, and a secret may look like a name. No piece of one may be revealed.
func TestDamagedFilesKeepTheirSecrets(t *testing.T) {
	random := rand.New(rand.NewPCG(seeded.Salted(1), 0))
	const piece = "qzq" // each part of a secret has it, and no message does
	shapes := []string{
		"qzqa", "qzqaQzqb==", "qzq.qzq.qzq", "QZQ_QZQ=1", "qzq-qzq=true", "qzq7", "qzq\nqzq=qzq", "qzq qzq",
	}
	slips := []string{"", "\n", "\n", "\"", "'", "{", "}", "\\", "#", " ", "=", ": "}
	for _, s := range withProductionFiles(t) {
		original := expectation.ReplaceAllString(s.content, "")
		for range slow.Size(4, 500) {
			s.content = strings.ReplaceAll(original, secret, shapes[random.IntN(len(shapes))])
			for range 1 + random.IntN(2) {
				at := random.IntN(len(s.content))
				if near := strings.Index(strings.ToLower(s.content[at:]), piece); near >= 0 && random.IntN(2) == 0 {
					at = max(0, at+near-random.IntN(3))
				}
				rest := s.content[min(at+random.IntN(4), len(s.content)):]
				s.content = s.content[:at] + slips[random.IntN(len(slips))] + rest
			}
			require.NotContains(t, strings.ToLower(outcome(t, s)), piece, s.content)
		}
	}
}

// Whatever surrounds a timing setting, the result must name it, unless the file is refused.
func TestNoTimingSettingIsDroppedInSilence(t *testing.T) {
	random := rand.New(rand.NewPCG(seeded.Salted(2), 0))
	spellings := []string{"ETCD_CORRUPT_CHECK_TIME=9s", "--corrupt-check-time=9s", "-corrupt-check-time 9s"}
	places := regexp.MustCompile(`(?m)(--name |^ETCD_|^export |^Environment=|exec etcd )`)
	for _, s := range samples(t) {
		original := expectation.ReplaceAllString(s.content, "")
		found := places.FindAllStringIndex(original, -1)
		for i := 0; s.registry == "etcd" && len(found) > 0 && i < slow.Size(10, 200); i++ {
			at := found[random.IntN(len(found))][random.IntN(2)]
			s.content = original[:at] + spellings[random.IntN(len(spellings))] + " " + original[at:]
			if _, err := readText(t, s.registry, s.name, []byte(s.content)); err == nil {
				require.Contains(t, outcome(t, s), "corrupt-check-time", s.content)
			}
		}
	}
}

func FuzzRead(f *testing.F) {
	all := withProductionFiles(f)
	for i, s := range all {
		f.Add(uint(i), s.content)
	}
	f.Fuzz(func(t *testing.T, i uint, content string) {
		s := all[i%uint(len(all))]
		file, _ := readText(t, s.registry, s.name, []byte(content))
		for name, value := range file.Safe {
			require.Regexp(t, `^[\w.-]+ [\w.,=+-]+$`, name+" "+value)
			require.NotContains(t, file.Undecided, name)
		}
	})
}
