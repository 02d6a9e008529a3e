package clusters_test

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// startEtcdWithCertificates starts an etcd that requires client certificates.
func startEtcdWithCertificates(t *testing.T, files drivertest.Certificates) *clitest.OwnCluster {
	c := clitest.DefaultEtcd.Launch(t, "--cert-file", files.Certificate, "--key-file", files.Key, "--trusted-ca-file", files.CA, "--client-cert-auth")
	clitest.Eventually(t, "etcd listens", func() bool { return clitest.Accepts(c.Address) })
	c.Address = "https://" + c.Address
	return c
}

// selfSigned returns a certificate that has only the given name, and is its own CA.
func selfSigned(t *testing.T, name string) drivertest.Certificates {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	testenv.Must(t, err)
	template := &x509.Certificate{
		DNSNames: []string{name}, NotAfter: time.Now().Add(24 * time.Hour), NotBefore: time.Now().Add(-time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	template.Subject.CommonName = name
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	testenv.Must(t, err)
	private, err := x509.MarshalECPrivateKey(key)
	testenv.Must(t, err)
	write := func(kind string, der []byte) string {
		return tempFile((&clitest.UsersEtcd{T: t}).T, "file.pem", string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})))
	}
	path := write("CERTIFICATE", certificate)
	return drivertest.Certificates{CA: path, Certificate: path, Key: write("EC PRIVATE KEY", private)}
}

func TestCertificateWithAnotherName(t *testing.T) {
	t.Parallel()
	files := selfSigned(t, "etcd.test")
	c := startEtcdWithCertificates(t, files)

	// The error for etcdctl's flags holds the options to use.
	refused := c.Exits(cmdenv.ExitUsage, "run", "--cacert", files.CA, "--cert="+files.Certificate, "--key", files.Key)
	_, advice, _ := strings.Cut(refused.Stderr.String(), ", pass ")
	run := "run --threads 1" + briefly + " " + strings.ReplaceAll(advice, "'", "")
	clitest.ExpectMentions(t, c.Exits(cmdenv.ExitFailed, strings.Fields(run)...).Stderr.String(), "set the option etcd.tls-server-name")
	c.Exits(cmdenv.ExitFailed, strings.Fields(run+" --option etcd.tls-server-name=other.test")...)

	named := c.Exits(cmdenv.ExitDone, strings.Fields(run+" --option etcd.tls-server-name=etcd.test")...)
	expectResult(named)
	named.ExpectWarning("tls-unverified", false)
	named.ExpectWarning("storage-budget", false) // /metrics was read
	named.Expect("select count(*) > 0 from server_phases", "1")

	unverified := c.Exits(cmdenv.ExitDone, strings.Fields(run+" --option etcd.tls-skip-verify=true")...)
	expectResult(unverified)
	unverified.ExpectWarning("tls-unverified", true)
}

func TestEtcdctlPasswordIsNotRepeated(t *testing.T) {
	t.Parallel()
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--user", "root:swordfish")
	s.Ends("etcdctl's flag", cmdenv.ExitUsage)
	if text := s.Stderr.String(); strings.Contains(text, "swordfish") || !strings.Contains(text, "etcd.credentials=FILE") {
		t.Error(text)
	}
}

// apiServer is a client of a kube-apiserver.
type apiServer struct {
	url    string
	client *http.Client
}

