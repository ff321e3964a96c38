package target

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"muster/model"
	"muster/model/api"
)

// This file holds the rule for a target, which is a cluster that muster did not start: a run changes or deletes
// only what it has created.
//
// Asking the cluster what exists would not be safe, because an answer may be stale and a user may write at any time.
// Instead, each run draws a random name, and owns the namespaces that begin with it:
//
//	in the scenario                     on the target
//	the load's namespace                muster-3f9c0a71be42
//	servers_also_in: staging            muster-3f9c0a71be42-staging
//	a script creates the namespace qa   muster-3f9c0a71be42-qa
//
// [CheckOwnership] refuses the loads that renaming cannot confine.

// ErrNotOwned is wrapped by the errors of Check. Its text states the rule.
var ErrNotOwned = errors.New("on a target, muster changes only what the run has created")

const (
	prefix     = "muster-"
	tokenBytes = 6
	// maxName is the length that a run's name leaves for a scenario's name of a namespace.
	maxName = api.MaxNamespace - len(prefix) - 2*tokenBytes - len("-")
)

// NewToken returns a random name for a run.
func NewToken() string {
	var random [tokenBytes]byte
	rand.Read(random[:]) // never fails
	return hex.EncodeToString(random[:])
}

// Scope is the part of a target that one run owns.
type Scope struct{ token string }

// ScopeOf returns the scope of the run with a token.
func ScopeOf(token string) Scope { return Scope{token} }

// Namespace returns the run's main namespace.
func (s Scope) Namespace() string { return prefix + s.token }

// Rename returns the run's own version of a namespace that a scenario names.
func (s Scope) Rename(namespace string) string { return s.Namespace() + "-" + namespace }

// Owns reports whether a namespace, with everything in it, belongs to the run.
func (s Scope) Owns(namespace string) bool {
	return namespace == s.Namespace() || strings.HasPrefix(namespace, s.Rename(""))
}

// Confine returns the load with names that keep its clients within the scope, or the error of Check.
func (s Scope) Confine(load model.Load) (model.Load, error) {
	if err := CheckOwnership(load); err != nil {
		return load, err
	}
	load.Namespace = s.Namespace()
	if load.ServersAlsoIn != "" {
		load.ServersAlsoIn = s.Rename(load.ServersAlsoIn)
	}
	if len(created(load)) > 0 {
		// A script has one name for its service and its namespace, and other clients may share that service.
		load.Prefix = s.Rename(load.Prefix)
	}
	return load, nil
}

// OtherNamespaces returns the sorted namespaces that a load writes to or creates, besides its main one.
func OtherNamespaces(load model.Load) []string {
	names := created(load)
	if load.ServersAlsoIn != "" {
		names = append(names, load.ServersAlsoIn)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// CheckOwnership returns an error that wraps ErrRefused if a load could change anything outside a run's scope.
func CheckOwnership(load model.Load) error {
	variety := load.Variety
	switch {
	case load.Store != "":
		return refuse("the clients of load.store write fixed keys; remove that field")
	case variety.Scopes:
		return refuse("load.variety.scopes writes to namespaces with fixed names; remove that field")
	case variety.AddsClients():
		return refuse("the clients that load.variety adds can change other namespaces and the cluster's settings; " +
			"run without --target, or remove providers, consumers, operators, rivals, batchers, sparse, watchers, " +
			"maintenance, administration and changes_at")
	}
	if err := checkName("load.prefix", load.Prefix); err != nil {
		return err
	}
	for _, script := range load.Scripted {
		if err := checkScript(load, script); err != nil {
			return err
		}
	}
	for _, name := range OtherNamespaces(load) {
		if len(name) > maxName {
			return refuse("the namespace %q leaves no room for the run's name; use at most %d characters",
				name, maxName)
		}
		if strings.Contains(name, "/") { // the history could not name it for the clean-up
			return refuse("the namespace %q contains a slash; choose another name", name)
		}
	}
	return nil
}

func checkScript(load model.Load, script model.Scripted) error {
	who, name := fmt.Sprintf("the scripted client %q", script.Name), load.Prefix+script.Service
	for _, action := range script.Actions {
		switch action.Do {
		case model.Register, model.Deregister, model.Heartbeat, model.Observe, model.Pushed, model.ClientSilent,
			model.DeleteService, model.CreateNamespace, model.ListNamespaces:
		case model.DeleteNamespace:
			if !slices.Contains(created(load), name) {
				return refuse("%s deletes the namespace %q, which no script creates; add a create-namespace for it",
					who, name)
			}
		default: // also any action that is added later, until it is known to be confined
			return refuse("%s has the action %s, which can change anything; remove it, or run without --target",
				who, action.Do)
		}
	}
	return checkName("the service of "+who, name)
}

// checkName refuses a part of a service's name that a registry may read as a path or as another group.
func checkName(field, name string) error {
	for _, syntax := range []string{"../", "@@"} {
		if strings.Contains(name, syntax) {
			return refuse("%s is %q, and its %q can lead to other services; choose another name", field, name, syntax)
		}
	}
	return nil
}

// created returns the namespaces that a load's scripts create.
func created(load model.Load) (names []string) {
	for _, script := range load.Scripted {
		if slices.ContainsFunc(script.Actions, func(a model.Action) bool { return a.Do == model.CreateNamespace }) {
			names = append(names, load.Prefix+script.Service)
		}
	}
	return names
}

func refuse(format string, arguments ...any) error {
	return fmt.Errorf("%w, but %s", ErrNotOwned, fmt.Sprintf(format, arguments...))
}
