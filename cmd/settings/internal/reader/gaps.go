package reader

import (
	"fmt"

	"muster/cmd/settings/internal/deployment"
)

// gap is a line through which the server gets something that the file does not show.
type gap struct {
	kind gapKind
	line int
}

// gapKind says what a gap hides.
type gapKind int

const (
	otherFile gapKind = iota
	possibleFile
	computedFile
	installedFile
	unknownWord
	unknownProgram
	invalidScript
)

func (v *view) addGap(kind gapKind, lines ...int) {
	for _, line := range lines {
		v.gaps = append(v.gaps, gap{kind, line})
	}
}

// addMissing adds the gap for a file that the server reads, but whose content is not known.
func (v *view) addMissing(f deployment.File) {
	switch {
	case f.Computed:
		v.addGap(computedFile, f.Line)
	case f.Shared:
		v.addGap(possibleFile, f.Line)
	default:
		v.addGap(otherFile, f.Line)
	}
}

// note returns why a run lacks what the gap may hide.
func (g gap) note() string {
	switch g.kind {
	case computedFile, unknownProgram, invalidScript:
		return "muster cannot follow this command; if it sets timing, copy that to cluster.settings"
	}
	return elsewhere
}

// refusal returns the error for a file that has the gap, and no timing of a server.
func (g gap) refusal(server string) error {
	const (
		noTiming = ", and this file has no timing of its own; "
		oneFile  = noTiming + "muster reads only one file, so name the other"
		ownFile  = "name the server's own file, or write its timing in cluster.settings"
	)
	switch g.kind {
	case possibleFile:
		return fmt.Errorf("line %d may take the settings of %s from another file"+oneFile, g.line, server)
	case computedFile:
		return fmt.Errorf("line %d writes a file of %s with a command that muster does not follow; "+ownFile,
			g.line, server)
	case unknownWord:
		return fmt.Errorf("line %d gives %s an argument whose value is not in the file, and which may be any flag"+
			noTiming+"write the value out", g.line, server)
	case installedFile:
		return fmt.Errorf("line %d takes the settings of %s from another file, in an installation or an image that "+
			"muster does not know"+oneFile, g.line, server)
	case unknownProgram:
		return fmt.Errorf("line %d starts a program that muster does not know, so it cannot tell what %s gets; "+
			ownFile, g.line, server)
	case invalidScript:
		return fmt.Errorf("line %d begins a script that muster cannot parse, so it cannot tell what %s gets; "+
			ownFile, g.line, server)
	}
	return fmt.Errorf("line %d takes the settings of %s from another file or variable"+oneFile, g.line, server)
}
