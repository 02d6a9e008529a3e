package zookeeper

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func TestDeclareGrantedTimeout(t *testing.T) {
	grants := func(timeout time.Duration) member { return member{sessionID: 1, granted: timeout} }
	const short, usual = 4 * time.Second, defaultSessionTimeout
	for name, c := range map[string]struct {
		members     []member
		asked, want time.Duration
		rejected    bool
	}{
		"as asked":           {members: []member{grants(usual)}, asked: usual},
		"another timeout":    {members: []member{grants(short), {}, grants(short)}, asked: usual, want: short},
		"servers disagree":   {members: []member{grants(usual), grants(short)}, asked: usual, rejected: true},
		"the user's timeout": {members: []member{grants(short)}, asked: time.Minute, rejected: true},
	} {
		var g driver.Guarantees
		err := declareGrantedTimeout(&g, c.members, c.asked)
		if (err != nil) != c.rejected || g.SessionTimeout != c.want {
			t.Errorf("%s: got %v and %v, want %v and rejected=%t", name, g.SessionTimeout, err, c.want, c.rejected)
		}
	}
}
