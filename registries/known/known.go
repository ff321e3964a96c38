// Package known lists the registries that muster knows.
package known

import (
	"fmt"
	"strings"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"muster/registries"
	"muster/registries/checkout"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/eureka"
	"muster/registries/nacos"
	"muster/registries/nats"
	"muster/registries/rnacos"
	"muster/registries/zookeeper"
)

// All returns the registries, in the order in which they are listed. registries/doc.go has the steps for adding one.
func All() []registries.Registry {
	return []registries.Registry{
		etcd.Registry{}, zookeeper.Registry{}, consul.Registry{}, eureka.Registry{},
		eureka.Registry{Preserving: true}, nacos.Registry{}, rnacos.Registry{}, nats.Registry{},
	}
}

// Find returns the registry and the version named by "NAME" or "NAME@VERSION". A tested version (Facts.Versions) may be
// abbreviated: etcd@3.6. A registry with a Guest.Oldest also takes any other full version: etcd@3.5.7 or etcd@v3.5.7.
// Whether that was ever released shows only when it is fetched.
//
// nacos@FOLDER names an unpacked official release. For a registry with a Guest, NAME@FOLDER names a checkout of its
// repository or its module. The version is then the absolute path of the release or the module.
func Find(text string) (registries.Registry, string, error) {
	name, wanted, versioned := strings.Cut(text, "@")
	name = strings.ToLower(name)
	var names []string
	for _, registry := range All() {
		facts := registry.Facts()
		names = append(names, facts.Name)
		if facts.Name != name {
			continue
		}
		if !versioned {
			return registry, facts.Versions[0], nil
		}
		version, err := resolve(facts, wanted)
		switch {
		case err == nil || facts.Guest == nil:
		case checkout.Meant(wanted):
			version, err = checkout.Find(facts.Guest.Module, wanted)
		default:
			err = fmt.Errorf("%w, or the folder of a checkout", err)
		}
		if _, isNacos := registry.(nacos.Registry); isNacos && err != nil {
			if !checkout.Meant(wanted) {
				return nil, "", fmt.Errorf("%w, or the folder of an unpacked release", err)
			}
			version, err = nacos.FindRelease(wanted)
		}
		if err != nil {
			return nil, "", err
		}
		return registry, version, nil
	}
	if strings.Contains(name, "/") {
		return nil, "", fmt.Errorf("%q is a folder, and needs the name of its registry, as in etcd@%[1]s", name)
	}
	return nil, "", fmt.Errorf("unknown registry %q; choose one of %s", name, strings.Join(names, ", "))
}

// resolve returns the full form of a version, without a leading v.
func resolve(facts registries.Facts, given string) (string, error) {
	wanted := strings.TrimPrefix(given, "v")
	for _, version := range facts.Versions {
		if version == wanted || strings.HasPrefix(version, wanted+".") {
			return version, nil
		}
	}
	tested := strings.Join(facts.Versions, ", ")
	switch guest, tag := facts.Guest, "v"+wanted; {
	case guest == nil || guest.Oldest == "":
		return "", fmt.Errorf("unknown %s version %q; choose one of %s", facts.Name, given, tested)
	case semver.Canonical(tag) != tag || module.Check(guest.Module, tag) != nil:
		return "", fmt.Errorf("unknown %s version %q; choose one of %s, or any full version (X.Y.Z) of %s",
			facts.Name, given, tested, guest.Module)
	case semver.Compare(tag, "v"+guest.Oldest) < 0:
		return "", fmt.Errorf("%s %s is too old for muster's clients; choose %s or later",
			facts.Name, wanted, guest.Oldest)
	}
	return wanted, nil
}
