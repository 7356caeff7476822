package grove

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"
)

// errMisconfigured is the cause of a failure that no retry can fix, although its code may be transient.
var errMisconfigured = errors.New("not retried")

const noticeTimeout = 3 * time.Second

var (
	noticeHeader     = regexp.MustCompile(`(?im)^grove-port: ([\w;= -]+)\r$`)
	noticeClientPort = regexp.MustCompile(`client-port=(\d+)`)
	// closedAfterHandshake is how a replica rejects a client certificate.
	closedAfterHandshake = regexp.MustCompile(`server preface|client preface|initial settings|window update|broken pipe|error reading from server`)
)

// findMistakes returns an error if every endpoint has failed because of its port or the TLS settings, and otherwise
// nil. docs/reference/failover-rules.md has the rules of all clients.
func (d *dialer) findMistakes(ctx context.Context, failures []*Error) *Error {
	var mistakes []string
	for i, endpoint := range d.config.Endpoints {
		mistake := d.mistakeOf(failures[i].Message, d.portNotice(ctx, endpoint))
		if mistake == "" {
			return nil
		}
		mistakes = append(mistakes, endpoint+": "+mistake)
	}
	return newError(summarize(failures).Code, "", "%s", strings.Join(mistakes, ". ")).causedBy(errMisconfigured)
}

// portNotice returns the grove-port header with which a port answers a plaintext HTTP/1.1 request, or "".
func (d *dialer) portNotice(ctx context.Context, endpoint string) string {
	ctx, cancel := context.WithTimeout(ctx, noticeTimeout)
	defer cancel()
	socket, err := d.names.dial(ctx, endpoint)
	if err != nil {
		return ""
	}
	context.AfterFunc(ctx, func() { socket.Close() })
	fmt.Fprintf(socket, "GET / HTTP/1.1\r\nhost: %s\r\nconnection: close\r\n\r\n", endpoint)
	head, _ := io.ReadAll(io.LimitReader(socket, 4096))
	if match := noticeHeader.FindSubmatch(head); match != nil {
		return string(match[1])
	}
	return ""
}

// mistakeOf describes the cause and the remedy, or returns "". gRPC reports the cause of a failure only as text.
func (d *dialer) mistakeOf(failure, notice string) string {
	mentions := func(text string) bool { return strings.Contains(failure, text) }
	config, isMutual := d.tls.Load(), strings.Contains(notice, "mutual-tls")
	switch {
	case notice != "" && !strings.HasPrefix(notice, "client"):
		port, _, _ := strings.Cut(notice, ";")
		mistake := "this is Grove's " + port + " port; use the replica's client port"
		if match := noticeClientPort.FindStringSubmatch(notice); match != nil {
			mistake += ", " + match[1]
		}
		return mistake
	case config == nil && isMutual:
		return "the replica requires TLS and a client certificate; set CA, Cert and Key in Config.TLSFiles"
	case config == nil && notice != "":
		return "the replica requires TLS; set Config.TLSFiles"
	case config == nil:
		return ""
	case mentions("does not look like a TLS handshake"):
		return "the port does not use TLS; remove Config.TLS, Config.TLSFiles and the GROVE_TLS_* variables"
	case mentions("x509: certificate has expired"):
		return "the replica's certificate has expired or is not valid yet; renew it, or correct this machine's clock"
	case mentions("x509: certificate signed by unknown authority"):
		return "the replica's certificate is not trusted; set TLSFiles.CA to the CA that issued it. If it is set, append the intermediate certificates to the replica's --client-tls-cert file"
	case mentions("x509: certificate is valid for") || mentions("x509: cannot validate certificate for"):
		_, detail, _ := strings.Cut(strings.TrimSuffix(failure, `"`), "x509: ")
		return "the replica's certificate is for another name (" + detail + "); use one of its names in the endpoint or in TLSFiles.ServerName"
	case !mentions("certificate required") && (!isMutual || !closedAfterHandshake.MatchString(failure)):
		return ""
	case len(config.Certificates) == 0 && config.GetClientCertificate == nil:
		return "the replica requires a client certificate; set TLSFiles.Cert and TLSFiles.Key"
	}
	return "the replica rejected the client certificate; use one that has not expired and whose CA is in the replica's --client-tls-ca"
}
