package raftembed

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestInspectionThroughOneEndpoint(t *testing.T) {
	t.Parallel()
	r := deploy(t, 3, "placement", processes, "sync", "false")
	opened, err := Driver().Open(t.Context(), defaultSetup(t, 1, r.setup.Endpoints[1]))
	if err != nil {
		t.Fatal(err)
	}
	if members, err := opened.(driver.MemberLister).Members(t.Context()); err != nil || len(members) != 3 {
		t.Errorf("members %v, error %v", members, err)
	}
	s, err := opened.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i, key := range []string{"/benchctl/7-0123abcd/a", "note"} {
		if err := s.Create(t.Context(), []byte(key), nil); err != nil {
			t.Fatal(err)
		}
		if other, err := opened.(driver.DataInspector).HoldsOtherData(t.Context()); other != (i > 0) || err != nil {
			t.Errorf("after creating %s: other data %t, error %v", key, other, err)
		}
	}
}
