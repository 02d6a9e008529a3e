package secret

import (
	"regexp"
	"slices"
	"strings"
)

// kind is what the name of a setting says about its value.
type kind int

const (
	ordinary     kind = iota
	password          // a secret, unless it is a boolean
	token             // a secret, unless it names a method of authentication
	key               // a secret, unless it names a file
	credentials       // a file or a user name, unless it has the form user:password
	confidential      // a key, even if it looks like a file name, or a setting that a driver has declared
)

var (
	wordPattern = regexp.MustCompile(`[A-Z]+[a-z]*|[a-z]+`)

	// A name that ends in one of these words describes a secret, as PASSWORD_FILE does.
	attributes = strings.Fields(`file files filename path dir directory location store ttl timeout expiry lifetime interval
		length size count limit rate type mode method provider algorithm encryption policy enabled required name id prefix`)
	passwordEndings = strings.Fields("password passwords passwd passphrase secret secrets requirepass storepass " +
		"keypass sshpass masterauth apikey accesskey secretkey")
	keyQualifiers = strings.Fields("api access private priv encrypt encryption signing master license auth account app shared gossip hmac")
	booleans      = strings.Fields("true false yes no on off")
	methods       = strings.Fields(`none simple jwt basic password token tls mtls cert sasl digest kerberos scram md5 trust
		need want optional required enabled disabled anonymous rbac acl oidc oauth oauth2 ldap x509 aescbc aesgcm secretbox kms`)
)

// kindOf classifies the name of a variable, option, flag or URL parameter.
func kindOf(name string) kind {
	if declared.has(name) {
		return confidential
	}
	return kindByWords(name)
}

// kindByWords classifies a name that no driver has declared, as older plugins and archives need.
func kindByWords(name string) kind {
	words := wordPattern.FindAllString(strings.TrimPrefix(name, "-D"), -1)
	for i := range words {
		words[i] = strings.ToLower(words[i])
	}
	if len(words) == 0 || name == "PWD" {
		return ordinary
	}
	last, others := words[len(words)-1], words[:len(words)-1]
	switch {
	case slices.Contains(attributes, last), strings.HasSuffix(last, "file"):
		return ordinary
	case last == "ek", last == "key" && slices.ContainsFunc(others, func(w string) bool { return w == "jetstream" || w == "prev" }): // NATS's encryption keys
		return confidential
	case slices.ContainsFunc(words, meansPassword), last == "pass" && len(others) > 0, last == "digest" && slices.Contains(others, "super"):
		return password
	case slices.ContainsFunc(words, func(w string) bool { return strings.HasSuffix(w, "token") }), slices.Contains(others, "tokens"),
		slices.Contains([]string{"pass", "auth", "authorization", "encrypt"}, last):
		return token
	case last == "key" && len(others) > 0 && (slices.Contains(keyQualifiers, others[len(others)-1]) || strings.HasSuffix(name, "_KEY")):
		return key
	case slices.Contains([]string{"credentials", "credential", "creds", "user"}, last):
		return credentials
	}
	return ordinary
}

func meansPassword(word string) bool {
	return word == "pw" || word == "pwd" || slices.ContainsFunc(passwordEndings, func(ending string) bool { return strings.HasSuffix(word, ending) })
}

var (
	filePattern  = regexp.MustCompile(`^(\.{0,2}|~)/|\.(pem|key|crt|json)$`)
	smallPattern = regexp.MustCompile(`^\d{1,2}$`)
)

// A rule finds the secret in a setting's value, as [start] does.
type rule func(name, value string) (offset int, ok bool)

// start returns the offset at which the secret in a setting's value begins. The secret
// extends to the end of the value. `ok` is false if the name does not make the value secret.
func start(name, value string) (offset int, ok bool) { return kindOf(name).start(name, value) }

func (k kind) start(name, value string) (offset int, ok bool) {
	lower := strings.ToLower(value)
	if value == "" || slices.Contains(booleans, lower) {
		return 0, false
	}
	switch k {
	case password, confidential:
		return 0, true
	case token:
		numbered := smallPattern.MatchString(value) && !strings.Contains(strings.ToLower(name), "token") // as in the label pass=2
		return 0, !numbered && !slices.Contains(methods, lower) && !strings.HasPrefix(lower, "jwt,")
	case key:
		return 0, !filePattern.MatchString(value)
	case credentials:
		if user, rest, found := strings.Cut(value, ":"); found {
			return len(user) + 1, rest != "" && !strings.Contains(user, "/")
		}
		return 0, strings.Contains(name, "CRED") && !strings.ContainsAny(value, "/.") // a variable that names no file
	}
	return 0, false
}
