package grove

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"os"
	"strings"
	"unicode/utf8"
)

const defaultEndpoints = "127.0.0.1:7411,127.0.0.1:7412,127.0.0.1:7413"

// withEnvironment fills the settings that c lacks from the GROVE_* variables.
func (c Config) withEnvironment(getenv func(string) string) (Config, error) {
	c.Endpoints = []string{cmp.Or(getenv("GROVE_ENDPOINTS"), defaultEndpoints)}
	c.ClusterID = cmp.Or(c.ClusterID, getenv("GROVE_CLUSTER_ID"))
	if c.TLS == nil {
		var err error
		if c.TLS, err = tlsFromEnvironment(getenv); err != nil {
			return c, err
		}
	}
	if c.Username != "" || c.Token != "" || c.TokenFunc != nil || len(c.Credentials) > 0 {
		return c, nil
	}
	c.Credentials = strings.Fields(getenv("GROVE_AUTH"))
	if file := getenv("GROVE_AUTH_FILE"); file != "" {
		text, err := readText("GROVE_AUTH_FILE", file)
		if err != nil {
			return c, err
		}
		for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\r' || r == '\n' }) {
			if line = strings.TrimSpace(line); line != "" {
				c.Credentials = append(c.Credentials, line)
			}
		}
	}
	if file := getenv("GROVE_TOKEN_FILE"); file != "" {
		// The file is read for every request, so that the token can be rotated.
		c.TokenFunc = func(context.Context) (string, error) { return readText("GROVE_TOKEN_FILE", file) }
	}
	return c, nil
}

// tlsFromEnvironment returns nil if no GROVE_TLS_* variable is set.
func tlsFromEnvironment(getenv func(string) string) (*tls.Config, error) {
	pem := map[string][]byte{}
	for _, name := range []string{"GROVE_TLS_CA", "GROVE_TLS_CERT", "GROVE_TLS_KEY"} {
		if file := getenv(name); file != "" {
			text, err := readText(name, file)
			if err != nil {
				return nil, err
			}
			pem[name] = []byte(text)
		}
	}
	config := &tls.Config{ServerName: getenv("GROVE_TLS_SERVER_NAME")}
	if len(pem) == 0 && config.ServerName == "" {
		return nil, nil
	}
	if ca := pem["GROVE_TLS_CA"]; ca != nil {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(ca) {
			return nil, newError(ErrBadArguments, "", "GROVE_TLS_CA contains no certificate; use a PEM file")
		}
	}
	if cert, key := pem["GROVE_TLS_CERT"], pem["GROVE_TLS_KEY"]; cert != nil || key != nil {
		pair, err := tls.X509KeyPair(cert, key)
		if err != nil {
			return nil, newError(ErrBadArguments, "", "GROVE_TLS_CERT and GROVE_TLS_KEY must be a matching pair").causedBy(err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// readText returns the content of the file that a variable names, without a byte order mark and surrounding whitespace.
func readText(variable, file string) (string, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return "", newError(ErrBadArguments, "", "cannot read %s", variable).causedBy(err)
	}
	if !utf8.Valid(data) || bytes.IndexByte(data, 0) >= 0 {
		return "", newError(ErrBadArguments, "", "%s: %s is not UTF-8 text; save it as UTF-8", variable, file)
	}
	text := strings.TrimSpace(strings.TrimPrefix(string(data), "\ufeff"))
	if text == "" {
		return "", newError(ErrBadArguments, "", "%s: %s is empty", variable, file)
	}
	return text, nil
}
