package grove

import (
	"context"
	"slices"
	"strings"

	pb "grovekeeper.example/grove/grovev1"
)

// maxRenewals limits how many new credentials are tried in a row after the cluster has rejected some.
const maxRenewals = 2

// login has the credentials of one attempt to log in.
type login struct {
	// passwords has all credentials except token, each as SCHEME:CREDENTIAL. A session sends them only once.
	passwords []string
	// token is the result of Config.TokenFunc, or empty. A session renews it.
	token string
}

// hasRenewableCredentials reports whether the client can get other credentials without the application's help.
func (c *Client) hasRenewableCredentials() bool {
	files := c.config.TLSFiles
	return (files != nil && files.Cert != "") || c.config.TokenFunc != nil || c.config.PasswordFunc != nil || c.config.authFile != nil
}

// fetch calls a source of credentials, for no longer than a request is retried or the client is open.
func (c *Client) fetch(ctx context.Context, source func(context.Context) (string, error)) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, c.config.RetryTimeout)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	return source(ctx)
}

// passwords returns the current value for login.passwords.
func (c *Client) passwords(ctx context.Context) (all []string, failure *Error) {
	password := c.config.Password
	if c.config.PasswordFunc != nil {
		var err error
		if password, err = c.fetch(ctx, c.config.PasswordFunc); err != nil {
			return nil, newError(ErrAuthFailed, "", "cannot get a password").causedBy(err)
		}
		if password == "" {
			return nil, newError(ErrAuthFailed, "", "PasswordFunc returned an empty password")
		}
	}
	if password != "" {
		all = append(all, "password:"+c.config.Username+":"+password)
	}
	if c.config.Token != "" {
		all = append(all, "bearer:"+c.config.Token)
	}
	if all = append(all, c.config.Credentials...); c.config.authFile != nil {
		all = append(all, c.config.authFile.current(c.config.Logger)...)
	}
	return all, nil
}

func (c *Client) currentLogin(ctx context.Context) (l login, failure *Error) {
	if l.passwords, failure = c.passwords(ctx); failure == nil {
		l.token, failure = c.tokens.current(ctx)
	}
	return l, failure
}

// hasOtherToken reports whether the token source has replaced a rejected token, or may still do so.
func (c *Client) hasOtherToken(ctx context.Context, rejected login) bool {
	token, failure := c.tokens.renew(ctx)
	return failure != nil || token != rejected.token
}

// hasOtherLogin is like hasOtherToken, for all credentials.
func (c *Client) hasOtherLogin(ctx context.Context, rejected login) bool {
	if c.hasOtherToken(ctx, rejected) {
		return true
	}
	passwords, failure := c.passwords(ctx)
	return failure == nil && !slices.Equal(passwords, rejected.passwords)
}

func (l login) encode() []*pb.Credential {
	if l.token == "" {
		return encodeCredentials(l.passwords)
	}
	return encodeCredentials(append(slices.Clip(l.passwords), "bearer:"+l.token))
}

func encodeCredentials(credentials []string) (encoded []*pb.Credential) {
	for _, credential := range credentials {
		scheme, secret, _ := strings.Cut(credential, ":")
		encoded = append(encoded, &pb.Credential{Scheme: scheme, Credential: []byte(secret)})
	}
	return encoded
}
