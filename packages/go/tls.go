package grove

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"os"
	"regexp"
	"slices"
)

// lineBreakPattern matches any line break with the indentation around it, which the PEM decoder rejects.
var lineBreakPattern = regexp.MustCompile(`[ \t]*(?:\r\n?|\n)[ \t]*`)

// TLSFiles names PEM files, which the client reads again for each new connection, and after its credentials were rejected.
// While they are unreadable or do not match, as during a renewal, their last valid content stays in use. Every field
// is optional.
type TLSFiles struct {
	// CA is the bundle for verifying replicas. Default: the system's CAs.
	CA string
	// Cert and Key are the client certificate and its private key, for mutual TLS.
	Cert, Key string
	// ServerName is the name to verify in the replicas' certificates. Default: the endpoint's host.
	ServerName string
}

// load reads the files. The arguments are the names of the settings, for errors.
func (f TLSFiles) load(caName, certName, keyName string) (*tls.Config, error) {
	pem := map[string][]byte{}
	for name, file := range map[string]string{caName: f.CA, certName: f.Cert, keyName: f.Key} {
		if file != "" {
			text, err := readText(name, file)
			if err != nil {
				return nil, err
			}
			pem[name] = []byte(lineBreakPattern.ReplaceAllString(text, "\n"))
		}
	}
	config := &tls.Config{ServerName: f.ServerName}
	if f.CA != "" {
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(pem[caName]) {
			return nil, newError(ErrBadArguments, "", "%s contains no certificate; use a PEM file", caName)
		}
	}
	if f.Cert != "" || f.Key != "" {
		pair, err := tls.X509KeyPair(pem[certName], pem[keyName])
		if err != nil {
			return nil, newError(ErrBadArguments, "", "%s and %s must be a matching pair, with an unencrypted RSA, ECDSA (NIST curves) or Ed25519 key", certName, keyName).causedBy(err)
		}
		config.Certificates = []tls.Certificate{pair}
		// By default, Go withholds a certificate from a CA that the replica does not list, so the replica could not say why it rejects it.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	}
	return config, nil
}

func (f TLSFiles) loadFields() (*tls.Config, error) {
	return f.load("TLSFiles.CA", "TLSFiles.Cert", "TLSFiles.Key")
}

// currentTLS returns the TLS settings for a new connection, or nil for plaintext.
func (d *dialer) currentTLS() *tls.Config {
	if files := d.config.TLSFiles; files != nil && !slices.ContainsFunc([]string{files.CA, files.Cert, files.Key}, isPipe) {
		if config, err := files.loadFields(); err == nil {
			d.tls.Store(config)
		} else {
			d.config.Logger.Warn("grove: using the previous content of the TLS files", "error", err)
		}
	}
	return d.tls.Load()
}

func certificateOf(config *tls.Config) []byte {
	if config == nil || len(config.Certificates) == 0 {
		return nil
	}
	return bytes.Join(config.Certificates[0].Certificate, nil)
}

// retireIfRenewed retires a rejected connection, and returns true, if the files now have another client certificate.
func (p *pool) retireIfRenewed(conn *connection) bool {
	isRenewed := !bytes.Equal(conn.certificate, certificateOf(p.currentTLS()))
	if isRenewed {
		p.retire(conn)
	}
	return isRenewed
}

// isPipe reports whether a file can be read only once.
func isPipe(file string) bool {
	info, err := os.Stat(file)
	return err == nil && !info.Mode().IsRegular()
}
