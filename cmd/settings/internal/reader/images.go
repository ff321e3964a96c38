package reader

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// publicPrefix matches the start of a name in Docker Hub, or in the mirror that its publishers fill.
var publicPrefix = regexp.MustCompile(`^(((index|registry-1)\.)?docker\.io/|public\.ecr\.aws/(docker/)?)?(library/)?`)

// imagesOf returns the entries that may describe an image: several if its tag leaves the release open. isCopy is set if
// only the end of its name is known, as for a mirror.
func (r *reader) imagesOf(name string) (found []*registries.Image, isCopy bool) {
	repository := publicPrefix.ReplaceAllString(repositoryOf(name), "")
	found = r.imagesNamed(repository)
	for rest, more := repository, true; more && len(found) == 0; {
		isCopy = true
		// The server's plain name does not tell the official image from Bitnami's, or from one's own.
		if _, rest, more = strings.Cut(rest, "/"); rest != r.launch.Names[0] {
			found = r.imagesNamed(strings.TrimPrefix(rest, "library/"))
		}
	}
	tag := splitImage(name)[2]
	isOpen := value.Doubt(tag) != "" || strings.Contains(name, "@") && !releaseTag.MatchString(tag)
	if isOpen {
		return found, isCopy
	}
	variant := ""
	for _, image := range found {
		if image.Variant != "" && strings.Contains(tag, image.Variant) {
			variant = image.Variant
		}
	}
	release := "" // the latest
	if parts := releaseTag.FindStringSubmatch(tag); parts != nil {
		release = parts[1]
	}
	return slices.DeleteFunc(found, func(image *registries.Image) bool {
		isTooNew := image.Before != "" && reaches(release, image.Before)
		return image.Variant != variant || !reaches(release, image.Since) || isTooNew
	}), isCopy
}

func (r *reader) imagesNamed(repository string) (found []*registries.Image) {
	for i := range r.launch.Images {
		if image := &r.launch.Images[i]; image.Repository != nil && image.Repository.MatchString(repository) {
			found = append(found, image)
		}
	}
	return found
}

// reaches reports whether a release is another one or later. A partial one, such as 2.1, stands for its latest.
func reaches(release, other string) bool {
	numbers := func(release string) (all []int) {
		for _, text := range strings.FieldsFunc(release, func(r rune) bool { return r == '.' }) {
			number, _ := strconv.Atoi(text) // releaseTag has only digits
			all = append(all, number)
		}
		return all
	}
	own, wanted := numbers(release), numbers(other)
	return slices.Compare(own, wanted[:min(len(own), len(wanted))]) >= 0
}

// reads reports whether an image's scripts make settings of a variable.
func reads(image *registries.Image, name string) bool {
	_, isForFile := deployment.FileOf(image, deployment.Variable{Name: name}, nil)
	return isForFile || slices.Contains(image.Options, name) || slices.Contains(image.Arguments, name)
}

// readerOf returns the first image whose scripts make settings of a variable, or nil.
func (r *reader) readerOf(variable string) *registries.Image {
	for i := range r.launch.Images {
		if reads(&r.launch.Images[i], variable) {
			return &r.launch.Images[i]
		}
	}
	return nil
}

// isScriptOfImage reports whether one of the known images has a start script with a path.
func (r *reader) isScriptOfImage(program string) bool {
	return slices.ContainsFunc(r.launch.Images, func(image registries.Image) bool {
		isProgram := func(s registries.Script) bool { return s.Program.MatchString(program) }
		return slices.ContainsFunc(image.Scripts, isProgram)
	})
}

// viewsOf returns a view for each call of the server in a process, with each entry that may describe its image.
func (r *reader) viewsOf(p deployment.Process) (views []*view) {
	var failed []*view
	for choice, choices := 0, 1; choice < choices; choice++ {
		hasCopy := false
		found := r.viewsWith(&p, func(name string) (*registries.Image, bool) {
			images, isCopy := r.imagesOf(name)
			if len(images) == 0 {
				return nil, false
			}
			choices = max(choices, len(images))
			hasCopy = hasCopy || isCopy
			return images[min(choice, len(images)-1)], isCopy
		})
		if hasCopy && slices.ContainsFunc(found, r.refutesCopy) {
			found = r.viewsWith(&p, func(name string) (*registries.Image, bool) {
				if images, isCopy := r.imagesOf(name); len(images) > 0 && !isCopy {
					return images[0], false
				}
				return nil, false
			})
		}
		for _, v := range found {
			v.choice = choice
		}
		if slices.ContainsFunc(found, func(v *view) bool { return v.err != nil }) {
			failed = append(failed, found...)
		} else {
			views = append(views, found...)
		}
	}
	if len(views) == 0 { // otherwise the deployment is for a release with which it starts
		return failed
	}
	for _, v := range views {
		for i, g := range v.gaps {
			lacksGap := func(other *view) bool { return other.choice != v.choice && !slices.Contains(other.gaps, g) }
			if g.kind == otherFile && slices.ContainsFunc(views, lacksGap) {
				v.gaps[i].kind = possibleFile
			}
		}
	}
	return views
}

// refutesCopy reports whether a view's deployment does not fit the image of which its own seemed to be a copy.
func (r *reader) refutesCopy(v *view) bool {
	isOfOther := func(variable deployment.Variable) bool {
		other := r.readerOf(variable.Name)
		return other != nil && !reads(v.call.Known, variable.Name)
	}
	switch {
	case v.call.Known == nil || !v.call.Assumed:
		return false
	case v.err != nil, !r.startsServer(v.call):
		return true
	}
	return slices.ContainsFunc(v.call.Variables, isOfOther)
}

// whyOrdinary returns why a run needs no variable of a name that is usual with the known images, or "" for any other.
func whyOrdinary(variable string) string {
	switch variable {
	case "JVM_XMS", "JVM_XMX", "JVM_XMN", "JVM_MS", "JVM_MMS", "ZOO_HEAP_SIZE", "ZK_SERVER_HEAP", "KAFKA_HEAP_OPTS":
		return "muster does not take the size of Java's memory from a file"
	case "ALLOW_NONE_AUTHENTICATION", "ALLOW_ANONYMOUS_LOGIN", "ZOO_ENABLE_AUTH", "NATS_ENABLE_AUTH":
		return "it is for the image's logins, and muster starts a cluster of its own"
	case "TZ", "TIME_ZONE", "LANG", "LC_ALL", "BITNAMI_DEBUG", "NACOS_DEBUG", "TOMCAT_ACCESSLOG_ENABLED", "ETCDCTL_API":
		return "it is for the container's locale, logs or tools, and sets no timing"
	}
	return ""
}
