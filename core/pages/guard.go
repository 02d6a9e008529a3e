package pages

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"net"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
)

// policy lets pages load and run only what comes from here, and nobody frame them.
const policy = "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// guarded refuses who may not ask. Whatever site a person looks at could else have the
// browser ask a server on the person's own machine:
//
//   - from a page of its own, which the browser says in Origin and Sec-Fetch-Site;
//   - or by a name of its own that it has turned to this machine (DNS rebinding), which
//     stands in Host.
func (s *Server) guarded(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cache-Control", "no-cache")
		switch {
		case r.Method != http.MethodGet && r.Method != http.MethodHead:
			h.Set("Allow", "GET, HEAD")
			http.Error(w, "This only reads: ask with GET.", http.StatusMethodNotAllowed)
		case !s.named(r.Host):
			http.Error(w, "Unknown host name: use this machine's address. A proxy must send the address that benchctl listens on as the Host header.", http.StatusMisdirectedRequest)
		case foreign(r):
			http.Error(w, "Another site may not ask this one.", http.StatusForbidden)
		case strings.Contains(r.URL.Path, ".."):
			http.Error(w, "A path has no .. in it.", http.StatusBadRequest)
		case s.Token != "" && !s.known(w, r):
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// named reports whether a request asks for this machine: by an address, which no other
// site can stand for, or by a name that is known to be its own.
func (s *Server) named(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.ToLower(strings.Trim(host, "[]"))
	return net.ParseIP(host) != nil || host == "localhost" || slices.Contains(s.Names, host)
}

// foreign reports whether another site asks. A link to a page may lead here from
// anywhere, if it opens a page of its own.
func foreign(r *http.Request) bool {
	// Behind a proxy, the Origin of benchctl's own pages differs from Host. No page can forge
	// Sec-Fetch-Site, but browsers omit it over plain HTTP. They then send Origin only for the
	// module scripts, which hold no data and, without CORS headers, load on no other site.
	site := r.Header.Get("Sec-Fetch-Site")
	if site == "same-origin" || site == "" && strings.HasPrefix(r.URL.Path, "/static/") {
		return false
	}
	if origin := r.Header.Get("Origin"); origin != "" {
		from, err := url.Parse(origin)
		return err != nil || !strings.EqualFold(from.Host, r.Host)
	}
	return linked(r) && (r.Header.Get("Sec-Fetch-Mode") != "navigate" || r.Header.Get("Sec-Fetch-Dest") != "document")
}

// linked reports whether a request comes from another site.
func linked(r *http.Request) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	return site == "cross-site" || site == "same-site"
}

// The token comes once in the address that is printed, and then in a cookie: an address
// is seen by others, in histories and over shoulders.
const (
	tokenWord = "token"
	tokenLife = 30 * 24 * time.Hour
)

// known reports whether a request has the token, and answers it if not.
func (s *Server) known(w http.ResponseWriter, r *http.Request) bool {
	_, port, _ := net.SplitHostPort(r.Host)
	name := "benchctl" + port // browsers do not tell ports apart
	if cookie, err := r.Cookie(name); err == nil && same(cookie.Value, s.digest()) {
		return true
	}
	query := r.URL.Query()
	if !same(query.Get(tokenWord), s.Token) {
		http.Error(w, "This needs the token: open the address that `benchctl` has printed, with all that stands behind the ?.", http.StatusUnauthorized)
		return false
	}
	http.SetCookie(w, &http.Cookie{Name: name, Value: s.digest(), Path: "/", MaxAge: int(tokenLife.Seconds()), HttpOnly: true, SameSite: http.SameSiteLaxMode})
	query.Del(tokenWord)
	// A relative address keeps the path prefix of a proxy, and cannot name another site.
	_, page := path.Split(r.URL.EscapedPath())
	w.Header().Set("Location", address("./"+page, query))
	w.WriteHeader(http.StatusSeeOther)
	return false
}

// digest is what the cookie has in the place of the token.
func (s *Server) digest() string {
	sum := sha256.Sum256([]byte("cookie of " + s.Token))
	return hex.EncodeToString(sum[:])
}

func same(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }
