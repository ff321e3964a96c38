package httpapi

import (
	"net/http"
	"strconv"
	"strings"

	"muster/nodes/jackson"
	"muster/nodes/paramcheck"
)

// checkedOf collects the parameters to check. Malformed metadata fail here.
func (r *request) checkedOf() (paramcheck.Params, *failure) {
	c := checkedService(r.raw("namespaceId"), r.eitherOf("groupName", "groupNameParam"),
		r.eitherOf("serviceName", "serviceNameParam"))
	c.IP, c.Port = r.raw("ip"), r.eitherOf("port", "checkPort")
	c.Clusters = []string{r.eitherOf("clusterName", "cluster")}
	return c, r.checkedMetadata(&c)
}

// eitherOf returns the first parameter, or the second if the first is blank.
func (r *request) eitherOf(name, otherwise string) string {
	if value := r.raw(name); !jackson.Blank(value) {
		return value
	}
	return r.raw(otherwise)
}

// checkedMetadata parses the parameter metadata into c.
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

// checkedService returns the service's parameters for the check.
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

// filterFailed returns a filter's exception. Under /v1/ns the routing filter wraps the message.
func (r *request) filterFailed(text string, cause error) *failure {
	if r.v1Naming() {
		text = "Server failed, caused: " + text + ";" + causes(cause)
	}
	return page(http.StatusInternalServerError, text)
}

// checkNaming runs the default parameter check of the naming API.
func (r *request) checkNaming() *failure {
	c, failed := r.checkedOf()
	if failed != nil {
		return failed
	}
	return r.checked(c)
}

// checkList checks GET /instance/list: only the service and the clusters (Nacos: NamingInstanceListHttpParamExtractor).
func (r *request) checkList() *failure {
	c := r.checkedService()
	if clusters := r.raw("clusters"); !jackson.Blank(clusters) {
		c.Clusters = strings.Split(clusters, ",")
	}
	return r.checked(c)
}

// checkBeat checks PUT /instance/beat, including the heartbeat's JSON. It skips the parameters clusterName and metadata
// (Nacos: NamingInstanceBeatHttpParamExtractor).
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

// checkBatch checks /instance/metadata/batch: the service, the metadata and each named instance (Nacos:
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
		c := paramcheck.Params{IP: target.IP, Port: strconv.Itoa(target.Port), Clusters: []string{target.Cluster}}
		if failed := r.checked(c); failed != nil {
			return failed
		}
	}
	return nil
}

// checkConsole checks requests about namespaces (Nacos: ConsoleDefaultHttpParamExtractor).
func (r *request) checkConsole() *failure {
	id := r.eitherOf("namespaceId", "customNamespaceId")
	return r.checked(paramcheck.Params{ShowName: r.raw("namespaceName"), Namespace: id})
}

// checked returns the first violation of the rules, or nil.
func (r *request) checked(p paramcheck.Params) *failure {
	if err := r.rules.Check(p); err != nil {
		return illegal(err.Error())
	}
	return nil
}
