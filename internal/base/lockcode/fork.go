package lockcode

import (
	"reflect"
	"slices"
	"strings"
	"sync"
)

// Fork copies the variable that original points to for a new process, and returns a pointer to the copy. Maps, slices,
// channels and what pointers lead to are copied too. Functions, interfaces, errors and objects of the standard library
// stay shared, because they are compared by identity or belong to the operating system.
func Fork(original any) any {
	return forked{}.pointer(reflect.ValueOf(original)).Interface()
}

// forked maps pointers to their copies, so that cycles end.
type forked map[any]reflect.Value

func (f forked) pointer(p reflect.Value) reflect.Value {
	if known, ok := f[p.Interface()]; ok {
		return known
	}
	c := reflect.New(p.Type().Elem())
	f[p.Interface()] = c
	c.Elem().Set(p.Elem())
	f.detach(c.Elem())
	return c
}

// detach turns an addressable shallow copy into a deep one.
func (f forked) detach(v reflect.Value) {
	v = reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem() // reaches unexported fields
	if v.IsZero() || keepsIdentity(v.Type()) {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if !keepsIdentity(v.Type().Elem()) {
			v.Set(f.pointer(v))
		}
	case reflect.Chan:
		c := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, v.Type().Elem()), v.Cap())
		for range v.Len() { // a semaphore that starts full
			c.Send(reflect.Zero(v.Type().Elem()))
		}
		v.Set(c.Convert(v.Type()))
	case reflect.Map:
		m := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			element := reflect.New(value.Type()).Elem()
			element.Set(value)
			f.detach(element)
			m.SetMapIndex(key, element)
		}
		v.Set(m)
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice {
			v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		}
		for i := range v.Len() {
			f.detach(v.Index(i))
		}
	case reflect.Struct:
		f.fields(v)
	}
}

func (f forked) fields(v reflect.Value) {
	if m, ok := v.Addr().Interface().(*sync.Map); ok {
		var entries [][2]any
		for key, value := range m.Range {
			entries = append(entries, [2]any{key, value})
		}
		v.SetZero()
		for _, e := range entries {
			m.Store(e[0], e[1])
		}
		return
	}
	for i := range v.NumField() {
		f.detach(v.Field(i))
	}
}

// opaque are the roots of the packages whose objects a process does not copy.
var opaque = []string{
	"context", "crypto", "database", "flag", "internal", "log", "net", "os", "reflect", "regexp", "runtime", "testing",
	"time",
}

func keepsIdentity(t reflect.Type) bool {
	root, _, _ := strings.Cut(t.PkgPath(), "/")
	return slices.Contains(opaque, root) || t.Implements(reflect.TypeFor[error]())
}
