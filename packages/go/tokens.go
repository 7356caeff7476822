package grove

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"
)

// tokenReuse is how long a token is used before the source is called again. Each new token costs a login.
const tokenReuse = 5 * time.Second

// tokens caches the result of Config.TokenFunc. Without a source, the token is empty.
type tokens struct {
	source func(context.Context) (string, error)
	logger *slog.Logger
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
	if err == nil && token != "" {
		t.latest.Store(&fetchedToken{token, time.Now()})
		return token, nil
	}
	failure := newError(ErrAuthFailed, "", "TokenFunc returned an empty token")
	if err != nil {
		failure = newError(ErrAuthFailed, "", "cannot get a token").causedBy(err)
	}
	if hasWorked := t.latest.Swap(nil) != nil; hasWorked && !hasEnded(ctx) {
		t.logger.Warn("grove: retrying after the token source failed", "error", failure)
	}
	return "", failure
}
