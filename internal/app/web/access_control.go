package web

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

// policy is a Content Security Policy that allows only same-origin resources and forbids
// framing.
const policy = "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// guarded rejects unauthorized requests. Without it, any website could make the user's browser
// query this local server, either with a cross-origin request (detected by Origin and
// Sec-Fetch-Site) or by DNS rebinding (detected by Host).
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
			http.Error(w, "The web UI is read-only: use GET.", http.StatusMethodNotAllowed)
		case !s.isOwnHost(r.Host):
			advice := "Unknown host name: use this machine's address. A proxy must send the address that benchctl listens on as the Host header."
			http.Error(w, advice, http.StatusMisdirectedRequest)
		case isCrossSite(r):
			http.Error(w, "Cross-site requests are forbidden.", http.StatusForbidden)
		case strings.Contains(r.URL.Path, ".."):
			http.Error(w, "Invalid path: it must not contain two consecutive dots.", http.StatusBadRequest)
		case s.Token != "" && !s.authenticate(w, r): // it has written the response
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// isOwnHost reports whether a Host header refers to this machine: an IP address, which cannot be
// rebound, or a known host name.
func (s *Server) isOwnHost(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.ToLower(strings.Trim(host, "[]"))
	return net.ParseIP(host) != nil || host == "localhost" || slices.Contains(s.Names, host)
}

// isCrossSite reports whether a request is cross-site. Top-level navigation from a link on another
// site is allowed.
func isCrossSite(r *http.Request) bool {
	// Behind a proxy, the Origin header of benchctl's own pages differs from the Host
	// header. No page can forge Sec-Fetch-Site, but browsers omit that header over plain
	// HTTP. In that case browsers send Origin only when they request module scripts. These
	// scripts hold no data, and no other site can load them because they have no CORS
	// headers.
	site := r.Header.Get("Sec-Fetch-Site")
	if site == "same-origin" || site == "" && strings.HasPrefix(r.URL.Path, "/static/") {
		return false
	}
	if origin := r.Header.Get("Origin"); origin != "" {
		from, err := url.Parse(origin)
		return err != nil || !strings.EqualFold(from.Host, r.Host)
	}
	followsLink := r.Header.Get("Sec-Fetch-Mode") == "navigate" && r.Header.Get("Sec-Fetch-Dest") == "document"
	return fromOtherSite(r) && !followsLink
}

func fromOtherSite(r *http.Request) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	return site == "cross-site" || site == "same-site"
}

// The token appears only in the printed URL, and is then exchanged for a cookie, because URLs
// are visible on screen and in the browser history.
const (
	tokenWord = "token"
	tokenLife = 30 * 24 * time.Hour
)

// authenticate reports whether a request has a valid cookie. If not, it writes the response
// itself. If the URL has the token, the response is a redirect that sets the cookie.
// Otherwise it is an error.
func (s *Server) authenticate(w http.ResponseWriter, r *http.Request) bool {
	_, port, _ := net.SplitHostPort(r.Host)
	name := "benchctl" + port // cookies are not scoped by port
	if cookie, err := r.Cookie(name); err == nil && constantTimeEqual(cookie.Value, s.digest()) {
		return true
	}
	query := r.URL.Query()
	if !constantTimeEqual(query.Get(tokenWord), s.Token) {
		http.Error(w, "A token is required: open the full URL that `benchctl` printed, including the query string.", http.StatusUnauthorized)
		return false
	}
	http.SetCookie(w, &http.Cookie{Name: name, Value: s.digest(), Path: "/", MaxAge: int(tokenLife.Seconds()), HttpOnly: true, SameSite: http.SameSiteLaxMode})
	query.Del(tokenWord)
	// A relative URL keeps the path prefix of a proxy, and cannot name another site.
	_, page := path.Split(r.URL.EscapedPath())
	w.Header().Set("Location", address("./"+page, query))
	w.WriteHeader(http.StatusSeeOther)
	return false
}

// digest returns the value stored in the cookie, which is a hash of the token.
func (s *Server) digest() string {
	sum := sha256.Sum256([]byte("cookie of " + s.Token))
	return hex.EncodeToString(sum[:])
}

func constantTimeEqual(a, b string) bool {
	return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1
}
