package scenario

import (
	"cmp"
	"reflect"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
)

// Stretched returns the scenario with all its times multiplied by n, for a machine that is too busy
// for them. All times keep their proportion to the lease.
func (s *Scenario) Stretched(n int) *Scenario {
	c := *s
	if n > 1 {
		c.Lock.ReadTimeout = cmp.Or(c.Lock.ReadTimeout, locks.DefaultReadTimeout)
		stretch(reflect.ValueOf(&c).Elem(), n)
	}
	return &c
}

// stretch multiplies the times in a value by n. It copies slices and the targets of pointers, because
// the original scenario must keep its values.
func stretch(v reflect.Value, n int) {
	switch x := v.Addr().Interface().(type) {
	case *locks.Duration:
		*x *= locks.Duration(n)
		return
	case *faults.Trigger:
		*x = x.Later(n)
		return
	case *faults.Order:
		*x = x.Later(n)
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				stretch(v.Field(i), n)
			}
		}
	case reflect.Pointer:
		if v.IsNil() {
			return
		}
		own := reflect.New(v.Type().Elem())
		own.Elem().Set(v.Elem())
		v.Set(own)
		stretch(own.Elem(), n)
	case reflect.Slice:
		if v.Len() == 0 {
			return
		}
		own := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(own, v)
		v.Set(own)
		for i := range v.Len() {
			stretch(v.Index(i), n)
		}
	}
}
