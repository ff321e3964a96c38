package reader

import (
	"cmp"
	"path"
	"regexp"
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

// release is the release that a server runs, with a doubt as in settingsfile.File.
type release struct{ number, doubt string }

// releaseOf returns the release that a view runs. Only the tags of known images and their mirrors are releases.
func (r *reader) releaseOf(v *view) release {
	parts := splitImage(v.call.Image)
	repository, tag := parts[1], cmp.Or(parts[2], value.Clean(v.process.Tag))
	_, isCopy := r.imagesOf(v.call.Image)
	isUnknown := repository != "" && isCopy && v.call.Known == nil
	isOfVendor := strings.HasPrefix(path.Base(repository), "cp-") // Confluent numbers its platform, not the server
	written := path.Base(v.call.Image) + v.process.Tag
	switch found := releaseTag.FindStringSubmatch(tag); {
	case repository+tag == "" && !v.process.InContainer:
		return release{}
	case repository+tag == "":
		return release{doubt: "the file names no image"}
	case found == nil && value.Doubt(written) != "":
		return release{doubt: "the image's tag " + value.Doubt(written)}
	case isUnknown:
		return release{doubt: "muster does not know the image, whose tag may be any number"}
	case found == nil, isOfVendor:
		return release{doubt: "its tag names none"}
	case strings.Contains(written, value.Defaulted):
		return release{found[1], takesDefault}
	case repository != "" && isCopy:
		return release{found[1], "muster takes the image for a mirror of one that it knows, with the same tags"}
	default:
		return release{number: found[1]}
	}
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
	var numbers, images []string
	for _, v := range servers {
		own := r.releaseOf(v)
		numbers = append(numbers, own.number)
		images = append(images, r.shownImage(v))
		r.file.ReleaseDoubt = cmp.Or(r.file.ReleaseDoubt, own.doubt)
	}
	if len(distinct(images)) == 1 {
		r.file.Image = images[0]
	}
	switch numbers = distinct(numbers); {
	case len(numbers) == 1:
		r.file.Release = numbers[0]
	case numbers[0] == "":
		r.file.ReleaseDoubt = "muster can tell it only for some of the servers"
	default:
		r.file.ReleaseDoubt = "the servers differ: they run " + firstOf(numbers, maxUnused)
	}
}
