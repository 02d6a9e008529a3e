// Package mystore holds stubs of the optional driver interfaces, which a new plugin
// receives as comments. They are compiled here so that they stay correct.
package mystore

import "github.com/benchctl/benchctl/core/driver"

type (
	mystore struct{ driver.Driver }
	store   struct{ driver.Store }
	session struct{ driver.Session }
)

var (
	_ interface {
		driver.DurabilityInspector
		driver.Initiator
		driver.NodeController
		driver.Commander
		driver.LeaderMover
		driver.Compactor
		driver.Defragmenter
		driver.Snapshotter
		driver.LeaderFinder
		driver.MetricsProvider
		driver.Profiler
		driver.LibraryOpener
		driver.ConnectionSharer
	} = mystore{}
	_ driver.LibraryMember = (*libraryClient)(nil)
	_ interface {
		driver.Versioner
		driver.Cleaner
		driver.Notifier
		driver.SpaceReporter
		driver.WriteCoster
		driver.MemberLister
		driver.HealthChecker
		driver.HazardInspector
		driver.ClusterIdentifier
		driver.DataInspector
		driver.AccessChecker
		driver.ConnectionLimiter
	} = (*store)(nil)
	_ interface {
		driver.Putter
		driver.CompareAndSetter
		driver.Transactor
		driver.SequentialCreator
		driver.EphemeralCreator
		driver.EphemeralSequentialCreator
		driver.Watcher
		driver.Awaiter
		driver.Syncer
		driver.Abandoner
		driver.Silencer
		driver.RangeReader
		driver.VersionedWriter
		driver.LeasedCreator
		driver.LeasedUpdater
		driver.MultiWriter
		driver.HistoryCompactor
		driver.Sharer
		driver.KubernetesClient
	} = (*session)(nil)
)
