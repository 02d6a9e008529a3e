package experiment

import (
	"encoding/json"
	"reflect"
	"strconv"
	"testing"

	"github.com/benchctl/benchctl/internal/execution/experimentplan"
)

// populate gives every exported field a value other than zero. Numbers and strings are distinct.
func populate(v reflect.Value, n *int) {
	*n++
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Field(i).CanSet() {
				populate(v.Field(i), n)
			}
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		populate(v.Elem(), n)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		populate(v.Index(0), n)
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf(strconv.Itoa(*n)), reflect.Zero(v.Type().Elem()))
	case reflect.String:
		v.SetString(strconv.Itoa(*n))
	case reflect.Bool:
		v.SetBool(true)
	default:
		v.Set(reflect.ValueOf(*n).Convert(v.Type()))
	}
}

func TestEveryFieldOfAPlanIsArchived(t *testing.T) {
	var plan Plan
	populate(reflect.ValueOf(&plan).Elem(), new(0))
	want, _ := json.Marshal(plan)
	document, err := plan.toDocument().Encode()
	if err != nil || string(document) != `{"version":7,`+string(want[1:]) {
		t.Fatalf("%v: got\n%s\nwant the fields of\n%s", err, document, want)
	}
	decoded, err := experimentplan.Decode(document)
	if err != nil {
		t.Fatal(err)
	}
	if got, _ := json.Marshal(planFromDocument(decoded)); string(got) != string(want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
