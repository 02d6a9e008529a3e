package nats

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

func TestLostReplicas(t *testing.T) {
	for name, c := range map[string]struct {
		replica jetstream.PeerInfo
		age     time.Duration // of the stream
		lost    bool
	}{
		"answering":                {jetstream.PeerInfo{Active: time.Second}, time.Hour, false},
		"silent":                   {jetstream.PeerInfo{Active: time.Minute}, time.Hour, true},
		"offline":                  {jetstream.PeerInfo{Active: time.Second, Offline: true}, time.Hour, true},
		"silent since an election": {jetstream.PeerInfo{}, time.Hour, true},
		"in a new stream":          {jetstream.PeerInfo{}, -time.Hour, false},
	} {
		stream := &jetstream.StreamInfo{
			Created: time.Now().Add(-c.age),
			Cluster: &jetstream.ClusterInfo{Replicas: []*jetstream.PeerInfo{&c.replica}},
		}
		lost, err := lostReplicas([]*jetstream.StreamInfo{stream})
		if err != nil || (len(lost) > 0) != c.lost {
			t.Errorf("%s: %q, error %v", name, lost, err)
		}
	}
}
