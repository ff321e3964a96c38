package httpapi

import (
	"fmt"
)

// maxPageSize is the most service names that version 2 lists on one page.
const maxPageSize = 500

// pageStart returns the index of a page's first item. Pages count from 1, and earlier ones equal the first.
func pageStart(number, size int) int { return max((number-1)*size, 0) }

// onPage returns one page of a list. It is empty if size is not positive.
func onPage[T any](list []T, number, size int) []T {
	return window(list, pageStart(number, size), size)
}

// window returns up to size items from the index start.
func window[T any](list []T, start, size int) []T {
	list = list[min(start, len(list)):]
	return list[:min(max(size, 0), len(list))]
}

// badRange rejects a page that ends before it starts (Java: List.subList).
func badRange(start, end int) *failure {
	return badRequest(fmt.Sprintf("fromIndex(%d) > toIndex(%d)", start, end)).as(codeInvalid)
}

// pageJSON is a page of a list (Nacos: api/model/Page).
type pageJSON struct {
	Total  int `json:"totalCount"`
	Number int `json:"pageNumber"`
	Pages  int `json:"pagesAvailable"`
	Items  any `json:"pageItems"`
}

// defaultPageSize is that of version 3 (Nacos: PageForm).
const defaultPageSize = "100"

// paged returns the requested page of a list (Nacos: PageForm and PageUtil.subPage).
func paged[T any](r *request, all []T) (page []T, shown pageJSON, failed *failure) {
	p := r.form("pageForm", map[string]javaType{"pageNo": javaInteger, "pageSize": javaInteger})
	number, size := p.integerOr("pageNo", "1"), p.integerOr("pageSize", defaultPageSize)
	switch wrong := "Required parameter '%s' should be positive integer"; {
	case number < 1:
		p.refuse(badRequest(fmt.Sprintf(wrong, "pageNo")).as(codeInvalid))
	case size < 1:
		p.refuse(badRequest(fmt.Sprintf(wrong, "pageSize")).as(codeInvalid))
	}
	if failed := p.failure(); failed != nil {
		return nil, shown, failed
	}
	shown = pageJSON{Total: len(all), Number: number, Pages: (len(all) + size - 1) / size}
	return onPage(all, number, size), shown, nil
}

// each converts the items of a list. The result is never nil, so that it encodes as [].
func each[T, U any](list []T, convert func(T) U) []U {
	converted := make([]U, len(list))
	for i, item := range list {
		converted[i] = convert(item)
	}
	return converted
}
