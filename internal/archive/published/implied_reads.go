package published

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// ReadPath says which node answers sequential reads. Each value can precede the word "reads".
type ReadPath string

// The values of ReadPath.
const (
	LocalReads  ReadPath = "local"  // the session's node answers alone
	SyncedReads ReadPath = "synced" // the session's node answers after it has caught up with the leader
	LeaderReads ReadPath = "leader" // the leader or primary answers without a quorum check
)

var readPaths = map[string]ReadPath{
	"consul":    LeaderReads,
	"doozer":    LocalReads,
	"etcd":      LocalReads,
	"nats":      LeaderReads,
	"postgres":  LeaderReads,
	"raftembed": LocalReads,
	"redis":     LeaderReads,
	"zookeeper": LocalReads,
}

// SequentialReads returns the path of a run's reads. It returns "" if they are not sequential, or if
// no bundled driver sent them.
func SequentialReads(r *record.Run, g *driver.Guarantees) ReadPath {
	switch {
	case g.Reads != driver.Sequential, r.Origin != nil:
		return ""
	case slices.Contains(g.Notes, driver.NoteSyncedReads):
		return SyncedReads
	}
	return readPaths[storename.Driver(r.Store)]
}
