package postgres

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

// Space reports that only its disk limits PostgreSQL. It omits the usage, because an ordinary role cannot
// read the size of the WAL, and a limit on the tables alone would let the WAL fill the disk.
func (*store) Space(context.Context) (driver.Space, error) {
	return driver.Space{
		Unlimited: true,
		Reclaim:   "the WAL keeps its space until checkpoints recycle it, or longer for an archive or a replication slot",
		Recover:   "free disk space for the database and its WAL, and never delete files in pg_wal",
	}, nil
}

// WriteCost allows for a row version, which stays until a vacuum, and for its copies in the WAL: the
// write itself, and the image of its page at the first change after a checkpoint. The overhead
// includes the index entry, the commit record and the row's deletion. Three more copies are for a notification,
// which is in base64 and may take a whole page of a queue that another client's transaction can keep.
func (s *store) WriteCost() driver.WriteCost {
	perSecond := renewalCost / renewalInterval(s.setup).Seconds()
	return driver.WriteCost{Copies: 7, Overhead: 1024, History: true, LeasePerSecond: perSecond}
}

// renewalCost allows for a version of a lease's row, and for the WAL of its update, its commit and its pruning.
const renewalCost = 384
