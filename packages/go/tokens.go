package grove

import (
	"context"
	"sync/atomic"
	"time"
)

// tokenReuse is how long a token is used before the source is called again. Each new token costs a login.
const tokenReuse = 5 * time.Second

// tokens caches the result of Config.TokenFunc. Without a source, the token is empty.
type tokens struct {
	source func(context.Context) (string, error)
	latest atomic.Pointer[fetchedToken]
}

type fetchedToken struct {
	value string
	at    time.Time
}

func (t *tokens) current(ctx context.Context) (string, *Error) {
	if latest := t.latest.Load(); latest != nil && time.Since(latest.at) < tokenReuse {
		return latest.value, nil
	}
	return t.renew(ctx)
}

func (t *tokens) renew(ctx context.Context) (string, *Error) {
	if t.source == nil {
		return "", nil
	}
	token, err := t.source(ctx)
	if err != nil {
		t.latest.Store(nil)
		return "", newError(ErrAuthFailed, "", "cannot get a token").causedBy(err)
	}
	if token == "" {
		return "", newError(ErrAuthFailed, "", "TokenFunc returned an empty token")
	}
	t.latest.Store(&fetchedToken{token, time.Now()})
	return token, nil
}
