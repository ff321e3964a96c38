package guest

import (
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// The Antithesis SDK comes in two flavors: one asserts only with the tag sdkOn, and the other unless the tag is sdkOff.
// Up to lastSDKWithC, it needs cgo in order to assert.
const (
	sdkModule    = "github.com/antithesishq/antithesis-sdk-go"
	sdkOn        = "enable_antithesis_sdk"
	sdkOff       = "no_antithesis_sdk"
	lastSDKWithC = "v0.4.3"
)

// tags returns the build tags of a guest: Options.Tags, and the one that switches its assertions on. If its SDK is too
// old for that, they are switched off, and tooOld is the SDK's version.
func (o Options) tags() (tags []string, tooOld string) {
	if slices.Contains(o.Tags, sdkOff) {
		return o.Tags, ""
	}
	if version := requiredSDK(o.Dir); version != "" && semver.Compare(version, lastSDKWithC) <= 0 {
		return slices.Concat(o.Tags, []string{sdkOff}), version
	}
	return slices.Concat(o.Tags, []string{sdkOn}), ""
}

// requiredSDK returns the version of the SDK in the go.mod of the module that contains dir. It returns "" if there is
// none, or if a folder replaces it. Errors in go.mod are left to the go command to report.
func requiredSDK(dir string) (version string) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return ""
	}
	text, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	if parent := filepath.Dir(dir); err != nil && parent != dir {
		return requiredSDK(parent)
	}
	module, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		return ""
	}
	for _, r := range module.Require {
		if r.Mod.Path == sdkModule {
			version = r.Mod.Version
		}
	}
	for _, r := range module.Replace {
		if r.Old.Path == sdkModule && (r.Old.Version == "" || r.Old.Version == version) {
			return r.New.Version
		}
	}
	return version
}
