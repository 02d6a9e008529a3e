package network

import (
	"encoding/binary"
	"maps"

	"github.com/google/nftables"
	"github.com/google/nftables/binaryutil"
	"github.com/google/nftables/expr"
)

// filter counts the frames that the bridge forwards in each link direction, and drops
// those in stopped directions. It is an nftables chain on the bridge:
//
//	iif . oif @sent
//	iif . oif @stopped drop
//	iif . oif @passed
//
// The sets sent and passed have one counter per direction.
type filter struct {
	kernel                *nftables.Conn
	ports                 []int
	sent, stopped, passed *nftables.Set
	isStopped             map[Way]bool
}

func newFilter(ports []int) (*filter, error) {
	kernel, err := nftables.New(nftables.AsLasting())
	if err != nil {
		return nil, err
	}
	f := &filter{kernel: kernel, ports: ports, isStopped: map[Way]bool{}}
	table := kernel.AddTable(&nftables.Table{Name: "network", Family: nftables.TableFamilyBridge})
	chain := kernel.AddChain(&nftables.Chain{
		Name: "links", Table: table, Type: nftables.ChainTypeFilter, Hooknum: nftables.ChainHookForward, Priority: nftables.ChainPriorityFilter,
	})
	var all []Way
	for from := range ports {
		for to := range ports {
			if from != to {
				all = append(all, Way{from, to})
			}
		}
	}
	for _, s := range []struct {
		set     **nftables.Set
		name    string
		counted bool
		of      []Way
		verdict []expr.Any
	}{
		{&f.sent, "sent", true, all, nil},
		{&f.stopped, "stopped", false, nil, []expr.Any{&expr.Verdict{Kind: expr.VerdictDrop}}},
		{&f.passed, "passed", true, all, nil},
	} {
		*s.set = &nftables.Set{
			Table: table, Name: s.name, Counter: s.counted, Concatenation: true,
			KeyType: nftables.MustConcatSetType(nftables.TypeIFIndex, nftables.TypeIFIndex), KeyByteOrder: binaryutil.NativeEndian,
		}
		if err := kernel.AddSet(*s.set, f.elements(s.of)); err != nil {
			return nil, err
		}
		kernel.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: append([]expr.Any{
			&expr.Meta{Key: expr.MetaKeyIIF, Register: first32},
			&expr.Meta{Key: expr.MetaKeyOIF, Register: first32 + 1},
			&expr.Lookup{SourceRegister: first32, SetName: s.name, SetID: (*s.set).ID},
		}, s.verdict...)})
	}
	return f, kernel.Flush()
}

// first32 is NFT_REG32_00, the first 32-bit register.
const first32 = 8

// elements returns the set elements for link directions, each a pair of input and output
// interface.
func (f *filter) elements(directions []Way) (all []nftables.SetElement) {
	for _, w := range directions {
		key := binary.NativeEndian.AppendUint32(nil, uint32(f.ports[w.From]))
		all = append(all, nftables.SetElement{Key: binary.NativeEndian.AppendUint32(key, uint32(f.ports[w.To]))})
	}
	return all
}

// stop sets, for each of the given directions, whether the bridge drops its frames. The
// update is atomic.
func (f *filter) stop(stopped map[Way]bool) error {
	var begin, end []Way
	for w, stop := range stopped {
		switch {
		case stop && !f.isStopped[w]:
			begin = append(begin, w)
		case !stop && f.isStopped[w]:
			end = append(end, w)
		}
	}
	if len(begin) > 0 {
		if err := f.kernel.SetAddElements(f.stopped, f.elements(begin)); err != nil {
			return err
		}
	}
	if len(end) > 0 {
		if err := f.kernel.SetDeleteElements(f.stopped, f.elements(end)); err != nil {
			return err
		}
	}
	if err := f.kernel.Flush(); err != nil {
		return err
	}
	maps.Copy(f.isStopped, stopped)
	return nil
}

// count returns the counters of a set.
func (f *filter) count(set *nftables.Set) (map[Way]Count, error) {
	elements, err := f.kernel.GetSetElements(set)
	if err != nil {
		return nil, err
	}
	hosts := map[uint32]int{}
	for host, port := range f.ports {
		hosts[uint32(port)] = host
	}
	counts := map[Way]Count{}
	for _, e := range elements {
		from, to := binary.NativeEndian.Uint32(e.Key), binary.NativeEndian.Uint32(e.Key[4:])
		counts[Way{hosts[from], hosts[to]}] = Count{e.Counter.Packets, e.Counter.Bytes}
	}
	return counts, nil
}
