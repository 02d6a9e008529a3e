package driver

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/benchctl/benchctl/internal/text/input"
)

// The names of the options that ExternalOptions declares.
const (
	optionCA          = "tls-ca"
	optionCertificate = "tls-cert"
	optionKey         = "tls-key"
	optionServerName  = "tls-server-name"
	optionCredentials = "credentials"
)

// OptionSkipVerify is the option of [ExternalOptions] that accepts any server certificate.
const OptionSkipVerify = "tls-skip-verify"

// ExternalOptions returns the TLS and authentication options for external clusters, which
// Setup.TLS and Setup.Credentials read. The options name files, whose contents are never
// archived.
func ExternalOptions(store string) []Option {
	return []Option{
		{Name: optionCA, Type: Path, Help: "PEM file with the CA certificates that verify the servers; enables TLS"},
		{Name: optionCertificate, Type: Path, Help: "PEM file with the client certificate; enables TLS"},
		{Name: optionKey, Type: Path, Help: "PEM file with the client certificate's private key"},
		{Name: optionServerName, Type: String, Help: "name that the servers' certificates must have, if it is not the endpoint's host; enables TLS"},
		{Name: OptionSkipVerify, Type: Bool, Help: "accept any server certificate, which lets an impostor read the credentials; enables TLS"},
		{
			Name: optionCredentials,
			Type: Path,
			Help: "file with user:password, or the store's token, on one line; if unset, the credentials are read from $" + CredentialsVariable(store),
		},
	}
}

// CredentialsVariable returns the name of the environment variable that holds
// user:password for a store. Only that store's plugin receives the variable.
func CredentialsVariable(store string) string { return "BENCHCTL_" + variable(store) + "_CREDENTIALS" }

// HomeVariable returns the name of the environment variable that holds a store's
// installation directory, such as ZOOKEEPER_HOME. Only that store's plugin receives the
// variable.
func HomeVariable(store string) string { return variable(store) + "_HOME" }

func variable(store string) string { return strings.ToUpper(strings.ReplaceAll(store, "-", "_")) }

// TLS returns the TLS configuration from the options, or nil if they do not enable TLS.
func (s Setup) TLS() (*tls.Config, error) {
	ca := s.Option(optionCA)
	certificate := s.Option(optionCertificate)
	key := s.Option(optionKey)
	serverName, skipVerify := s.Option(optionServerName), s.Bool(OptionSkipVerify)
	hasFiles := ca != "" || certificate != "" || key != ""
	switch {
	case !hasFiles && serverName == "" && !skipVerify:
		return nil, nil
	case !s.External && hasFiles:
		return nil, fmt.Errorf("%s, %s and %s apply only to existing clusters: omit them", optionCA, optionCertificate, optionKey)
	case !s.External:
		return nil, fmt.Errorf("%s and %s apply only to existing clusters: omit them", optionServerName, OptionSkipVerify)
	}
	config := &tls.Config{
		MinVersion:         tls.VersionTLS12,
		ServerName:         serverName,
		InsecureSkipVerify: skipVerify, //nolint:gosec // the user asked for it, and is warned
	}
	if ca != "" {
		pem, err := readFile(ca)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", optionCA, err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s: no PEM certificate found in %s", optionCA, ca)
		}
	}
	if (certificate == "") != (key == "") {
		// Only one of the two paths is set. If it names a key store, which holds both, its format is the real mistake.
		if _, err := readFile(certificate + key); errors.Is(err, errKeyFormat) {
			return nil, fmt.Errorf("%s, %s: %w", optionCertificate, optionKey, err)
		}
		return nil, fmt.Errorf("%s and %s must be set together", optionCertificate, optionKey)
	}
	if certificate != "" {
		pair, err := readPair(certificate, key)
		if err != nil {
			return nil, fmt.Errorf("%s, %s: %w", optionCertificate, optionKey, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// Credentials returns the user and password for a store, empty if there are
// none.
func (s Setup) Credentials(store string) (user, password string, err error) {
	text, source, err := s.readCredentials(store)
	if text == "" {
		return "", "", err
	}
	user, password, ok := strings.Cut(text, ":")
	fromFile := source == s.Option(optionCredentials)
	if !ok || user == "" || (fromFile && strings.ContainsAny(text, "\r\n")) {
		return "", "", errors.New(source + " must contain user:password on one line, and nothing else")
	}
	return user, password, nil
}

// Token is like [Setup.Credentials], for a store without users. It ignores a user before the token.
func (s Setup) Token(store string) (string, error) {
	text, source, err := s.readCredentials(store)
	if text == "" {
		return "", err
	}
	words := strings.Fields(text[strings.Index(text, ":")+1:])
	if len(words) != 1 || strings.ContainsAny(strings.TrimSpace(text), "\r\n") {
		return "", errors.New(source + " must contain a token, and nothing else")
	}
	return words[0], nil
}

// readCredentials returns the text of the credentials, and the file or variable that holds it.
func (s Setup) readCredentials(store string) (text, source string, err error) {
	file := s.Option(optionCredentials)
	switch {
	case !s.External && file != "":
		return "", "", fmt.Errorf("%s applies only to existing clusters: omit it", optionCredentials)
	case !s.External:
		return "", "", nil
	case file == "":
		return os.Getenv(CredentialsVariable(store)), "$" + CredentialsVariable(store), nil
	}
	content, err := readFile(file)
	if err != nil {
		return "", "", fmt.Errorf("read %s: %w", optionCredentials, err)
	}
	return strings.TrimSpace(string(content)), file, nil
}

// maxFileBytes is the maximum size of a certificate or credentials file, in bytes.
const maxFileBytes = 1 << 20

// readFile reads a file named by an option. The file must not be a pipe, because the
// plugin reads it again for every run.
func readFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file: it is read again for every run, so it cannot be a directory, pipe or device", path)
	case info.Size() > maxFileBytes:
		return nil, fmt.Errorf("%s is too large: %d bytes, but the limit is %d", path, info.Size(), maxFileBytes)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if name, remedy := unsupportedFormat(content); name != "" {
		return nil, fmt.Errorf("%s is %s, an %w: %s", path, name, errKeyFormat, strings.ReplaceAll(remedy, "FILE", path))
	}
	text, err := input.Decode(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}

func readPair(certificate, key string) (tls.Certificate, error) {
	certificatePEM, err := readFile(certificate)
	if err != nil {
		return tls.Certificate{}, err
	}
	keyPEM, err := readFile(key)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(certificatePEM, keyPEM)
}

// CheckExternal validates the options of ExternalOptions. It reports, for example, an
// unreadable file or a certificate without a key. Call it in Guarantees, so that errors
// are found before anything starts.
func (s Setup) CheckExternal(store string) error {
	if _, err := s.TLS(); err != nil {
		return err
	}
	_, _, err := s.Credentials(store)
	return err
}
