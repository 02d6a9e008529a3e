package clitest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	natsclient "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/redis/rueidis"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The bystander's keys. One is below benchctl's key prefix, and one shares its first letters.
const (
	WatchedKey = "/other/watched"
	leasedKey  = "/other/leased"
)

var bystanderKeys = []string{WatchedKey, "/benchctl/theirs", "/benchctl2/theirs"}

var bystanderValues = []string{"first", "second", "third"}

// BystanderEtcdClient returns an etcd client that is closed when the test ends.
func BystanderEtcdClient(t *testing.T, endpoints []string) *clientv3.Client {
	c, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
	testenv.Must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// JoinKine returns a client that sends only the requests of kube-apiserver.
func JoinKine(t *testing.T, endpoints []string) *Bystander {
	c, ctx := BystanderEtcdClient(t, endpoints), t.Context()
	revisions := map[string]int64{}
	put := func(key, value string, options ...clientv3.OpOption) {
		txn := c.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", revisions[key])).Then(clientv3.OpPut(key, value, options...))
		if revisions[key] > 0 {
			txn = txn.Else(clientv3.OpGet(key))
		}
		reply, err := txn.Commit()
		testenv.Must(t, err)
		if !reply.Succeeded {
			t.Fatalf("someone else has changed %s", key)
		}
		revisions[key] = reply.Header.Revision
	}
	var first int64
	for i, value := range bystanderValues {
		for _, key := range bystanderKeys {
			put(key, value)
		}
		if i == 0 {
			first = revisions[bystanderKeys[len(bystanderKeys)-1]]
		}
	}
	lease, err := c.Grant(ctx, 3600)
	testenv.Must(t, err)
	put(leasedKey, "leased", clientv3.WithLease(lease.ID))
	events := c.Watch(ctx, WatchedKey, clientv3.WithRev(revisions[leasedKey]+1))
	firstValue := func(events clientv3.WatchChan) string {
		reply := receive(t, events)
		if len(reply.Events) == 0 {
			return fmt.Sprint(reply.Err())
		}
		return string(reply.Events[0].Kv.Value)
	}
	return &Bystander{
		Write: func(value string) { put(WatchedKey, value) },
		Next:  func() string { return firstValue(events) },
		state: func() map[string]string {
			state := map[string]string{"resumed watch": firstValue(c.Watch(ctx, WatchedKey, clientv3.WithRev(first+1)))}
			for _, revision := range []int64{0, first} {
				reply, err := c.Get(ctx, "/", clientv3.WithPrefix(), clientv3.WithRev(revision))
				testenv.Must(t, err)
				for _, kv := range reply.Kvs {
					state[fmt.Sprint(string(kv.Key), "@", revision)] = kv.String()
				}
			}
			return state
		},
	}
}

// JoinEtcd is like [JoinKine], and also observes the number of keys, the leases, the members, the alarms and the leader.
func JoinEtcd(t *testing.T, endpoints []string) *Bystander {
	b := JoinKine(t, endpoints)
	c := BystanderEtcdClient(t, endpoints)
	ctx := t.Context()
	keys := b.state
	b.state = func() map[string]string {
		state := keys()
		all, err := c.Get(ctx, "", clientv3.WithFromKey(), clientv3.WithCountOnly())
		testenv.Must(t, err)
		leases, err := c.Leases(ctx)
		testenv.Must(t, err)
		members, err := c.MemberList(ctx)
		testenv.Must(t, err)
		alarms, err := c.AlarmList(ctx)
		testenv.Must(t, err)
		status, err := c.Status(ctx, endpoints[0])
		testenv.Must(t, err)
		state["keys"], state["leases"], state["alarms"] = fmt.Sprint(all.Count), fmt.Sprint(leases.Leases), fmt.Sprint(alarms.Alarms)
		state["members"], state["leader and term"] = fmt.Sprint(members.Members), fmt.Sprint(status.Leader, status.RaftTerm)
		return state
	}
	return b
}

// SilentLogger is a logger for the ZooKeeper client.
type SilentLogger struct{}

// Printf discards the message.
func (SilentLogger) Printf(string, ...any) {}

// JoinZooKeeper returns a client that holds an ephemeral key, and observes the whole tree.
func JoinZooKeeper(t *testing.T, endpoints []string) *Bystander {
	c, _, err := zk.Connect(endpoints, time.Minute, zk.WithLogger(SilentLogger{}))
	testenv.Must(t, err)
	t.Cleanup(c.Close)
	create := func(key string, flags int32) {
		_, err := c.Create(key, nil, flags, zk.WorldACL(zk.PermAll))
		testenv.Must(t, err)
	}
	set := func(key, value string) {
		_, err := c.Set(key, []byte(value), -1)
		testenv.Must(t, err)
	}
	for _, key := range bystanderKeys {
		create(path.Dir(key), 0)
		create(key, 0)
		for _, value := range bystanderValues {
			set(key, value)
		}
	}
	create(leasedKey, zk.FlagEphemeral)
	_, _, events, err := c.GetW(WatchedKey)
	testenv.Must(t, err)
	var walk func(state map[string]string, key string)
	walk = func(state map[string]string, key string) { // includes /zookeeper/config, which lists the members
		value, stat, err := c.Get(key)
		testenv.Must(t, err)
		acl, _, err := c.GetACL(key)
		testenv.Must(t, err)
		state[key] = fmt.Sprint(string(value), stat.Czxid, stat.Mzxid, stat.Version, stat.EphemeralOwner, acl)
		children, _, err := c.Children(key)
		testenv.Must(t, err)
		for _, child := range children {
			walk(state, path.Join(key, child))
		}
	}
	return &Bystander{
		Write: func(value string) {
			if len(events) > 0 {
				t.Errorf("the watch has fired: %+v", <-events)
			}
			set(WatchedKey, value)
		},
		Next: func() string {
			testenv.Must(t, receive(t, events).Err)
			var value []byte
			value, _, events, err = c.GetW(WatchedKey)
			testenv.Must(t, err)
			return string(value)
		},
		state: func() map[string]string {
			state := map[string]string{"session": fmt.Sprint(c.SessionID())}
			walk(state, "/")
			return state
		},
	}
}

// JoinConsul returns a client that holds a session, and observes the keys, the sessions, the peers and the leader.
func JoinConsul(t *testing.T, endpoints []string) *Bystander {
	client := &http.Client{Transport: &http.Transport{}}
	t.Cleanup(client.CloseIdleConnections)
	call := func(method, resource, body string) (reply, index string) {
		address := "http://" + strings.TrimPrefix(endpoints[0], "http://") + "/v1/" + resource
		request, err := http.NewRequestWithContext(t.Context(), method, address, strings.NewReader(body))
		testenv.Must(t, err)
		response, err := client.Do(request)
		testenv.Must(t, err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		testenv.Must(t, err)
		if response.StatusCode != http.StatusOK {
			t.Fatalf("%s %s: %s: %s", method, resource, response.Status, text)
		}
		return string(text), response.Header.Get("X-Consul-Index")
	}
	for _, key := range bystanderKeys {
		for _, value := range bystanderValues {
			call(http.MethodPut, "kv"+key, value)
		}
	}
	var session struct{ ID string }
	reply, _ := call(http.MethodPut, "session/create", `{"TTL": "1h", "Behavior": "delete", "NodeChecks": []}`)
	testenv.Must(t, json.Unmarshal([]byte(reply), &session))
	call(http.MethodPut, "kv"+leasedKey+"?acquire="+session.ID, "leased")
	_, index := call(http.MethodGet, "kv"+WatchedKey, "")
	return &Bystander{
		Write: func(value string) { call(http.MethodPut, "kv"+WatchedKey, value) },
		Next: func() (value string) { // a watch is a blocking query from the last index
			value, index = call(http.MethodGet, "kv"+WatchedKey+"?raw&index="+index, "")
			return value
		},
		state: func() map[string]string {
			state := map[string]string{}
			for _, resource := range []string{"kv/?recurse", "session/list", "status/leader", "status/peers"} {
				state[resource], _ = call(http.MethodGet, resource, "")
			}
			return state
		},
	}
}

// JoinNATS uses a bucket of its own, and keeps its keys in benchctl's bucket as well.
func JoinNATS(t *testing.T, endpoints []string) *Bystander {
	c, err := natsclient.Connect(endpoints[0])
	testenv.Must(t, err)
	t.Cleanup(c.Close)
	js, err := jetstream.New(c, jetstream.WithDefaultTimeout(time.Minute))
	testenv.Must(t, err)
	ctx := t.Context()
	name := func(key string) string { return strings.ReplaceAll(key[1:], "/", ".") }
	own, err := js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "other", History: 10})
	testenv.Must(t, err)
	shared, err := js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "benchctl", History: 10})
	testenv.Must(t, err)
	for _, bucket := range []jetstream.KeyValue{own, shared} {
		for _, key := range bystanderKeys {
			for _, value := range bystanderValues {
				_, err := bucket.PutString(ctx, name(key), value)
				testenv.Must(t, err)
			}
		}
	}
	watcher, err := shared.Watch(ctx, name(WatchedKey), jetstream.UpdatesOnly())
	testenv.Must(t, err)
	return &Bystander{
		Write: func(value string) {
			_, err := shared.PutString(ctx, name(WatchedKey), value)
			testenv.Must(t, err)
		},
		Next: func() string { return string(receive(t, watcher.Updates()).Value()) },
		state: func() map[string]string {
			state, streams := map[string]string{}, js.ListStreams(ctx)
			for info := range streams.Info() {
				config, err := json.Marshal(info.Config)
				testenv.Must(t, err)
				state[info.Config.Name] = fmt.Sprint(string(config), info.Created, " messages: ", info.State.Msgs)
			}
			testenv.Must(t, streams.Err())
			for _, bucket := range []jetstream.KeyValue{own, shared} {
				for _, key := range bystanderKeys {
					history, err := bucket.History(ctx, name(key))
					testenv.Must(t, err)
					for _, entry := range history {
						state[fmt.Sprint(bucket.Bucket(), key, "@", entry.Revision())] = string(entry.Value())
					}
				}
			}
			return state
		},
	}
}

