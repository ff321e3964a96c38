package httpapi

import (
	"fmt"
	"net/http"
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
	return plain(http.StatusBadRequest, fmt.Sprintf("fromIndex(%d) > toIndex(%d)", start, end)).as(codeInvalid)
}
