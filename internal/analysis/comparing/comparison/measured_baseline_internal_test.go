package comparison

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
)

// A new field of Measured fails this test until AddBaseline adds it, or it is listed here.
func TestAddBaselineForgetsNoField(t *testing.T) {
	ofQuery := strings.Fields(`Latency Metrics Keep Lost Incomplete Alike ShownAs Required Selections Unaggregated
		OverTime Requested Gated TwoSelections JobScope SetupScope FindChanges`)
	fieldsOf := func(m *Measured) map[string]reflect.Value {
		fields := map[string]reflect.Value{}
		for _, owner := range []any{m, &m.UserOrder} {
			for field, value := range reflect.ValueOf(owner).Elem().Fields() {
				if field.Name != "UserOrder" && !slices.Contains(ofQuery, field.Name) {
					fields[field.Name] = reflect.NewAt(field.Type, value.Addr().UnsafePointer()).Elem() // so that unexported fields can be set
				}
			}
		}
		return fields
	}
	var baseline, merged Measured
	for name, value := range fieldsOf(&baseline) {
		switch of := value.Type(); of.Kind() {
		case reflect.Slice:
			value.Set(reflect.MakeSlice(of, 1, 1))
		case reflect.Map:
			value.Set(reflect.MakeMap(of))
			value.SetMapIndex(reflect.Zero(of.Key()), reflect.Zero(of.Elem()))
		default:
			t.Fatalf("%s is neither a slice nor a map", name)
		}
	}
	merged.AddBaseline(baseline)
	for name, value := range fieldsOf(&merged) {
		var ids []reflect.Value
		switch {
		case value.Len() != 1:
			t.Errorf("%s is dropped", name)
		case value.Kind() == reflect.Map:
			ids = value.MapKeys()
		case name != "Corrupt" && name != "Damaged":
			for _, id := range []string{"ID", "Run", "RunID", "Experiment", "Environment"} {
				ids = append(ids, value.Index(0).FieldByName(id))
			}
		}
		for _, id := range ids {
			if id.Kind() == reflect.Int64 && id.Int() != runchoice.BaselineOffset {
				t.Errorf("%s has the ID %d", name, id.Int())
			}
		}
	}
}
