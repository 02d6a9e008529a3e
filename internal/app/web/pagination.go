package web

import (
	"net/http"
	"strconv"
)

// perPage is the number of runs or experiments on one page.
const perPage = 50

// pager holds the pagination links of a list.
type pager struct {
	From, To, Of int
	What         string
	Newer, Older string // URLs; empty if there is no such page
}

// paged returns the requested page of a list.
func paged[T any](r *http.Request, all []T, what string) ([]T, pager) {
	p := pagerOf(r, len(all), what)
	return all[p.skipped():p.To], p
}

// skipped returns the number of items before the page.
func (p pager) skipped() int { return max(p.From-1, 0) }

// pagerOf locates the requested page in a list with the given length.
func pagerOf(r *http.Request, length int, what string) pager {
	pages := max((length+perPage-1)/perPage, 1)
	n, _ := strconv.Atoi(r.FormValue("page"))
	n = min(max(n, 1), pages)
	from, to := (n-1)*perPage, min(n*perPage, length)
	p := pager{From: min(from+1, length), To: to, Of: length, What: what}
	at := func(n int) string {
		query := r.URL.Query()
		query.Del("page")
		query.Del("compare")
		query.Del(tokenWord)
		if n > 1 {
			query.Set("page", strconv.Itoa(n))
		}
		return address(r.URL.Path, query)
	}
	if n > 1 {
		p.Newer = at(n - 1)
	}
	if n < pages {
		p.Older = at(n + 1)
	}
	return p
}
