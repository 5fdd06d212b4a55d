package foreign

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// baseColumns are the fields of the first release, in the order in which they are written.
var baseColumns = []string{
	"index", "time", "process", "node", "type", "f", "key", "value", "error", "clock", "token", "deadline", "wait",
	"owner", "count", "command", "call", "accepted", "previous", "record",
}

// eventFields are the JSON keys of history.Event, by field index, so that new fields need no change here.
var eventFields = fieldsOf(reflect.TypeFor[history.Event]())

// allColumns are baseColumns followed by the newer fields.
var allColumns = slices.Concat(baseColumns, slices.DeleteFunc(slices.Clone(eventFields), func(name string) bool {
	return name == "-" || slices.Contains(baseColumns, name)
}))

func fieldsOf(t reflect.Type) (names []string) {
	for field := range t.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names = append(names, name)
	}
	return names
}

// eventField returns the field with a JSON key. It is invalid if there is none.
func eventField(e *history.Event, name string) reflect.Value {
	if i := slices.Index(eventFields, name); i >= 0 && name != "-" {
		return reflect.ValueOf(e).Elem().Field(i)
	}
	return reflect.Value{}
}

// readField stores v in a field. If v does not fit, it leaves the field alone and says what it should be.
func readField(field reflect.Value, v *value, unit time.Duration) (want string) {
	switch {
	case v.kind == null:
	case field.Kind() == reflect.String:
		field.SetString(v.name())
	case field.Type() == reflect.TypeFor[time.Duration]():
		d, want := v.duration(unit)
		if want != "" {
			return want
		}
		field.SetInt(int64(d))
	case field.CanInt():
		n, whole := v.integer()
		if !whole {
			return "a whole number of 64 bits"
		}
		field.SetInt(n)
	case field.Kind() == reflect.Bool:
		if v.kind != boolean {
			return "true or false"
		}
		field.SetBool(v.text == "true")
	case field.Type() == reflect.TypeFor[*bool]():
		read := new(bool)
		if want = readField(reflect.ValueOf(read).Elem(), v, 0); want != "" {
			return want
		}
		field.Set(reflect.ValueOf(read))
	case field.Kind() == reflect.Pointer:
		return readStruct(field, v)
	case field.Kind() == reflect.Slice:
		return readList(field, v)
	case field.Type() == reflect.TypeFor[time.Time]():
		t, err := quantity.ParseTime(v.text)
		if t = t.UTC(); err != nil || t.Year() < 0 || t.Year() > 9999 {
			return "a time such as 2024-01-31T10:00:00.5Z"
		}
		field.Set(reflect.ValueOf(t))
	}
	return ""
}

func readStruct(pointer reflect.Value, v *value) (want string) {
	read, names, known := reflect.New(pointer.Type().Elem()), fieldsOf(pointer.Type().Elem()), 0
	for i, name := range names {
		if member := v.member(name); member != nil && readField(read.Elem().Field(i), member, 0) == "" {
			known++
		}
	}
	if v.kind != object || 2*known != len(v.items) {
		return "a map with " + strings.Join(names, ", ")
	}
	pointer.Set(read)
	return ""
}

// readList reads a slice of structs.
func readList(slice reflect.Value, v *value) (want string) {
	if v.kind != list {
		return "a list"
	}
	read := reflect.MakeSlice(slice.Type(), len(v.items), len(v.items))
	for i := range v.items {
		item := reflect.New(reflect.PointerTo(slice.Type().Elem())).Elem()
		if want = readStruct(item, &v.items[i]); want != "" {
			return "a list, each item " + want
		}
		read.Index(i).Set(item.Elem())
	}
	slice.Set(read)
	return ""
}

// fieldValue is the inverse of readField.
func fieldValue(field reflect.Value) value {
	switch {
	case field.CanInt():
		return integer(field.Int())
	case field.Kind() == reflect.Bool:
		return value{kind: boolean, text: strconv.FormatBool(field.Bool())}
	case field.IsZero():
	case field.Kind() == reflect.String:
		return value{kind: text, text: field.String()}
	case field.Type() == reflect.TypeFor[*bool]():
		return fieldValue(field.Elem())
	case field.Kind() == reflect.Pointer:
		v := value{kind: object}
		for i, name := range fieldsOf(field.Type().Elem()) {
			v.add(name, fieldValue(field.Elem().Field(i)))
		}
		return v
	case field.Kind() == reflect.Slice:
		v := value{kind: list}
		for i := range field.Len() {
			v.items = append(v.items, fieldValue(field.Index(i).Addr()))
		}
		return v
	case field.Type() == reflect.TypeFor[time.Time]():
		return value{kind: text, text: field.Interface().(time.Time).UTC().Format(time.RFC3339Nano)}
	}
	return value{}
}
