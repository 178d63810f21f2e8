package runtime

import "reflect"

// callClone returns a deep copy of a message that has no cycle. What a custom type keeps private stays shared.
func callClone(value reflect.Value) reflect.Value {
	clone := reflect.New(value.Type()).Elem()
	clone.Set(value)
	if value.IsZero() {
		return clone
	}
	switch value.Kind() {
	case reflect.Pointer:
		clone.Set(callClone(value.Elem()).Addr())
	case reflect.Interface:
		clone.Set(callClone(value.Elem()))
	case reflect.Struct:
		for field, member := range clone.Fields() {
			if field.IsExported() {
				member.Set(callClone(member))
			}
		}
	case reflect.Slice:
		clone.Set(reflect.AppendSlice(reflect.MakeSlice(value.Type(), 0, value.Len()), value))
		fallthrough
	case reflect.Array:
		// The kinds before Array are numbers and bool, which are copied already.
		for index := 0; index < clone.Len() && value.Type().Elem().Kind() >= reflect.Array; index++ {
			clone.Index(index).Set(callClone(value.Index(index)))
		}
	case reflect.Map:
		clone.Set(reflect.MakeMapWithSize(value.Type(), value.Len()))
		for key, entry := range value.Seq2() {
			clone.SetMapIndex(key, callClone(entry))
		}
	}
	return clone
}
