package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"muster/model"
)

// consolePrefix is where Nacos serves the API of its console.
const consolePrefix = "/nacos/v1/console"

// CreateNamespace creates a namespace that is named like its id (NamespaceController.createNamespace).
func (c *Client) CreateNamespace(ctx context.Context, route Route, id string) Answer {
	key := "customNamespaceId"
	if c.onlyV3 {
		key = "namespaceId"
	}
	return c.call(ctx, route, c.writeNamespace(http.MethodPost, url.Values{key: {id}, "namespaceName": {id}}))
}

// DeleteNamespace deletes a namespace. Its services stay (NamespaceController.deleteNamespace).
func (c *Client) DeleteNamespace(ctx context.Context, route Route, id string) Answer {
	return c.call(ctx, route, c.writeNamespace(http.MethodDelete, url.Values{"namespaceId": {id}}))
}

// writeNamespace returns a request that succeeds with "true". The answer "false" gives no reason, so the outcome is
// then unknown.
func (c *Client) writeNamespace(method string, parameters url.Values) request {
	r := request{
		method: method, prefix: consolePrefix, path: "/namespaces", parameters: parameters, write: true,
		accept: func(body []byte) error {
			if string(body) == "true" {
				return nil
			}
			wrong := fmt.Errorf("the answer must be \"true\", got %s", quote(body))
			if string(body) == "false" {
				return declinedError{wrong}
			}
			return wrong
		},
	}
	if c.onlyV3 {
		r.path = "/namespace"
		return c.versioned(v3Core, r)
	}
	return r
}

// ListNamespaces returns the sorted ids of the namespaces that were created (NamespaceController.getNamespaces).
func (c *Client) ListNamespaces(ctx context.Context, route Route) ([]string, Answer) {
	var ids []string
	prefix, path, builtIn := consolePrefix, "/namespaces", ""
	if c.onlyV3 {
		prefix, path, builtIn = v3Core, "/namespace/list", model.DefaultNamespace
	}
	answer := c.call(ctx, route, request{
		method: http.MethodGet, prefix: prefix, path: path,
		accept: func(body []byte) error {
			var listed struct {
				Data []struct {
					ID string `json:"namespace"`
				} `json:"data"`
			}
			if err := json.Unmarshal(body, &listed); err != nil || listed.Data == nil {
				return fmt.Errorf("the answer must be an object with the list data, got %s", quote(body))
			}
			for _, namespace := range listed.Data {
				if namespace.ID != "" && namespace.ID != builtIn {
					ids = append(ids, namespace.ID)
				}
			}
			return nil
		},
	})
	slices.Sort(ids)
	return ids, answer
}