func startAPIServer(t *testing.T, etcd string, files drivertest.Certificates) apiServer {
	program, port := testenv.NeedProgram(t, testenv.Kubernetes, "kube-apiserver"), clitest.FreePorts(t, 1)[0]
	signing := selfSigned(t, "accounts.test")
	clitest.StartProcess(t, t.TempDir(), program, "--etcd-servers", etcd, "--etcd-cafile", files.CA, "--etcd-certfile", files.Certificate, "--etcd-keyfile", files.Key,
		"--bind-address", "127.0.0.1", "--advertise-address", "127.0.0.1", "--endpoint-reconciler-type", "none", "--secure-port", fmt.Sprint(port),
		"--tls-cert-file", files.Certificate, "--tls-private-key-file", files.Key, "--service-cluster-ip-range", "10.0.0.0/24",
		"--token-auth-file", tempFile((&clitest.UsersEtcd{T: t}).T, "tokens", "token,admin,1,system:masters\n"),
		"--service-account-issuer", "accounts", "--service-account-key-file", signing.Certificate, "--service-account-signing-key-file", signing.Key)
	config, err := driver.Setup{External: true, Options: map[string]string{"tls-ca": files.CA}}.TLS()
	testenv.Must(t, err)
	dialer := &tls.Dialer{NetDialer: &net.Dialer{}, Config: config}
	return apiServer{"https://" + clitest.Loopback(port), &http.Client{Transport: &http.Transport{DialTLSContext: dialer.DialContext, DisableKeepAlives: true}}}
}

// configMaps sends a request for the config maps of the default namespace.
func (a apiServer) configMaps(t *testing.T, method, query, body string) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(t.Context(), method, a.url+"/api/v1/namespaces/default/configmaps"+query, strings.NewReader(body))
	testenv.Must(t, err)
	request.Header = http.Header{"Authorization": {"Bearer token"}, "Content-Type": {"application/json"}}
	response, err := a.client.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		defer response.Body.Close()
		return nil, fmt.Errorf("%s: %s", method, response.Status)
	}
	return response.Body, nil
}

func (a apiServer) create(t *testing.T, name string) error {
	body, err := a.configMaps(t, http.MethodPost, "", fmt.Sprintf(`{"metadata": {"name": %q}}`, name))
	if err != nil {
		return err
	}
	return body.Close()
}

// TestKubeAPIServerKeepsServing runs the guide's command on the etcd of a kube-apiserver.
func TestKubeAPIServerKeepsServing(t *testing.T) {
	t.Parallel()
	files := drivertest.NewCertificates(t)
	c := startEtcdWithCertificates(t, files)
	api := startAPIServer(t, c.Address, files)
	clitest.Eventually(t, "kube-apiserver accepts writes", func() bool { return api.create(t, "map-0") == nil })
	var watch io.ReadCloser
	clitest.Eventually(t, "kube-apiserver serves watches", func() bool {
		var err error
		watch, err = api.configMaps(t, http.MethodGet, "?watch=true&resourceVersion=0", "")
		return err == nil
	})
	defer watch.Close()

	command := regexp.MustCompile(`(?s)benchctl (run --store etcd --endpoints https://.*?)\n\n`).FindStringSubmatch(clitest.DocPage(t, "guides/own-cluster.md"))[1]
	const pki = "/etc/kubernetes/pki/etcd/"
	command = strings.NewReplacer("\\\n", "", "https://127.0.0.1:2379", c.Address, pki+"ca.crt", files.CA,
		pki+"healthcheck-client.crt", files.Certificate, pki+"healthcheck-client.key", files.Key).Replace(command)
	if !strings.Contains(command, c.Address) {
		t.Fatalf("the guide's command has another endpoint: %s", command)
	}
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(command)...)
	ended := make(chan error, 1)
	go func() { ended <- s.Cmd.Wait() }()

	events, written := bufio.NewReader(watch), 0
	for running := true; running; {
		select {
		case err := <-ended:
			if running = false; err != nil {
				t.Fatalf("%v:\n%s", err, &s.Stderr)
			}
		case <-time.After(100 * time.Millisecond):
		}
		line, err := events.ReadBytes('\n')
		testenv.Must(t, err)
		var event struct {
			Type   string
			Object struct{ Metadata struct{ Name string } }
		}
		if testenv.Must(t, json.Unmarshal(line, &event)); event.Type != "ADDED" || event.Object.Metadata.Name != fmt.Sprint("map-", written) {
			t.Fatalf("event %d: %s", written, line)
		}
		written++
		testenv.Must(t, api.create(t, fmt.Sprint("map-", written)))
	}
	expectResult(s)
	t.Logf("one watch delivered %d writes in order during:\n%s%s", written, &s.Stderr, &s.Stdout)
}
