package kuberequest

import (
	"context"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/benchctl/benchctl/core/driver"
)

// Scan searches a range for the keys of other clients.
type Scan struct {
	KV         pb.KVClient
	Setup      driver.Setup
	First, End string
	// Own lists the driver's and the server's keys. An entry with a trailing slash stands for
	// all keys that begin with it.
	Own []string
}

// FindsOtherKeys reports whether the range has a key that belongs neither to a run nor to
// Own. It reads no values, and only one key of each directory that it skips.
func (s Scan) FindsOtherKeys(ctx context.Context) (bool, error) {
	for from := s.First; ; {
		resp, err := s.KV.Range(ctx, &pb.RangeRequest{Key: []byte(from), RangeEnd: []byte(s.End), KeysOnly: true, Limit: 1})
		if err != nil || len(resp.Kvs) == 0 {
			return false, err
		}
		key := string(resp.Kvs[0].Key)
		own, ok := s.owner(key)
		if !ok || key < from { // kine returns kube-apiserver's compaction key under the name of its own
			return true, nil
		}
		if dir, isDir := strings.CutSuffix(own, "/"); isDir {
			from = dir + "0" // the character after the slash
		} else {
			from = key + "\x00"
		}
	}
}

// owner returns the run's directory or the entry of Own that covers a key.
func (s Scan) owner(key string) (own string, ok bool) {
	if dir, ok := s.Setup.RunPrefix(key); ok {
		return key[:min(len(key), len(dir)+1)], true
	}
	for _, own := range s.Own {
		if key == own || strings.HasSuffix(own, "/") && strings.HasPrefix(key, own) {
			return own, true
		}
	}
	return "", false
}
