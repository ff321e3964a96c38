package httpapi

import (
	"net/http"
	"strconv"
	"strings"

	"muster/nodes/jackson"
	"muster/nodes/paramcheck"
)

// checkedOf gathers them. Metadata that do not parse fail here, in the words of the filter around the check.
func (r *request) checkedOf() (paramcheck.Params, *failure) {
	c := checkedService(r.raw("namespaceId"), r.eitherOf("groupName", "groupNameParam"), r.eitherOf("serviceName", "serviceNameParam"))
	c.IP, c.Port, c.Clusters = r.raw("ip"), r.eitherOf("port", "checkPort"), []string{r.eitherOf("clusterName", "cluster")}
	return c, r.checkedMetadata(&c)
}

// eitherOf is a parameter, or where that is blank another.
func (r *request) eitherOf(name, otherwise string) string {
	if value := r.raw(name); !jackson.Blank(value) {
		return value
	}
	return r.raw(otherwise)
}

// checkedMetadata are the metadata that are checked.
func (r *request) checkedMetadata(c *paramcheck.Params) *failure {
	text := r.raw("metadata")
	if jackson.Blank(text) {
		return nil
	}
	metadata, err := parseMetadata(text)
	if err != nil {
		return r.filterFailed("ErrCode:400, ErrMsg:"+err.Error(), err)
	}
	c.Metadata = metadata
	return nil
}

// checkedService is what is checked of the service that a request names.
func (r *request) checkedService() paramcheck.Params {
	return checkedService(r.raw("namespaceId"), r.raw("groupName"), r.raw("serviceName"))
}

func checkedService(namespace, group, name string) paramcheck.Params {
	c := paramcheck.Params{Namespace: namespace, Service: name, Group: group}
	if group, name, grouped := strings.Cut(c.Service, "@@"); grouped {
		c.Group, c.Service = group, name
	}
	return c
}

// filterFailed is a filter's exception. Under /v1/ns the routing filter is around the check and reports it in its own
// words.
func (r *request) filterFailed(text string, cause error) *failure {
	if r.v1Naming() {
		text = "Server failed, caused: " + text + ";" + causes(cause)
	}
	return page(http.StatusInternalServerError, text)
}

// checkNaming is the parameter check of the naming API.
func (r *request) checkNaming() *failure {
	c, failed := r.checkedOf()
	if failed != nil {
		return failed
	}
	return r.checked(c)
}

// checkList is that of GET /instance/list, which looks at nothing but the service and the clusters that are wanted
// (Nacos: NamingInstanceListHttpParamExtractor).
func (r *request) checkList() *failure {
	c := r.checkedService()
	if clusters := r.raw("clusters"); !jackson.Blank(clusters) {
		c.Clusters = strings.Split(clusters, ",")
	}
	return r.checked(c)
}

// checkBeat is that of PUT /instance/beat: what the beat holds is checked, too, but neither the cluster nor the
// metadata beside it (Nacos: NamingInstanceBeatHttpParamExtractor).
func (r *request) checkBeat() *failure {
	beat, failed := r.fullBeat()
	if failed != nil {
		return failed
	}
	c := r.checkedService()
	c.IP, c.Port = r.raw("ip"), r.raw("port")
	if failed := r.checked(c); failed != nil || beat == nil {
		return failed
	}
	return r.checked(beat.params())
}

// checkBatch is that of /instance/metadata/batch: the service, the metadata, and each instance that is named (Nacos:
// NamingInstanceMetadataBatchHttpParamExtractor).
func (r *request) checkBatch() *failure {
	c := r.checkedService()
	if failed := r.checkedMetadata(&c); failed != nil {
		return failed
	}
	targets, failed := r.batchWanted()
	if failed != nil {
		return failed
	}
	if failed := r.checked(c); failed != nil {
		return failed
	}
	for _, target := range targets {
		if failed := r.checked(paramcheck.Params{IP: target.IP, Port: strconv.Itoa(target.Port), Clusters: []string{target.Cluster}}); failed != nil {
			return failed
		}
	}
	return nil
}

// checkConsole is the parameter check of the console's namespaces (Nacos: ConsoleDefaultHttpParamExtractor).
func (r *request) checkConsole() *failure {
	id := r.raw("namespaceId")
	if jackson.Blank(id) {
		id = r.raw("customNamespaceId")
	}
	return r.checked(paramcheck.Params{ShowName: r.raw("namespaceName"), Namespace: id})
}

// checked is the first problem of what a request names; nil if there is none.
func (r *request) checked(p paramcheck.Params) *failure {
	if err := r.rules.Check(p); err != nil {
		return illegal(err.Error())
	}
	return nil
}
