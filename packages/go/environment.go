package grove

import (
	"bytes"
	"cmp"
	"context"
	"os"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	encoding "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const defaultEndpoints = "127.0.0.1:7411,127.0.0.1:7412,127.0.0.1:7413"

// withEnvironment fills the settings that c lacks from the GROVE_* variables.
func (c Config) withEnvironment(lookup func(string) string) (Config, error) {
	getenv := func(name string) string { return unquote(lookup(name)) }
	c.Endpoints = []string{cmp.Or(getenv("GROVE_ENDPOINTS"), defaultEndpoints)}
	c.Chroot = cmp.Or(c.Chroot, getenv("GROVE_CHROOT"))
	c.ClusterID = cmp.Or(c.ClusterID, getenv("GROVE_CLUSTER_ID"))
	c.ClientName = cmp.Or(c.ClientName, getenv("GROVE_CLIENT_NAME"))
	files := TLSFiles{getenv("GROVE_TLS_CA"), getenv("GROVE_TLS_CERT"), getenv("GROVE_TLS_KEY"), getenv("GROVE_TLS_SERVER_NAME")}
	if c.TLS == nil && files != (TLSFiles{}) {
		var err error
		if c.TLS, err = files.load("GROVE_TLS_CA", "GROVE_TLS_CERT", "GROVE_TLS_KEY"); err != nil {
			return c, err
		}
		c.TLSFiles = &files
	}
	if c.Username != "" || c.Token != "" || c.TokenFunc != nil || len(c.Credentials) > 0 {
		return c, nil
	}
	c.Credentials = strings.Fields(getenv("GROVE_AUTH"))
	for i, credential := range c.Credentials {
		c.Credentials[i] = unquote(credential)
	}
	if file := getenv("GROVE_AUTH_FILE"); file != "" {
		credentials, err := readAuthFile(file)
		if err != nil {
			return c, err
		}
		if isRegularFile(file) {
			c.authFile = &authFile{path: file, lastGood: credentials}
		} else {
			c.Credentials = append(c.Credentials, credentials...)
		}
	}
	if file := getenv("GROVE_TOKEN_FILE"); file != "" {
		// The file is read again at intervals, so that the token can be rotated.
		c.TokenFunc = func(context.Context) (string, error) {
			token, err := readText("GROVE_TOKEN_FILE", file)
			return unquote(token), err
		}
	}
	return c, nil
}

var quotedPattern = regexp.MustCompile(`^(?:"([^"]*)"|'([^']*)')$`)

// unquote removes the whitespace and the pair of quotes that echo and environment files leave around a value.
func unquote(text string) string {
	return trim(quotedPattern.ReplaceAllString(trim(text), "$1$2"))
}

// trim removes surrounding whitespace, byte order marks and zero-width spaces.
func trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' || r == '\u200b' })
}

// readText returns the content of the file that a setting names, without a byte order mark and surrounding whitespace.
func readText(variable, file string) (string, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return "", newError(ErrBadArguments, "", "cannot read %s", variable).causedBy(err)
	}
	data, _, err = transform.Bytes(encoding.BOMOverride(transform.Nop), data)
	if err != nil || !utf8.Valid(data) || bytes.IndexByte(data, 0) >= 0 {
		return "", newError(ErrBadArguments, "", "%s: %s is not UTF-8 text; convert PKCS #12 to PEM with `openssl pkcs12 -nodes`, or else save it as UTF-8", variable, file)
	}
	text := trim(string(data))
	if text == "" {
		return "", newError(ErrBadArguments, "", "%s: %s is empty", variable, file)
	}
	return text, nil
}
