package httpapi

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"muster/nodes/jackson"
)

// How Spring converts parameters and binds forms.

// javaType is the unqualified Java type of a parameter.
type javaType string

const (
	javaString  javaType = "String"
	javaInteger javaType = "Integer"
	javaInt     javaType = "int"
	javaDouble  javaType = "Double"
	javaFloat   javaType = "Float"
	javaSingle  javaType = "float"
	javaBoolean javaType = "Boolean"
	javaBool    javaType = "boolean"
	javaList    javaType = "List"
)

// full returns the qualified name.
func (t javaType) full() string {
	if t.primitive() {
		return string(t)
	}
	return "java.lang." + string(t)
}

// primitive reports whether the type cannot be null.
func (t javaType) primitive() bool { return t[0] >= 'a' }

// accepts is like reads, but lets a blank text pass.
func (t javaType) accepts(text string) error {
	if jackson.Blank(text) {
		return nil
	}
	return t.reads(text)
}

// reads returns Java's exception if a text does not convert to the type.
func (t javaType) reads(text string) error {
	var err error
	switch t {
	case javaInteger, javaInt:
		_, err = springInt(text)
	case javaDouble, javaFloat, javaSingle:
		_, err = jackson.ParseDouble(jackson.Compact(text))
	case javaBoolean, javaBool:
		if _, known := springBool(text); !known {
			return fmt.Errorf("java.lang.IllegalArgumentException: %w", errors.New("Invalid boolean value ["+text+"]"))
		}
	}
	if err != nil {
		return fmt.Errorf("java.lang.NumberFormatException: %w", err)
	}
	return nil
}

// springInt parses an int as Spring does: it ignores white space, and 0x or # starts a hexadecimal number.
func springInt(text string) (int, error) {
	text = jackson.Compact(text)
	unsigned := strings.TrimPrefix(text, "-")
	for _, prefix := range []string{"0x", "0X", "#"} {
		if digits, hexadecimal := strings.CutPrefix(unsigned, prefix); hexadecimal {
			n, err := strconv.ParseInt(text[:len(text)-len(unsigned)]+digits, 16, 32)
			if err != nil {
				_, err = jackson.ParseInt(digits)
			}
			return int(n), err
		}
	}
	return jackson.ParseInt(text)
}

// springIntOrZero is like springInt, but returns 0 on error.
func springIntOrZero(text string) int {
	n, err := springInt(text)
	if err != nil {
		return 0
	}
	return n
}

// springBool parses a boolean (Spring: StringToBooleanConverter).
func springBool(text string) (value, known bool) {
	switch strings.ToLower(jackson.Trim(text)) {
	case "true", "on", "yes", "1":
		return true, true
	case "false", "off", "no", "0":
		return false, true
	}
	return false, false
}

// bindForm rejects a form with fields that do not convert, and lists them in request order (Spring: BindException).
func (r *request) bindForm(form string, fields map[string]javaType) *failure {
	var problems []string
	for _, name := range r.names {
		t, typed := fields[name]
		if !typed {
			continue
		}
		value, source, err := r.convertible(name, t)
		if err == nil {
			continue
		}
		codes := strings.Join([]string{"typeMismatch." + form + "." + name, "typeMismatch." + name,
			"typeMismatch." + t.full(), "typeMismatch"}, ",")
		const layout = "Field error in object '%[1]s' on field '%[2]s': rejected value [%[3]s]; codes [%[4]s]; " +
			"arguments [org.springframework.context.support.DefaultMessageSourceResolvable: " +
			"codes [%[1]s.%[2]s,%[2]s]; arguments []; default message [%[2]s]]; " +
			"default message [Failed to convert property value of type '%[7]s' to required type '%[5]s' " +
			"for property '%[2]s'; nested exception is %[6]v]"
		problems = append(problems, fmt.Sprintf(layout, form, name, value, codes, t.full(), err, source))
	}
	if len(problems) == 0 {
		return nil
	}
	head := fmt.Sprintf("org.springframework.validation.BeanPropertyBindingResult: %d errors\n", len(problems))
	return thrown(head + strings.Join(problems, "\n")).bySpring()
}

// requireFields rejects the first of the fields that is absent or blank.
func (r *request) requireFields(fields ...formField) *failure {
	absent := slices.IndexFunc(fields, func(f formField) bool { return jackson.Blank(r.raw(f.name)) })
	if absent < 0 {
		return nil
	}
	return missing(fmt.Sprintf("Required parameter '%s' type %s is not present",
		fields[absent].name, fields[absent].kind))
}

// formField is a required field.
type formField struct {
	name string
	kind javaType
}
