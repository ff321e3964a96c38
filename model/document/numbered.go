package document

import (
	"reflect"
	"strconv"
	"strings"
)

// decodeNumbered decodes a number from 1 that may be written as a name with a prefix, such as n2, or a list of them.
func (d *Document) decodeNumbered(from *value, into reflect.Value, path, prefix string) {
	d.at[path] = from.position
	switch isList := into.Kind() == reflect.Slice; {
	case isList && from.kind == kindList:
		d.decodeList(from, into, path, func(from *value, into reflect.Value, path string) {
			d.decodeNumbered(from, into, path, prefix)
		})
	case isList || from.kind != kindString:
		d.decode(from, into, path)
	default:
		number, _ := strconv.Atoi(strings.TrimPrefix(from.text, prefix))
		if number < 1 || from.text != prefix+strconv.Itoa(number) {
			d.Errorf(path, "got %s, but the value must be one of the names %s1, %[2]s2, … or its number",
				d.describe(from), prefix)
			return
		}
		into.SetInt(int64(number))
	}
}
