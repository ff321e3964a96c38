package reader

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"muster/model/run"
)

// The reasons why a setting is not applied, apart from those of a driver and those on its way to the server.
const (
	unknown = "muster does not know that it is safe, and shows no unknown name, which may be part of a secret; to " +
		"pass a setting on, copy it to cluster.settings"
	elsewhere   = "muster reads no other file or variable; if that has timing, copy it to cluster.settings"
	unreadMount = "the command that starts the server does not read what is mounted there"
	notServer   = "it is not given to a server, but to another service, a client or a job"
	unknownKey  = "muster cannot tell whether the chart or the operator gives this key to the server"
)

// The advice for a setting that has no known value.
const (
	writePlain  = "write one plain value there"
	nameOwnFile = "name the file that the server reads"
)

// The assumptions on which a setting may be applied.
const (
	takesDefault = "muster takes the default of a variable, which your servers may set"
	trustsScript = "muster assumes that your start script passes its variable on"
	trustsImage  = "muster does not know the image, so the value is assumed to reach the server"
	trustsPath   = "muster does not know where the server looks for files, so the value is assumed to be read"
	trustsMount  = "nothing in the file mounts it, so the value is assumed to be read"
	trustsStart  = "the file does not start its server by default, and muster assumes that you do"
	// trustsDefaults is for a server without any applied setting.
	trustsDefaults = "muster does not know the image, so it is assumed to change none of them"
)

// notes collects what is said about the settings that a run does not get. Its zero value is empty.
type notes struct {
	// topics holds the patterns that muster decides, by topic. names and lines hold the other settings, by reason.
	topics, names map[string][]string
	lines         map[string][]int
	// unchecked holds the settings that are applied on an assumption, by that assumption.
	unchecked map[string][]string
}

func put[T any](lists *map[string][]T, key string, entry T) {
	if *lists == nil {
		*lists = map[string][]T{}
	}
	(*lists)[key] = append((*lists)[key], entry)
}

func (n *notes) add(why, name string) { put(&n.names, why, name) }

func (n *notes) addLine(why string, line int) { put(&n.lines, why, line) }

// The most entries that a note shows for one topic of replaced settings, and for one reason of the others.
const maxReplaced, maxUnused = 3, 12

func (n *notes) omissions() (all []run.Omission) {
	for _, topic := range slices.Sorted(maps.Keys(n.topics)) {
		what := fmt.Sprintf("%s [%s]", topic, firstOf(distinct(n.topics[topic]), maxReplaced))
		all = append(all, run.Omission{Kind: run.Replaced, What: what, Why: "muster starts a cluster of its own"})
	}
	for _, why := range slices.Sorted(maps.Keys(n.names)) {
		what := firstOf(distinct(n.names[why]), maxUnused)
		all = append(all, run.Omission{Kind: run.NotApplied, What: what, Why: why})
	}
	for _, why := range slices.Sorted(maps.Keys(n.lines)) {
		var numbers []string
		for _, line := range slices.Compact(slices.Sorted(slices.Values(n.lines[why]))) {
			numbers = append(numbers, strconv.Itoa(line))
		}
		what := "lines "
		if len(numbers) == 1 {
			what = "line "
		}
		all = append(all, run.Omission{Kind: run.NotApplied, What: what + firstOf(numbers, maxUnused), Why: why})
	}
	for _, why := range slices.Sorted(maps.Keys(n.unchecked)) {
		what := firstOf(distinct(n.unchecked[why]), maxUnused)
		all = append(all, run.Omission{Kind: run.NotChecked, What: what, Why: why})
	}
	return all
}

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// firstOf lists at most limit names, and counts the others.
func firstOf(names []string, limit int) string {
	if len(names) <= limit+1 {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
}
