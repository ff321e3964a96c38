package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/model/words"
	"muster/registries"
	"muster/registries/access"
)

// UnknownVersion stands for the version of nodes that do not report one.
const UnknownVersion = "unknown"

var versionForm = regexp.MustCompile(`^[\w.+-]{1,64}$`)

// Version returns the distinct versions that the nodes at some base URLs report, separated by commas, and a line that
// says so. A node that reports none counts as UnknownVersion.
func Version(ctx context.Context, facts registries.Facts, urls []string, a access.Access) (version, line string) {
	type report struct {
		version string
		err     error
	}
	reports := atEach(ctx, urls, func(ctx context.Context, url string) report {
		if facts.AskVersion == nil {
			return report{err: errors.New("muster cannot ask this registry for it")}
		}
		node := registries.Member{Ports: make([]int, len(facts.Ports)), Access: a}
		host, port, _ := net.SplitHostPort(hostOf(url)) // it was parsed before
		node.Host = host
		node.Ports[0], _ = strconv.Atoi(port)
		version, err := facts.AskVersion(ctx, new(net.Dialer).DialContext, node)
		if err == nil && (!versionForm.MatchString(version) || a.Redactor()(version) != version) {
			err = fmt.Errorf("%s does not report it", hostOf(url))
		}
		return report{version, err}
	})
	var versions []string
	var failed error
	for _, r := range reports {
		if failed = cmp.Or(failed, r.err); r.err != nil {
			r.version = UnknownVersion
		}
		versions = append(versions, r.version)
	}
	slices.Sort(versions)
	version = strings.Join(slices.Compact(versions), ", ")
	line = "the target's version is " + version
	if failed != nil {
		line += ": " + words.OneLine(a.Redactor()(failed.Error()))
	}
	return version, line
}
