package nats

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// maxReplicas is nats-server's limit on the replicas of a stream.
	maxReplicas = 5
	// maxConsumers replaces the default limit of 1,000 on a deployed cluster, because each
	// watcher and each list in flight is a consumer.
	maxConsumers = 1 << 20
	// headerBytes is the space reserved in a message for its headers.
	headerBytes = 1 << 10
	// createdFor is the metadata key that marks a stream as created by benchctl. Its value
	// is the key prefix. A stream without this mark is never deleted.
	createdFor = "benchctl-created-for"
)

// layout is the configuration of the streams that a run uses.
type layout struct {
	bucket     jetstream.StreamConfig
	counters   *jetstream.StreamConfig  // nil if the stream does not exist and cannot be created
	noCounters error                    // why counters is nil
	missing    []jetstream.StreamConfig // streams that Open has to create
	maxPayload int                      // the server's max_payload
}

// newLayout returns the streams that benchctl creates. The bucket has the same
// configuration as one created by the JetStream clients, except that atomic batches are
// enabled. A deployed bucket always allows direct gets, which the clients of libraries use. On an
// external cluster, they are allowed only if the sessions use them: see [layout.readsDirect].
func newLayout(setup driver.Setup) layout {
	replicas := min(setup.Nodes, maxReplicas)
	l := layout{
		bucket: jetstream.StreamConfig{
			Name: stream, Subjects: []string{subjects + ">"}, Replicas: replicas,
			MaxMsgsPerSubject: 1, Discard: jetstream.DiscardNew, AllowRollup: true, DenyDelete: true,
			AllowDirect: !setup.External || replicas == 1 || setup.Reads == driver.Stale, AllowAtomicPublish: true,
		},
		counters: &jetstream.StreamConfig{
			Name: counters, Subjects: []string{counterSubjects + ">"}, Replicas: replicas,
			MaxMsgsPerSubject: 1, AllowMsgCounter: true,
		},
		maxPayload: cmp.Or(configInt(setup, "max_payload"), 1<<20),
	}
	if setup.Option(optionStorage) == inMemory {
		l.bucket.Storage = jetstream.MemoryStorage
		l.counters.Storage = jetstream.MemoryStorage
	}
	if setup.External {
		mark := map[string]string{createdFor: setup.Root()}
		l.bucket.Metadata, l.counters.Metadata = mark, mark
	} else {
		l.bucket.MaxConsumers = maxConsumers
	}
	return l
}

// directIsCurrent reports whether a direct get sees every acknowledged write.
func (l *layout) directIsCurrent() bool { return l.bucket.AllowDirect && l.bucket.Replicas == 1 }

// readsDirect reports whether a Get is a direct get, which any replica answers.
func (l *layout) readsDirect(reads driver.Consistency) bool {
	return l.directIsCurrent() || l.bucket.AllowDirect && reads == driver.Stale
}

// checkExisting rejects an existing stream if a run would harm it, or if its settings
// would make the results wrong. The argument `want` is the stream that benchctl would have
// created.
func checkExisting(c, want jetstream.StreamConfig) error {
	var reason string
	switch {
	case c.Sealed || c.Mirror != nil:
		reason = "it is sealed or a mirror, so it accepts no writes"
	case !slices.Contains(c.Subjects, want.Subjects[0]) || c.SubjectTransform != nil:
		reason = "it does not store the subjects " + want.Subjects[0]
	case c.NoAck:
		reason = "it does not acknowledge writes (no_ack)"
	case c.AllowMsgCounter != want.AllowMsgCounter:
		reason = fmt.Sprintf("allow_msg_counter must be %t", want.AllowMsgCounter)
	case c.Retention != jetstream.LimitsPolicy:
		reason = "its retention policy removes messages that were read"
	case c.MaxAge > 0:
		reason = fmt.Sprintf("its keys expire after %v (max_age), which would count as lost writes", c.MaxAge)
	case c.MaxMsgs > 0:
		reason = fmt.Sprintf("a run could exhaust its limit of %d messages (max_msgs)", c.MaxMsgs)
	case c.MaxBytes > 0 && c.Discard == jetstream.DiscardOld:
		reason = "a run could evict its oldest messages (max_bytes with discard: old)"
	case c.DiscardNewPerSubject:
		reason = "it rejects overwrites (discard_new_per_subject)"
	case c.DenyPurge:
		reason = "a run's keys could not be removed (deny_purge)"
	case c.RePublish != nil:
		reason = "it would republish a run's writes outside the key prefix (republish)"
	default:
		return nil
	}
	return driver.Refused(fmt.Errorf("cannot use the existing stream %s, and benchctl does not change it: %s", c.Name, reason))
}

// Names of the bucket that benchctl writes to, and of its underlying stream and subjects.
const (
	bucket   = "benchctl"
	stream   = "KV_" + bucket
	subjects = "$KV." + bucket + "."
)
