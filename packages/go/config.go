package grove

import (
	"cmp"
	"context"
	"crypto/tls"
	"log/slog"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/idna"
)

// Config configures a [Client]. The zero value connects to the cluster that the environment describes.
type Config struct {
	// Endpoints lists replicas as host:port, in the order in which they are tried. An entry can be a comma-separated
	// list. One endpoint is enough if it is a load balancer or a DNS name for all replicas. A suffix, as in
	// a:7411,b:7411/app, sets Chroot.
	//
	// If Endpoints is nil, the client reads the same environment variables as the grove command: GROVE_ENDPOINTS
	// (default: ports 7411 to 7413 of 127.0.0.1), GROVE_CHROOT, GROVE_CLUSTER_ID, GROVE_CLIENT_NAME, GROVE_AUTH,
	// GROVE_AUTH_FILE, GROVE_TOKEN_FILE, GROVE_TLS_CA, GROVE_TLS_CERT, GROVE_TLS_KEY and GROVE_TLS_SERVER_NAME. A chroot,
	// cluster ID, client name, TLS settings or credentials in Config take precedence. If Endpoints is set, the
	// environment is ignored. GROVE_AUTH_FILE is read again for each login, unless it is a pipe.
	Endpoints []string
	// Chroot is the znode that the client sees as its root, such as /app. It need not exist: [Parents] and the recipes create
	// it. Default: none.
	Chroot string
	// ClusterID is the UUID of the expected cluster. Default: the cluster that the client reaches first.
	ClusterID string
	// ClientName is the name that `grove sessions`, `grove holders`, `grove top` and the console show for this client. It
	// is not an identity, and only its first 128 characters are sent. Default: the host, program and process ID, such as
	// web-1/server[4711].
	ClientName string
	// TLS or TLSFiles enables TLS. Only TLSFiles follows renewed certificates. Default: plaintext, also for credentials.
	TLS      *tls.Config
	TLSFiles *TLSFiles
	// Username and Password authenticate a user of the access policy.
	Username, Password string
	// PasswordFunc returns the current password of Username, instead of Password. It is called for each login, and after
	// the cluster has rejected one. It can be called concurrently.
	PasswordFunc func(context.Context) (string, error)
	// Token is a bearer token.
	Token string
	// TokenFunc returns the current bearer token. It is called every 5 s while the client is in use, and after the
	// cluster has rejected a token. It can be called concurrently.
	TokenFunc func(context.Context) (string, error)
	// Credentials lists further credentials as SCHEME:CREDENTIAL, such as digest:USER:PASSWORD.
	Credentials []string
	// SessionTimeout is how long sessions, locks and registrations outlive a client that has crashed or is cut off. The
	// server clamps it, by default to between 4 and 40 s. Default: the server's default, normally 10 s.
	SessionTimeout time.Duration
	// RetryTimeout limits how long a request is retried, unless its context ends earlier. The time that a slow link
	// takes to carry messages does not count. Established watches and queued lock requests are retried without a limit.
	// Default: 30 s.
	RetryTimeout time.Duration
	// AllowReadOnly allows reads from a replica that has no leader, which can be stale without a bound. By default, reads wait
	// for a leader, like writes.
	AllowReadOnly bool
	// Logger receives warnings about failures in the background, such as a cache that has lost access. Default:
	// [slog.Default].
	Logger *slog.Logger

	// authFile is nil unless GROVE_AUTH_FILE applies and names a regular file.
	authFile *authFile
}

var (
	endpointPattern   = regexp.MustCompile(`^(\[[[:xdigit:]:.]+(?:%[\w.-]+)?]|\d*[\pL_.-][\pL\pN_.-]*):(\d{1,5})(/.*)?$`)
	hostProfile       = idna.New(idna.MapForLookup(), idna.StrictDomainName(false), idna.CheckHyphens(false))
	clusterIDPattern  = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
	credentialPattern = regexp.MustCompile(`(?s)^(?:(?:digest|password):[^:]+:.*|bearer:.+)$`)
)

