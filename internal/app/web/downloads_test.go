package web_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
)

// countTo returns the address of the rows of an expression, for each i from 1 to 50,000.
func countTo(expression string) string {
	query := "with recursive n(i) as (select 1 union all select i + 1 from n where i < 50000) select " + expression + " as i from n"
	return "http://localhost/files/rows.csv?query=" + url.QueryEscape(query)
}

// slowClient calls a function before it takes each piece of a response.
type slowClient struct {
	*httptest.ResponseRecorder
	meanwhile func()
}

func (c slowClient) Write(b []byte) (int, error) {
	c.meanwhile()
	return c.ResponseRecorder.Write(b)
}

func TestNoTimeLimitCutsTheTransferOfRows(t *testing.T) {
	ctx, expire := context.WithCancel(t.Context())
	defer expire()
	client := slowClient{httptest.NewRecorder(), expire}
	served(t, "").ServeHTTP(client, httptest.NewRequestWithContext(ctx, http.MethodGet, countTo("i"), nil))
	length := client.Header().Get("Content-Length")
	if !strings.HasSuffix(client.Body.String(), "\n50000\n") || length != strconv.Itoa(client.Body.Len()) {
		t.Errorf("got %d bytes of %q", client.Body.Len(), length)
	}
}

func TestSlowDownloadsBlockNoPage(t *testing.T) {
	const moreThanAtOnce = 6
	h := served(t, "")
	open := 0
	var download func()
	download = func() {
		if open == moreThanAtOnce {
			return
		}
		open++
		client := slowClient{httptest.NewRecorder(), download}
		h.ServeHTTP(client, httptest.NewRequest(http.MethodGet, "http://localhost/files/rows.csv?query=select+1", nil))
		if client.Code != http.StatusOK {
			t.Errorf("a download has the status %d", client.Code)
		}
	}
	download()
}

func TestAQueryThatFailsLateGivesAnErrorInsteadOfAFile(t *testing.T) {
	w := get(served(t, ""), countTo("iif(i < 50000, i, json('{'))"))
	if w.Code == http.StatusOK || w.Header().Get("Content-Disposition") != "" || !strings.Contains(w.Body.String(), "malformed JSON") {
		t.Errorf("got %d with %v and %.300s", w.Code, w.Header(), w.Body)
	}
}