// JoinRedis returns a client that holds an expiring key, and observes the keys, the settings and the server's role.
func JoinRedis(t *testing.T, endpoints []string) *Bystander {
	c, err := rueidis.NewClient(rueidis.ClientOption{InitAddress: endpoints, ForceSingleClient: true, DisableCache: true, DisableRetry: true})
	testenv.Must(t, err)
	t.Cleanup(c.Close)
	ctx := t.Context()
	do := func(words ...string) any {
		reply, err := c.Do(ctx, c.B().Arbitrary(words...).Build()).ToAny()
		testenv.Must(t, err)
		return reply
	}
	for _, key := range bystanderKeys {
		do("SET", key, bystanderValues[0])
	}
	do("CONFIG", "SET", "notify-keyspace-events", "K$gxen")
	do("SET", leasedKey, "leased", "EX", "3600")
	subscriber, release := c.Dedicate()
	t.Cleanup(release)
	events := make(chan string, 100)
	subscriber.SetPubSubHooks(rueidis.PubSubHooks{OnMessage: func(m rueidis.PubSubMessage) { events <- m.Message }})
	testenv.Must(t, subscriber.Do(ctx, subscriber.B().Subscribe().Channel("__keyspace@0__:"+WatchedKey).Build()).Error())
	return &Bystander{
		Write: func(value string) { do("SET", WatchedKey, value) },
		Next: func() string {
			if event := receive(t, events); event != "set" {
				return event
			}
			return fmt.Sprint(do("GET", WatchedKey))
		},
		state: func() map[string]string {
			state := map[string]string{"settings": fmt.Sprint(do("CONFIG", "GET", "*")), "role": fmt.Sprint(do("ROLE").([]any)[0])}
			for _, found := range do("KEYS", "*").([]any) {
				key := fmt.Sprint(found)
				state[key] = "someone else's"
				if key == leasedKey || slices.Contains(bystanderKeys, key) {
					state[key] = fmt.Sprint(do("GET", key), do("PEXPIRETIME", key))
				}
			}
			return state
		},
	}
}
