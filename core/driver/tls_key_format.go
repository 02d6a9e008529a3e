package driver

import (
	"bytes"
	"encoding/asn1"
	"errors"
)

var errKeyFormat = errors.New("unsupported format")

const fromPKCS12 = "`openssl pkcs12 -in FILE -nodes -out client.pem`, which writes the certificates and the key to one PEM file"

const (
	protectKey       = "; the new file holds the key unencrypted, so keep it private and delete it afterwards"
	unsupportedLogin = "benchctl does not support this kind of login; " +
		"if the servers accept no other, leave them as they are and measure a separate test cluster"
)

// unsupportedFormat recognizes the files that other clients take for certificates, keys and
// credentials. FILE in the remedy stands for the path. The name is empty for any other content.
func unsupportedFormat(content []byte) (name, remedy string) {
	has := func(text string) bool { return bytes.Contains(content, []byte(text)) }
	var outer, first asn1.RawValue
	rest, err := asn1.Unmarshal(content, &outer)
	isDER := err == nil && len(rest) == 0 && outer.Tag == asn1.TagSequence && outer.IsCompound
	if isDER {
		_, err = asn1.Unmarshal(outer.Bytes, &first)
		isDER = err == nil
	}
	switch {
	case bytes.HasPrefix(content, []byte("\xfe\xed\xfe\xed")), bytes.HasPrefix(content, []byte("\xce\xce\xce\xce")):
		return "a Java key store", "convert it with `keytool -importkeystore -srckeystore FILE -destkeystore client.p12 -deststoretype pkcs12` and " +
			"`openssl pkcs12 -in client.p12 -nodes -out client.pem`" + protectKey
	case isDER && bytes.Equal(first.FullBytes, []byte{2, 1, 3}),
		bytes.HasPrefix(content, []byte{0x30, 0x80, 2, 1, 3}): // version 3, also with BER's indefinite length
		return "a PKCS #12 key store", "convert it with " + fromPKCS12 + protectKey
	case isDER && first.Tag == asn1.TagInteger:
		return "a DER private key", "convert it with `openssl pkey -inform der -in FILE -out key.pem`" + protectKey
	case isDER:
		return "a DER certificate", "convert it with `openssl x509 -inform der -in FILE -out certificate.pem`"
	case has("-----BEGIN ENCRYPTED PRIVATE KEY"), has("Proc-Type: 4,ENCRYPTED"):
		return "an encrypted private key", "decrypt it with `openssl pkey -in FILE -out key.pem`" + protectKey
	case has("-----BEGIN NATS USER JWT"), has("-----BEGIN USER NKEY SEED"):
		return "a NATS JWT or NKey file", unsupportedLogin
	case has("LoginModule") && has("{"):
		return "a JAAS file for SASL", unsupportedLogin
	}
	return "", ""
}
