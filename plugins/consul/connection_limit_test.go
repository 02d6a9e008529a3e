package consul

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func TestOnlyTheLimitIsARefusal(t *testing.T) {
	t.Parallel()
	answer := func(http.ResponseWriter) {}
	hangUp := func(http.ResponseWriter) { panic(http.ErrAbortHandler) }
	tooMany := func(text string) func(http.ResponseWriter) {
		return func(w http.ResponseWriter) { http.Error(w, text, http.StatusTooManyRequests) }
	}
	type request struct {
		connection int
		response   func(http.ResponseWriter)
	}
	for name, c := range map[string]struct {
		requests []request
		refused  bool
	}{
		"a newer agent's limit":   {[]request{{0, tooMany("Your IP is issuing too many concurrent connections, please rate limit your calls")}}, true},
		"an older agent's limit":  {[]request{{0, answer}, {1, hangUp}}, true},
		"a rate limit":            {[]request{{0, tooMany("rate limit exceeded")}}, false},
		"a death behind a proxy":  {[]request{{0, answer}, {0, hangUp}, {0, hangUp}, {1, hangUp}}, false},
		"a proxy without agents":  {[]request{{0, hangUp}, {0, hangUp}}, false},
		"a limit after a restart": {[]request{{0, answer}, {0, hangUp}, {0, answer}, {1, hangUp}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			responses := make(chan func(http.ResponseWriter), 1)
			agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { (<-responses)(w) }))
			defer agent.Close()
			s, err := newStore(driver.Setup{External: true, Endpoints: []string{agent.URL}, Timeout: time.Minute})
			if err != nil {
				t.Fatal(err)
			}
			refused := false
			s.Notify(func(i driver.Incident) { refused = refused || i.Kind == driver.SessionRefused })
			var connections [2]connection
			for i := range connections {
				connections[i].store = s
				connections[i].route = newRoute(s.setup.Endpoints, 0)
				defer connections[i].close()
			}
			for _, r := range c.requests {
				responses <- r.response
				_, _ = connections[r.connection].send(t.Context(), http.MethodGet, "/", nil) // only the incidents matter
			}
			if refused != c.refused {
				t.Errorf("refused is %t", refused)
			}
		})
	}
}
