// Package etcd is the driver for etcd. The plugin bundles an etcd server, so nothing else
// has to be installed. Each node of a deployed cluster runs as a separate process.
//
// Deployed servers keep etcd's default timeouts, because shorter ones cause elections on a busy
// disk. Their quota is raised, because a long run could fill 2 GiB. Auto-compaction stays off,
// because it would slow some runs and not others.
package etcd
