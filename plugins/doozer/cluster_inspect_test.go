package doozer

import (
	"net"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/benchctl/benchctl/core/driver"
)

// serveSlots is a server with three slots in /ctl/cal, of which one is free.
func serveSlots(t *testing.T) string {
	field := func(number protowire.Number, text string) []byte {
		return protowire.AppendString(protowire.AppendTag(nil, number, protowire.BytesType), text)
	}
	number := func(number protowire.Number, value uint64) []byte {
		return protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.VarintType), value)
	}
	responses := map[string][]byte{}
	answer := func(r request, response []byte) { responses[string(r.append(nil))] = response }
	answer(request{verb: verbRev, rev: latest}, number(3, 9))
	answer(request{verb: verbGetdir, path: []byte("/ctl/cal"), rev: 9, offset: 3}, number(100, uint64(outOfRange)))
	for i, holder := range []string{"A", "", "B"} {
		slot := string(rune('0' + i))
		answer(request{verb: verbGetdir, path: []byte("/ctl/cal"), rev: 9, offset: i}, field(5, slot))
		answer(request{verb: verbGetdir, path: []byte("/ctl/cal/" + slot), rev: 9}, number(100, uint64(notDirectory)))
		answer(request{verb: verbGet, path: []byte("/ctl/cal/" + slot), rev: 9}, field(6, holder))
	}
	return listen(t, func(_ int, client net.Conn) {
		for {
			asked, err := receive(client)
			if err != nil || send(client, append(number(1, tag), responses[string(asked)]...)) != nil {
				return
			}
		}
	})
}

func TestMembersAreTheHoldersOfSlots(t *testing.T) {
	s := &store{setup: driver.Setup{Endpoints: []string{serveSlots(t)}, External: true, Timeout: time.Minute}}
	if members, err := s.Members(t.Context()); err != nil || !slices.Equal(members, []driver.Member{{Name: "A"}, {Name: "B"}}) {
		t.Errorf("members %v, error %v", members, err)
	}
	if ids, err := s.ClusterIDs(t.Context()); err != nil || !slices.Equal(ids, []string{"doozer/A", "doozer/B"}) {
		t.Errorf("cluster IDs %v, error %v", ids, err)
	}
}
