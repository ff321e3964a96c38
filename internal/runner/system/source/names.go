package source

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"strings"

	"muster/internal/runner/programs"
	"muster/internal/runner/runs"
	"muster/model/nacosrelease"
	"muster/registries/checkout"
	"muster/scenarios"
)

// TagList returns Tags as run folders and flags have them.
func (s Spec) TagList() string { return strings.Join(s.Tags, ",") }

// SplitTags is the inverse of TagList.
func SplitTags(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}

// Flags returns the flags that select the system in the command that repeats a simulated run.
func (s Spec) Flags() (flags []string) {
	if s.file != nil {
		flags = s.file.Facts().Flags
		s.Registry = ""
	}
	if s.compatible != nil {
		s.Registry = s.compatible.Facts().Name
	}
	for _, given := range [][2]string{
		{"--registry", s.Registry}, {"--node", s.Node}, {"--node-next", s.Next}, {"--tags", s.TagList()},
	} {
		if given[1] != "" {
			flags = append(flags, given[:]...)
		}
	}
	if finding, build, ok := s.Bug(); ok {
		flags = finding.Flags(build)
	}
	return append(flags, s.Preempting.Flags()...)
}

// Slug returns the part of a run folder's name that identifies the system. It is empty for the zero Spec.
func (s Spec) Slug() string {
	word := func(set bool, word string) string {
		if set {
			return word
		}
		return ""
	}
	if s.file != nil && s.System != "" { // two files may have the same name
		s.Registry = fmt.Sprintf("%s-%.3x", s.file.Name, sha256.Sum256([]byte(s.System+"\n"+s.file.Server)))
	}
	if folder := s.Checkout(); folder != "" {
		s.Registry = strings.Replace(s.Registry, folder, checkout.Word(folder), 1)
		s.Release = strings.Replace(s.Release, folder, checkout.Word(folder), 1)
	}
	words := []string{
		word(s.Live, "live"), runs.Word(s.Registry), s.Protocol, s.Profile,
		word(s.AsNacos || s.imitated != "", "as-nacos"), string(s.imitated),
		s.defectsWord(), packageWord("node", s.Node), packageWord("next", s.Next), runs.Word(s.Release),
		word(len(s.Tags) > 0, "tags"), runs.Word(s.TagList()), word(s.Loopback, "loopback"), string(s.Preempting),
		s.applicationsWord(), packageWord("settings", programs.Absolute(s.Settings)), word(s.Production, "production"),
	}
	if len(s.Target) > 0 {
		words = append(words, "target", runs.Word(s.Target[0][strings.LastIndex(s.Target[0], "/")+1:]))
	}
	return runs.Name(words...)
}

// SlugAs is Slug for a run that imitates a release of Nacos, which its scenario may have named. release may be empty.
func (s Spec) SlugAs(release string) string {
	s.imitated = nacosrelease.Release(release)
	return s.Slug()
}

// packageWord identifies a package in a folder's name. It includes a hash of the path, because base names such as
// "server" are common.
func packageWord(role, pack string) string {
	if pack == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(pack))
	return fmt.Sprintf("%s-%s-%x", role, runs.Word(filepath.Base(pack)), sum[:3])
}

// Job returns the run of a fitted scenario with a seed, in its folder below out. A finding draws its scenario here.
func (s Spec) Job(out string, scenario scenarios.Scenario, seed uint64) scenarios.Job {
	name := scenario.Name
	if finding, _, ok := s.Bug(); ok && scenario.File == "" {
		scenario = finding.Drawn(seed)
	} else if ok && !strings.HasPrefix(name, finding.Scenario.Name) {
		name = runs.Name(name, runs.Word(s.Finding))
	}
	scenario.Known = s.KnownFor(scenario)
	folder := runs.Folder(out, seed, name, s.SlugAs(scenario.Cluster.NacosRelease), runs.VariationWord(scenario.Varied))
	return scenarios.Job{Scenario: scenario, Seed: seed, Folder: folder}
}
