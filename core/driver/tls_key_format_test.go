package driver

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestUnsupportedKeyFormatsAreNamed(t *testing.T) {
	for want, content := range map[string]string{
		"openssl pkcs12 -in":     "\x30\x07\x02\x01\x03\x30\x02\x05\x00",
		"PKCS #12":               "\x30\x80\x02\x01\x03\x30\x80",
		"keytool":                "\xfe\xed\xfe\xed\x00\x00\x00\x02",
		"DER private key":        "\x30\x05\x02\x01\x00\x05\x00",
		"DER certificate":        "\x30\x04\x30\x02\x05\x00",
		"encrypted":              "-----BEGIN ENCRYPTED PRIVATE KEY-----\n",
		"keep it private":        "Proc-Type: 4,ENCRYPTED\n",
		"leave them as they are": "-----BEGIN USER NKEY SEED-----\n",
		"NATS JWT":               "-----BEGIN NATS USER JWT-----\n",
		"SASL":                   "Client {\n org.apache.zookeeper.server.auth.DigestLoginModule required;\n};",
	} {
		file := filepath.Join(t.TempDir(), "client")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, options := range []map[string]string{{optionCertificate: file}, {optionCertificate: file, optionKey: file}, {optionCA: file}, {optionCredentials: file}} {
			err := Setup{External: true, Options: options}.CheckExternal("store")
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "UTF-8") {
				t.Errorf("%v: got %v, want %q", options, err, want)
			}
		}
	}
}
