package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"muster/model"
)

// maxDigestsHeader limits the names in a request, in bytes. Tomcat refuses a request whose headers exceed 8 KiB.
const maxDigestsHeader = 4 << 10

// ListWithDigests is like List for a local read. It also returns the model.Digest of the lists of the first services of
// others, as many as fit into the request. Only muster's node has them.
func (c *Client) ListWithDigests(
	ctx context.Context, route Route, service model.Service, others []model.Service,
) (_ []model.Instance, digests []uint64, _ Answer) {
	var names []byte
	for i, other := range others {
		name := url.QueryEscape(other.String())
		if len(names)+len(name) >= maxDigestsHeader {
			others = others[:i]
			break
		}
		names = append(append(names, ' '), name...)
	}
	var listing Listing
	r := c.listRequest(service, listParameters(service, model.ReadLocal), &listing)
	if len(names) > 0 {
		r.header = model.DigestsHeader + ":" + string(names) + "\r\n"
	}
	r.acceptHeader = func(header http.Header) {
		for field := range strings.FieldsSeq(header.Get(model.DigestsHeader)) {
			digest, err := strconv.ParseUint(field, 16, 64)
			if err != nil || len(digests) == len(others) {
				digests = nil // the lists themselves then have to be asked for
				return
			}
			digests = append(digests, digest)
		}
	}
	answer := c.call(ctx, route, r)
	return listing.Instances, digests, answer
}
