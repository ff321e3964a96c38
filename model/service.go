package model

import (
	"fmt"
	"strings"
)

// Defaults that Nacos fills in where a request leaves a field out (api/common/Constants.java).
const (
	DefaultNamespace = "public"
	DefaultGroup     = "DEFAULT_GROUP"
	DefaultCluster   = "DEFAULT"
)

// Service names a service: its namespace, its group, and its bare name without either.
type Service struct {
	Namespace string
	Group     string
	Name      string
}

// String writes a service as "namespace/group/name", the form that histories and reports use.
func (s Service) String() string { return s.Namespace + "/" + s.Group + "/" + s.Name }

// GroupedName returns "group@@name", the form in which Nacos's HTTP API names services (NamingUtils.getGroupedName).
func (s Service) GroupedName() string { return s.Group + "@@" + s.Name }

// Compare orders services by namespace, group and name.
func (s Service) Compare(other Service) int {
	switch { // cmp.Or would compare all fields, and == is fast for strings that share their memory
	case s.Namespace != other.Namespace:
		return strings.Compare(s.Namespace, other.Namespace)
	case s.Group != other.Group:
		return strings.Compare(s.Group, other.Group)
	}
	return strings.Compare(s.Name, other.Name)
}

// ParseService reads the "namespace/group/name" form.
func ParseService(text string) (Service, error) {
	parts := strings.SplitN(text, "/", 3)
	if len(parts) != 3 || parts[0] == "" || parts[1] == "" || parts[2] == "" {
		return Service{}, fmt.Errorf("service %q: must be namespace/group/name, for example "+
			"public/DEFAULT_GROUP/orders",
			text)
	}
	return Service{Namespace: parts[0], Group: parts[1], Name: parts[2]}, nil
}

// MarshalText returns the "namespace/group/name" form, or nothing for the zero Service.
func (s Service) MarshalText() ([]byte, error) {
	if s == (Service{}) {
		return nil, nil
	}
	return []byte(s.String()), nil
}

// UnmarshalText reads what MarshalText wrote.
func (s *Service) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		*s = Service{}
		return nil
	}
	parsed, err := ParseService(string(text))
	if err != nil {
		return err
	}
	*s = parsed
	return nil
}

// AnyName is the name of the Service by which ListServices refers to a namespace and a group.
const AnyName = "*"

// Scope returns the service's namespace and group, with AnyName as the name.
func (s Service) Scope() Service {
	return Service{Namespace: s.Namespace, Group: s.Group, Name: AnyName}
}

// ServiceSettings is what an operator sets for a whole service.
type ServiceSettings struct {
	// ProtectThreshold is the share of healthy instances, 0 to 1, at or below which lists show all as healthy.
	ProtectThreshold float64           `json:"protect_threshold"`
	Metadata         map[string]string `json:"metadata,omitempty"`
}
