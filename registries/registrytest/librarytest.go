package registrytest

import (
	"reflect"

	"muster/model"
	"muster/registries"
)

// This file helps the tests that compare a driver's client with its declaration in Facts.Library.

// Declared returns the options that a driver declares for a load, by name.
func Declared(driver registries.Registry, load model.Load) map[string]registries.LibraryOption {
	options := map[string]registries.LibraryOption{}
	for _, o := range driver.Facts().Library.Options(load) {
		options[o.Name] = o
	}
	return options
}

// ChangedFields returns the names of the exported fields in which two structs differ.
func ChangedFields[Config any](defaults, used Config) (names []string) {
	was := reflect.ValueOf(defaults)
	is := reflect.ValueOf(used)
	for i := range was.NumField() {
		field := was.Type().Field(i)
		if field.IsExported() && !reflect.DeepEqual(was.Field(i).Interface(), is.Field(i).Interface()) {
			names = append(names, field.Name)
		}
	}
	return names
}
