package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"grovekeeper.example/grove"
)

// client adds the one session that the driver protocol assumes.
type client struct {
	*grove.Client
	id      int64
	mu      sync.Mutex
	session *grove.Session
	// stopWork stops the worker call, and returns its result.
	stopWork func() error
}

func open(ctx context.Context, r *request) (*grove.Client, error) {
	config := grove.Config{
		Endpoints: r.Endpoints, Chroot: r.Chroot, ClusterID: r.ClusterID, Username: r.User, Password: r.Password, Token: r.Token,
		ClientName: r.ClientName, SessionTimeout: time.Duration(r.SessionTimeoutMs) * time.Millisecond, AllowReadOnly: r.AllowReadOnly,
		RetryTimeout: time.Duration(r.RetryTimeoutMs) * time.Millisecond,
	}
	if len(r.Endpoints) == 0 {
		config.Endpoints = nil
	}
	if r.TLS != nil {
		config.TLSFiles = &grove.TLSFiles{CA: r.TLS.CAFile, Cert: r.TLS.CertFile, Key: r.TLS.KeyFile, ServerName: r.TLS.ServerName}
	}
	return grove.Connect(ctx, config)
}

func connect(ctx context.Context, r *request) (object, error) {
	c, err := open(ctx, r)
	if err != nil {
		return nil, err
	}
	handles.Store(r.ID, &client{Client: c, id: r.ID})
	if r.States {
		c.OnState(func(state, _ grove.State) { emit(object{"handle": r.ID, "event": "state", "state": state}) })
	}
	if c.ClusterID() == "" {
		return object{"clusterId": nil}, nil
	}
	return object{"clusterId": c.ClusterID()}, nil
}

func (c *client) ownSession(ctx context.Context) (*grove.Session, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.session != nil {
		return c.session, nil
	}
	session, err := c.NewSession(ctx)
	if err != nil {
		return nil, err
	}
	c.session = session
	go func() {
		if <-session.Done(); !errors.Is(session.Err(), grove.ErrClosed) {
			emit(object{"handle": c.id, "event": "sessionLost"})
		}
	}()
	return session, nil
}
