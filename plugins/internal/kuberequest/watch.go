package kuberequest

import (
	"context"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// progressInterval is the time between a watch's progress requests. kube-apiserver sends
// such requests only while a read waits for its watch cache, so the rate in a real cluster
// depends on kube-apiserver's clients.
const progressInterval = time.Second

// WatchOptions returns the options of a prefix watch that starts at a revision. The
// watch's context must come from clientv3.WithRequireLeader.
func WatchOptions(revision int64) []clientv3.OpOption {
	return []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithRev(revision), clientv3.WithPrevKV(), clientv3.WithProgressNotify()}
}

// RequestProgress requests progress notifications until ctx, the watch's context, ends.
func RequestProgress(ctx context.Context, watcher clientv3.Watcher) {
	ticker := time.NewTicker(progressInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			_ = watcher.RequestProgress(ctx) // the watch itself reports a broken stream
		}
	}
}
