package run

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

const (
	// OmittedFile lists what a run's scenario asks for and its system does not allow. Most runs have no such file.
	OmittedFile = "omitted.json"
	// NotRunFile lists the scenarios that a command was asked for and did not run. It is in the folder of the runs.
	NotRunFile = "not-run.json"
)

// Omission is something that the user asked for and did not get. The last few kinds say what the run had instead.
type Omission struct {
	Kind OmissionKind `json:"kind"`
	// What names the property, condition, field, kind of fault or scenario.
	What string `json:"what"`
	// Why is the reason: "eureka promises no persistence".
	Why string `json:"why"`
	// OfSettings is set if it belongs to the summary of a server's settings file.
	OfSettings bool `json:"of_settings,omitempty"`
	// OfDefault is set if the user never asked for it. Terminals then leave it to the report.
	OfDefault bool `json:"of_default,omitempty"`
	// Due is the earliest time at which the timer of MayCome or Outlasted can have its effect.
	Due time.Duration `json:"due_ns,omitempty"`
	// Shorter is a setting that makes that timer much shorter, as "name=value", if one is known.
	Shorter string `json:"shorter,omitempty"`
}

// IsTimer reports whether the omission names a timer that a fault starts.
func (o Omission) IsTimer() bool { return o.Kind == MayCome || o.Kind == Outlasted }

// IsGap reports whether the omission keeps its command from passing.
func (o Omission) IsGap() bool { return o.Kind == Undecided || o.Kind == Interrupted }

// OmissionKind says what did not happen. Reports show it as it is.
type OmissionKind string

// The kinds of omission.
const (
	// NotRequired is a condition that had to occur sometimes.
	NotRequired OmissionKind = "not required"
	// NotApplied is a field of the scenario, or a flag.
	NotApplied OmissionKind = "not applied"
	// NotChecked is a property, a setting that was passed on although the server may ignore it, or a part of a run that
	// is too short to show anything.
	NotChecked OmissionKind = "not checked"
	// NotInjected is a kind of fault.
	NotInjected OmissionKind = "not injected"
	// NotRun is a scenario. If the user has named it, it is Undecided instead.
	NotRun OmissionKind = "not run"
	// Undecided is a scenario or a group that the user has named, and that a command has not tested.
	Undecided OmissionKind = "undecided"
	// Interrupted is a scenario with a run that a command has not finished.
	Interrupted OmissionKind = "interrupted"
	// NotTried are the phases of a plan that keeps its written times.
	NotTried OmissionKind = "not tried"
	// MayCome is the effect of a timer that a run does not outlast.
	MayCome OmissionKind = "may still come"
	// Outlasted is the effect of a timer that a run does outlast. Reports show it if it may explain an incident.
	Outlasted OmissionKind = "timer"
	// MeasuredWith is the client that the figures of objectives describe. No other client was measured.
	MeasuredWith OmissionKind = "measured with"
	// Applied and Replaced are the settings of a server's file that the nodes have, and those that muster decides.
	Applied  OmissionKind = "applied"
	Replaced OmissionKind = "replaced"
	// Imitated is the release of Nacos that such a file runs, if the nodes imitate it.
	Imitated OmissionKind = "imitated"
	// Changed is a notable [Change].
	Changed OmissionKind = "changed"
)

// omissionsFormat is the version of OmittedFile and NotRunFile that this code writes.
const omissionsFormat = 1

type omissionsFile struct {
	Format    int        `json:"format"`
	Omissions []Omission `json:"omissions"`
}

// ReadOmissions reads OmittedFile or NotRunFile. A missing file yields none.
func (f Folder) ReadOmissions(name string) ([]Omission, error) {
	var file omissionsFile
	if err := f.ReadJSON(name, &file); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	for i, o := range file.Omissions {
		if o.Kind == "not judged" { // the name in earlier releases
			file.Omissions[i].Kind = NotChecked
		}
	}
	return file.Omissions, f.CheckFormat(name, file.Format, omissionsFormat)
}

// ReadNotRun reads each NotRunFile at or below some paths. It skips the paths that cannot be searched.
func ReadNotRun(paths ...string) (all []Omission, failed error) {
	for _, path := range paths {
		_ = filepath.WalkDir(path+string(filepath.Separator), func(at string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Name() == NotRunFile {
				found, err := Folder(filepath.Dir(at)).ReadOmissions(NotRunFile)
				all = append(all, found...)
				failed = errors.Join(failed, err)
			}
			return nil
		})
	}
	return all, failed
}

// WriteOmissions writes OmittedFile or NotRunFile. Without omissions it removes the file.
func (f Folder) WriteOmissions(name string, omissions []Omission) error {
	if len(omissions) == 0 {
		return os.RemoveAll(f.Path(name))
	}
	return f.WriteJSON(name, omissionsFile{omissionsFormat, omissions})
}
