package runs

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"

	"muster/model/run"
)

// plainValue matches the values that a folder's name can hold as they are. Some file systems ignore letter case.
var plainValue = regexp.MustCompile(`^[a-z][a-z0-9._-]*(\[\d+][a-z._]*)*=[a-z0-9._-]+$`)

// VariationWord returns the part of a run folder's name that says the values of --vary, such as
// "cluster.nodes=5,plan.1.at=30s", or "" without any. A hash follows a value that is too long or has other characters,
// so that different values have different words.
func VariationWord(v run.Variation) string {
	const longestField, longestText = 40, 16
	var words []string
	for _, value := range v.Values {
		field, text := Word(strings.NewReplacer("[", ".", "]", "").Replace(value.Field)), Word(value.Text)
		word := field[max(0, len(field)-longestField):] + "=" + text[:min(len(text), longestText)]
		if !plainValue.MatchString(value.String()) || len(word) <= len(field)+len(text) {
			word += fmt.Sprintf("+%.4x", sha256.Sum256([]byte(value.String())))
		}
		words = append(words, word)
	}
	return strings.Join(words, ",")
}
