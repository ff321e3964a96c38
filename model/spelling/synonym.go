package spelling

import (
	"slices"
	"strings"
)

// This file translates the words of other tools, and of muster's reports, into the names that its files accept.
// It serves only suggestions: no file accepts a synonym.

// Meanings returns the names that a word may stand for, in any place of any file. It ignores the word's case, its
// separators and a plural s.
func Meanings(word string) (names []string) {
	word = fold(word)
	for _, f := range faults {
		if has(f.kinds, word) || has(f.scenarios, word) || has(f.words, word) {
			names = slices.Concat(names, strings.Fields(f.kinds), strings.Fields(f.scenarios))
		}
	}
	for _, t := range terms {
		if has(t.words, word) {
			names = append(names, strings.Fields(t.names)...)
		}
	}
	return names
}

// Among returns the Meanings of a word that are valid.
func Among(word string, valid []string) (names []string) {
	for _, name := range Meanings(word) {
		if slices.Contains(valid, name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// Advice says what to write instead of a key that has no counterpart among an object's valid keys, or returns "".
func Advice(key string, valid []string) string {
	isValid := func(name string) bool { return slices.Contains(valid, name) }
	for _, g := range gaps {
		if has(g.words, fold(key)) && slices.ContainsFunc(strings.Fields(g.beside), isValid) {
			return g.advice
		}
	}
	return ""
}

// has reports whether a list with spaces contains a folded word.
func has(list, folded string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(word string) bool { return fold(word) == folded })
}

func fold(word string) string {
	letters := strings.Map(func(r rune) rune {
		if strings.ContainsRune("-_ :", r) {
			return -1
		}
		return r
	}, strings.ToLower(word))
	return strings.TrimSuffix(letters, "s")
}