// resolve returns a validated copy with the environment and the defaults applied.
func (c Config) resolve(getenv func(string) string) (Config, error) {
	var err error
	if c.TLSFiles != nil {
		if c.TLS != nil {
			return c, newError(ErrBadArguments, "", "set either TLS or TLSFiles, not both")
		}
		c.TLSFiles = new(*c.TLSFiles)
		if c.TLS, err = c.TLSFiles.loadFields(); err != nil {
			return c, err
		}
	}
	if c.Endpoints == nil {
		if c, err = c.withEnvironment(getenv); err != nil {
			return c, err
		}
	}
	var suffixes []string
	if c.Endpoints, suffixes, err = parseEndpoints(c.Endpoints); err != nil {
		return c, err
	}
	if c.Chroot, err = resolveChroot(append(suffixes, c.Chroot)); err != nil {
		return c, err
	}
	c.ClusterID = strings.ToLower(c.ClusterID)
	switch {
	case c.ClusterID != "" && !clusterIDPattern.MatchString(c.ClusterID):
		return c, newError(ErrBadArguments, "", "invalid cluster ID %q; use the UUID that `grove status` shows", c.ClusterID)
	case c.Password != "" && c.PasswordFunc != nil:
		return c, newError(ErrBadArguments, "", "set either Password or PasswordFunc, not both")
	case (c.Username == "") != (c.Password == "" && c.PasswordFunc == nil) || strings.Contains(c.Username, ":"):
		return c, newError(ErrBadArguments, "", "set Username and Password together, and use a name without a colon")
	case c.Token != "" && c.TokenFunc != nil:
		return c, newError(ErrBadArguments, "", "set either Token or TokenFunc, not both")
	}
	for name, d := range map[string]time.Duration{"SessionTimeout": c.SessionTimeout, "RetryTimeout": c.RetryTimeout} {
		if d != 0 && d < time.Millisecond {
			return c, newError(ErrBadArguments, "", "%s is %v; use at least 1 ms, for example 10*time.Second", name, d)
		}
	}
	if err := checkCredentials(c.Credentials); err != nil {
		return c, err
	}
	c.ClientName = cmp.Or(c.ClientName, defaultClientName())
	c.RetryTimeout = cmp.Or(c.RetryTimeout, 30*time.Second)
	c.Logger = cmp.Or(c.Logger, slog.Default())
	return c, nil
}

func checkCredentials(credentials []string) error {
	for _, credential := range credentials {
		if !credentialPattern.MatchString(credential) {
			// The message omits the credential, which is a secret.
			return newError(ErrBadArguments, "",
				"a credential in Credentials, GROVE_AUTH or GROVE_AUTH_FILE is malformed; "+
					"use password:USER:PASSWORD, digest:USER:PASSWORD or bearer:TOKEN")
		}
	}
	return nil
}

func parseEndpoints(entries []string) (endpoints, suffixes []string, err error) {
	for entry := range strings.SplitSeq(strings.Join(entries, ","), ",") {
		if entry = strings.TrimSpace(entry); entry == "" {
			continue
		}
		endpoint, suffix, isValid := parseEndpoint(entry)
		if !isValid {
			return nil, nil, newError(ErrBadArguments, "", "invalid endpoint %q; use host:port, for example 127.0.0.1:7411", entry)
		}
		endpoints, suffixes = append(endpoints, endpoint), append(suffixes, suffix)
	}
	if len(endpoints) == 0 {
		return nil, nil, newError(ErrBadArguments, "", "the list of endpoints is empty; add at least one host:port")
	}
	return endpoints, suffixes, nil
}

// parseEndpoint returns an endpoint as host:port, and the path that follows it.
func parseEndpoint(entry string) (endpoint, suffix string, isValid bool) {
	parts := endpointPattern.FindStringSubmatch(entry)
	if parts == nil {
		return "", "", false
	}
	host := parts[1]
	port, err := strconv.ParseUint(parts[2], 10, 16)
	if err == nil && host[0] != '[' {
		host, err = hostProfile.ToASCII(host)
	}
	return host + ":" + strconv.FormatUint(port, 10), cmp.Or(parts[3], "/"), err == nil && port != 0
}

func fromMillis[T int32 | int64](ms T) time.Duration { return time.Duration(ms) * time.Millisecond }
