package finding

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/values/storename"
)

// OwnClients names benchctl's clients.
const OwnClients = ownClients

// InWords returns a text such as "1.2 s" or "not within 22 s". It rounds such a bound down.
func (w Wait) InWords() string {
	if w.AtLeast {
		return "not within " + strconv.Itoa(int(w.Time.Seconds())) + " s"
	}
	return w.String()
}

// SlideTitles name the one store whose clients stand out after a silent leader, if there is one. The best comes first.
func (f LeaderFailures) SlideTitles(likeForLike bool) []string {
	after := "After a silent leader, "
	if f.StateFailure(true) != StateFailure(true) {
		after = "After a frozen leader, "
	}
	var stuck []FailingStore
	for _, s := range f.Stores {
		r := s.Silence
		if r == nil || r.Library == nil || r.Store.AtLeast {
			return nil
		}
		if r.Library.Back.AtLeast {
			stuck = append(stuck, s)
		}
	}
	if len(stuck) == 1 {
		r := stuck[0].Silence
		asSlow := func(s FailingStore) bool {
			return s.Silence != r && !s.Silence.Library.Back.ClearlyBefore(r.Library.Back)
		}
		standsOut := !slices.ContainsFunc(f.Stores, asSlow)
		clients := after + storename.Label(stuck[0].Name) + "'s clients "
		remedied := r.Remedied != nil && r.Remedied.Back.ClearlyBefore(r.Library.Back)
		return []string{
			textIf(remedied, clients+"need "+r.Library.RemedyName+" to recover quickly"),
			textIf(standsOut, clients+"do "+strings.Replace(r.Library.Back.InWords(), "not", "not recover", 1)),
		}
	}
	for _, s := range f.Stores {
		rival := func(other FailingStore) bool { return other.Name != s.Name && !s.Silence.beats(other.Silence) }
		if len(f.Stores) > 1 && likeForLike && f.Comparable(true) && !slices.ContainsFunc(f.Stores, rival) {
			return []string{after + storename.Label(s.Name) + "'s clients recover first"}
		}
	}
	return nil
}
