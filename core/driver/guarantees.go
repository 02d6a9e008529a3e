package driver

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// AskWithin bounds what a driver asks, for its guarantees, of a program or of servers
// that others have started: busy ones take long.
const AskWithin = 20 * time.Second

// Guarantees is what a setup promises its clients, and what it lacks of what its
// driver can do. It is archived with every run and printed beside its figures:
// declare what you can prove, and NotKnown where you cannot.
type Guarantees struct {
	// Durability is where a write is when it is acknowledged, and HeldBy by how many
	// nodes it is held there.
	Durability Durability `json:"durability"`
	HeldBy     Holders    `json:"held_by"`
	// Window is the interval of DurableInterval.
	Window time.Duration `json:"window_ns,omitempty"`
	// Reads is what reads promise.
	Reads Consistency `json:"reads"`
	// Connections is how many network connections each session has of its own, and
	// SharedConnections how many all sessions share instead; -1: not known.
	Connections       int `json:"connections"`
	SharedConnections int `json:"shared_connections,omitempty"`

	// Lacks are capabilities of the driver's sessions that this setup has not, such as
	// servers of an older version.
	Lacks []Capability `json:"lacks,omitempty"`
	// WatchCoalesces says that a watch may miss changes that follow each other
	// closely. It then counts those that it knows of: see WatchEvent.
	WatchCoalesces bool `json:"watch_coalesces,omitempty"`
	// LargestValue is the most bytes that a value may have, and that the values of a
	// transaction may have together, with 250 for each of its keys; 0: 16 MiB, the most
	// that is asked for.
	LargestValue int `json:"largest_value,omitempty"`
	// LargestTransaction is the most keys that a transaction may have; 0: 100, the most
	// that is asked for.
	LargestTransaction int `json:"largest_transaction,omitempty"`

	// FailureDetection is the setting that decides how soon the nodes replace a silent
	// leader, such as "election timeout 1s". It is shown next to outages. It is empty
	// where it is unknown, or where the store has no failover.
	FailureDetection string `json:"failure_detection,omitempty"`

	// Notes are one-line remarks that belong beside any comparison.
	Notes []string `json:"notes,omitempty"`
}

// NotKnown is a Durability, Holders or a Consistency that nobody can vouch for, such
// as of servers that were started by others and do not tell. It is equal to nothing,
// not even to itself: of two setups with it none is called better. It is also what a
// Guarantees promises that says nothing.
const NotKnown = "not-known"

// Durability is where a write is when it is acknowledged.
type Durability string

// The durabilities, strongest first.
const (
	DurableFsync    Durability = "fsync"    // on stable storage
	DurableInterval Durability = "interval" // in memory, and on stable storage within the Window
	DurableMemory   Durability = "memory"   // in memory, and on stable storage whenever the system likes, if ever
)

// Durabilities are all that can be declared.
var Durabilities = []Durability{DurableFsync, DurableInterval, DurableMemory, NotKnown}

// Holders are the nodes that hold a write when it is acknowledged.
type Holders string

// The holders. Of a single node that is deployed they all are the same, and
// Majority is what is archived.
const (
	AllNodes Holders = "all"
	Majority Holders = "majority"
	Primary  Holders = "primary" // the node that takes writes, alone
	OneNode  Holders = "one"     // any one
)

// AllHolders are all that can be declared.
var AllHolders = []Holders{AllNodes, Majority, Primary, OneNode, NotKnown}

// Consistency is what a read promises.
type Consistency string

// The read consistencies, strongest first.
const (
	Linearizable Consistency = "linearizable" // sees every write acknowledged before it began
	Sequential   Consistency = "sequential"   // sees writes in order, perhaps late
	Stale        Consistency = "stale"        // may go back in time
)

// ReadConsistencies are those that a setup can ask for, and Consistencies all that can be
// declared.
var (
	ReadConsistencies = []Consistency{Linearizable, Sequential, Stale}
	Consistencies     = append(slices.Clone(ReadConsistencies), NotKnown)
)

func (d Durability) known() bool {
	return d != NotKnown && slices.Contains(Durabilities, d)
}
func (h Holders) known() bool     { return h != NotKnown && slices.Contains(AllHolders, h) }
func (c Consistency) known() bool { return c != NotKnown && slices.Contains(Consistencies, c) }

// Known reports whether all is known of what is promised of writes and reads.
func (g Guarantees) Known() bool { return g.Durability.known() && g.HeldBy.known() && g.Reads.known() }

