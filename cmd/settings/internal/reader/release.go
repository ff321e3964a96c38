package reader

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
)

var (
	// reference splits the name of an image into its repository and its tag, and leaves out its digest.
	reference = regexp.MustCompile(`^(.*?)(?::([^/@]*))?(?:@.*)?$`)
	// releaseTag matches a tag such as v2.2.3-slim or 3.5.15-debian-12-r3.
	releaseTag = regexp.MustCompile(`^v?(\d{1,3}(?:\.\d{1,3}){0,3})(?:[-_][\w.-]*)?$`)
	imageName  = regexp.MustCompile(`^[a-z0-9][a-z0-9./-]*(:[\w.-]+)?(@sha256:[0-9a-f]+)?$`)
)

// repositoryOf returns the name of an image without its tag.
func repositoryOf(image string) string { return splitImage(image)[1] }

func splitImage(image string) []string {
	return reference.FindStringSubmatch(strings.ReplaceAll(value.Clean(image), "\n", " "))
}

// releaseOf returns the release that a view runs, or "". The tag of an image with another name may be anything.
func (r *reader) releaseOf(v *view) string {
	parts := splitImage(v.call.Image)
	isOfVendor := strings.HasPrefix(path.Base(parts[1]), "cp-") // Confluent numbers its platform, not the server
	if parts[1] != "" && !r.named(parts[1]) || isOfVendor {
		return ""
	}
	if found := releaseTag.FindStringSubmatch(cmp.Or(parts[2], v.process.Tag)); found != nil {
		return found[1]
	}
	return ""
}

// shownImage returns what may be shown of a view's image. A private registry's address is left out.
func (r *reader) shownImage(v *view) string {
	image := value.Clean(v.call.Image)
	name := path.Base(image)
	known, isCopy := r.imagesOf(image)
	switch {
	case !r.named(image) || !imageName.MatchString(name):
		return ""
	case name == image, len(known) > 0 && !isCopy:
		return image
	}
	return "…/" + name
}

// nameRelease sets the file's release and image, if all servers have the same.
func (r *reader) nameRelease(servers []*view) {
	common := func(of func(*view) string) string {
		if slices.ContainsFunc(servers, func(v *view) bool { return of(v) != of(servers[0]) }) {
			return ""
		}
		return of(servers[0])
	}
	r.file.Release = common(r.releaseOf)
	r.file.Image = common(r.shownImage)
}
