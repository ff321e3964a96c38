package applications

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/google/renameio/v2"

	"muster/internal/base/userstate"
	"muster/model"
)

// This file keeps the secret headers of a request out of the scenarios that muster writes, because people share those.
// A scenario has a reference in place of each value, and the value is in a file that only its user can read.

// reference matches what replaces a header's value, and captures the name of its file.
var reference = regexp.MustCompile(`^hidden:([0-9a-f]{16})$`)

func digestOf(value string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(value))) }

// secretHeaders returns the headers of the request that have a value that may be secret.
func secretHeaders(a model.Applications) map[string]string {
	if a.Request == nil {
		return nil
	}
	headers := maps.Clone(a.Request.Headers)
	maps.DeleteFunc(headers, func(name, value string) bool {
		alone := &model.Request{Headers: map[string]string{name: value}}
		return len(alone.Secrets()) == 0 || reference.MatchString(value)
	})
	return headers
}

// withHeader returns the applications with another value of a header. It does not change their request.
func withHeader(a model.Applications, name, value string) model.Applications {
	a.Request = new(*a.Request)
	a.Request.Headers = maps.Clone(a.Request.Headers)
	a.Request.Headers[name] = value
	return a
}

// HideHeaders returns the applications with a reference in place of each header that may be secret. It saves the values
// for RevealHeaders, if it can.
func HideHeaders(a model.Applications) model.Applications {
	for name, value := range secretHeaders(a) {
		_ = saveHeader(value) // the run does not need the file, and RevealHeaders says what to do without it
		a = withHeader(a, name, "hidden:"+digestOf(value))
	}
	return a
}

// RevealHeaders undoes HideHeaders. A value that this user has not saved must be in model.EnvRequestHeaders.
func RevealHeaders(a model.Applications) (model.Applications, error) {
	if a.Request == nil {
		return a, nil
	}
	for _, name := range slices.Sorted(maps.Keys(a.Request.Headers)) {
		found := reference.FindStringSubmatch(a.Request.Headers[name])
		if found == nil {
			continue
		}
		value, isKnown := savedHeader(found[1])
		if !isKnown {
			value, isKnown = givenHeader(name)
		}
		if !isKnown {
			return a, fmt.Errorf("the request's header %s is %s, and its value is not on this computer; "+
				`give it as JSON, as in %s='{"%[1]s": "VALUE"}'`, name, found[0], model.EnvRequestHeaders)
		}
		a = withHeader(a, name, value)
	}
	return a, nil
}

func saveHeader(value string) error {
	if _, isSaved := savedHeader(digestOf(value)); isSaved {
		return nil
	}
	folder, err := userstate.Create("headers")
	if err != nil {
		return err
	}
	return renameio.WriteFile(filepath.Join(folder, digestOf(value)), []byte(value), 0o600)
}

func savedHeader(digest string) (value string, isSaved bool) {
	folder, err := userstate.Find("headers")
	if folder == "" || err != nil {
		return "", false
	}
	content, err := os.ReadFile(filepath.Join(folder, digest))
	return string(content), err == nil && digestOf(string(content)) == digest
}

func givenHeader(name string) (value string, isGiven bool) {
	var given map[string]string
	if json.Unmarshal([]byte(os.Getenv(model.EnvRequestHeaders)), &given) != nil {
		return "", false
	}
	value, isGiven = given[name]
	return value, isGiven
}