// Of spells what is promised alike for setups that cannot differ: a single node that
// was deployed is a majority, all of the nodes, and the primary.
func (g Guarantees) Of(setup Setup) Guarantees {
	if setup.Nodes == 1 && !setup.External && g.HeldBy.known() {
		g.HeldBy = Majority
	}
	return g
}

// Check finds the mistakes that an author can make: a word that is none, an interval
// without its window.
func (g Guarantees) Check() error {
	switch {
	case !slices.Contains(Durabilities, g.Durability):
		return fmt.Errorf("the durability %q is declared, which is none of %v", g.Durability, Durabilities)
	case !slices.Contains(AllHolders, g.HeldBy):
		return fmt.Errorf("writes are declared to be held by %q, which is none of %v", g.HeldBy, AllHolders)
	case !slices.Contains(Consistencies, g.Reads):
		return fmt.Errorf("reads are declared to be %q, which is none of %v", g.Reads, Consistencies)
	case (g.Durability == DurableInterval) != (g.Window > 0):
		return fmt.Errorf("the durability %s is declared with a window of %v: interval has one, and no other", g.Durability, g.Window)
	}
	return nil
}

// Promise says what is promised of writes and reads: "writes acknowledged after fsync
// on a majority, linearizable reads". Two setups promise the same if they say the same
// and it is Known.
func (g Guarantees) Promise() string {
	writes, reads := g.PromiseParts()
	return writes + ", " + reads
}

// PromiseParts returns the two clauses of [Guarantees.Promise]: write durability and read
// consistency.
func (g Guarantees) PromiseParts() (writes, reads string) {
	if !g.Reads.known() {
		return g.writes(), "what reads promise is not known"
	}
	return g.writes(), string(g.Reads) + " reads"
}

func (g Guarantees) writes() string {
	nodes := map[Holders]string{AllNodes: "all nodes", Majority: "a majority", Primary: "the primary", OneNode: "one node"}[g.HeldBy]
	of := func(where, by string) string {
		if nodes == "" {
			return "writes acknowledged " + where + ", " + by + " how many nodes is not known"
		}
		return "writes acknowledged " + where + " " + by + " " + nodes
	}
	switch {
	case g.Durability == DurableFsync:
		return of("after fsync", "on")
	case g.Durability == DurableInterval:
		return of("in memory", "of") + ", synced every " + short(g.Window)
	case g.Durability == DurableMemory:
		return of("in memory", "of")
	case nodes == "":
		return "where a write is when it is acknowledged is not known"
	}
	return "writes acknowledged on " + nodes + ", whether after fsync is not known"
}

// String is all that is said beside figures: the promise, the connections and the notes.
func (g Guarantees) String() string {
	return strings.Join(append([]string{g.Promise() + ", " + g.connections()}, g.Notes...), "; ")
}

func (g Guarantees) connections() string {
	number, of := g.Connections, " a thread"
	if g.SharedConnections != 0 {
		number, of = g.SharedConnections, " for all threads"
	}
	switch {
	case number < 0:
		return "connections not known"
	case number == 0:
		return "no connections"
	case number == 1:
		return "1 connection" + of
	}
	return fmt.Sprintf("%d connections%s", number, of)
}

// short writes a duration as people do: 2m, and not 2m0s.
func short(d time.Duration) string {
	text := d.String()
	for _, zero := range []string{"m0s", "h0m"} {
		if strings.HasSuffix(text, zero) {
			text = text[:len(text)-2]
		}
	}
	return text
}

// UnmarshalJSON reads what SDKs before HeldBy have written, too. They knew of
// majorities alone, and declared of servers that others had started what the
// setup's options said, with a note.
func (g *Guarantees) UnmarshalJSON(document []byte) error {
	type plain Guarantees // without this method
	read := struct {
		plain
		HeldBy      *Holders `json:"held_by"`
		Connections *int     `json:"connections"`
	}{}
	if err := json.Unmarshal(document, &read); err != nil {
		return err
	}
	*g = Guarantees(read.plain)
	g.Connections = -1
	if read.Connections != nil {
		g.Connections = *read.Connections
	}
	switch {
	case read.HeldBy != nil:
		g.HeldBy = *read.HeldBy
	case g.Durability == "":
		g.Durability, g.HeldBy = NotKnown, NotKnown
	case g.Durability == DurableFsync && slices.Contains(g.Notes, unchecked):
		g.Durability, g.HeldBy = NotKnown, Majority
	default:
		g.HeldBy = Majority
	}
	return nil
}

// unchecked was the note on servers that others had started.
const unchecked = "whether the servers sync their logs is as they were started, not checked"
