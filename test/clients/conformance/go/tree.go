package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"grovekeeper.example/grove"
)

func (c *client) call(ctx context.Context, r *request) (object, error) {
	for _, group := range []func(context.Context, *request) (object, error){c.read, c.write, c.recipe, c.coordinate} {
		if result, err := group(ctx, r); err != errUnknownOp {
			return result, err
		}
	}
	return nil, fmt.Errorf("%w %s", errUnknownOp, r.Op)
}

var errUnknownOp = errors.New("unknown operation")

func (c *client) read(ctx context.Context, r *request) (object, error) {
	options := []grove.ReadOption{grove.MinZxid(r.MinZxid), grove.PageSize(r.PageSize)}
	when(&options, r.Linearizable, grove.Linearizable())
	switch r.Op {
	case "getData":
		node, err := c.Get(ctx, r.Path, options...)
		return encodeNode(node), err
	case "exists":
		stat, err := c.Exists(ctx, r.Path, options...)
		if stat == nil {
			return object{"stat": nil}, err
		}
		return object{"stat": encodeStat(*stat)}, err
	case "getChildren":
		children, err := c.Children(ctx, r.Path, options...)
		return object{"children": children}, err
	case "getSubtree":
		subtree, err := c.GetSubtree(ctx, r.Path, options...)
		nodes := slices.DeleteFunc(subtree.Nodes, func(node grove.Node) bool { return node.Unreadable })
		return object{"nodes": each(nodes, encodeNode), "cursor": encodeData(subtree.Cursor)}, err
	case "countDescendants":
		count, err := c.CountDescendants(ctx, r.Path, options...)
		return object{"count": count}, err
	case "sync":
		return nil, c.Sync(ctx)
	case "getEphemerals":
		session, err := c.ownSession(ctx)
		if err != nil {
			return nil, err
		}
		paths, err := session.Ephemerals(ctx, r.Prefix)
		return object{"paths": append([]string{}, paths...)}, err
	case "getAcl":
		acl, stat, err := c.GetACL(ctx, r.Path)
		encode := func(e grove.ACL) object { return object{"scheme": e.Scheme, "id": e.ID, "permissions": e.Permissions} }
		return object{"acl": each(acl, encode), "stat": encodeStat(stat)}, err
	case "whoAmI":
		identities, err := c.WhoAmI(ctx)
		return object{"identities": each(identities, func(i grove.Identity) object { return object{"scheme": i.Scheme, "id": i.ID} })}, err
	case "listQuotas":
		quotas, err := c.ListQuotas(ctx, r.Path)
		return object{"quotas": each(quotas, func(q grove.QuotaUsage) object {
			return object{"path": q.Path, "countHard": q.CountHard, "bytesHard": q.BytesHard, "count": q.Count, "bytes": q.Bytes}
		})}, err
	}
	return nil, errUnknownOp
}

func (c *client) write(ctx context.Context, r *request) (object, error) {
	switch r.Op {
	case "create":
		options, err := c.createOptions(ctx, r)
		if err != nil {
			return nil, err
		}
		node, err := c.Create(ctx, r.Path, r.Data, options...)
		return object{"path": node.Path}, err
	case "setData":
		stat, err := c.Set(ctx, r.Path, r.Data, versionOptions(r.Version)...)
		return object{"stat": encodeStat(stat)}, err
	case "put":
		var options []grove.PutOption
		when[grove.PutOption](&options, r.Parents, grove.Parents())
		if r.ExpectedMzxid != nil {
			options = append(options, grove.IfMzxid(*r.ExpectedMzxid))
		}
		result, err := c.Put(ctx, r.Path, r.Data, options...)
		return object{"stat": encodeStat(result.Stat), "created": result.Created}, err
	case "increment":
		var value int
		_, err := c.Update(ctx, r.Path, func(current []byte) (next []byte, err error) {
			if value = 0; current != nil {
				value, err = strconv.Atoi(string(current))
			}
			value++
			return []byte(strconv.Itoa(value)), err
		})
		return object{"value": value}, err
	case "delete":
		return nil, c.Delete(ctx, r.Path, deleteOptions(r)...)
	case "multi":
		return c.multi(ctx, r.Parts)
	case "setAcl":
		stat, err := c.SetACL(ctx, r.Path, r.ACL, versionOptions(r.Aversion)...)
		return object{"stat": encodeStat(stat)}, err
	case "setQuota":
		return nil, c.SetQuota(ctx, r.Path, grove.Quota{CountHard: r.CountHard, BytesHard: r.BytesHard})
	case "removeQuota":
		return nil, c.RemoveQuota(ctx, r.Path)
	case "close":
		return nil, c.Close()
	}
	return nil, errUnknownOp
}

func (c *client) multi(ctx context.Context, parts []request) (object, error) {
	ops, err := c.multiOps(ctx, parts)
	if err != nil {
		return nil, err
	}
	results, err := c.Multi(ctx, ops...)
	return encodeResults(results), err
}

func (c *client) multiOps(ctx context.Context, parts []request) ([]grove.Op, error) {
	ops := make([]grove.Op, len(parts))
	for i, part := range parts {
		switch part.Op {
		case "create":
			options, err := c.createOptions(ctx, &part)
			if err != nil {
				return nil, err
			}
			ops[i] = grove.OpCreate(part.Path, part.Data, options...)
		case "setData":
			ops[i] = grove.OpSet(part.Path, part.Data, versionOptions(part.Version)...)
		case "delete":
			ops[i] = grove.OpDelete(part.Path, deleteOptions(&part)...)
		case "check":
			ops[i] = grove.OpCheck(part.Path, versionOptions(part.Version)...)
		case "checkNotExists":
			ops[i] = grove.OpCheckAbsent(part.Path)
		case "getData":
			ops[i] = grove.OpGet(part.Path)
		}
	}
	return ops, nil
}

func (c *client) createOptions(ctx context.Context, r *request) (options []grove.CreateOption, err error) {
	when(&options, r.Sequential, grove.Sequential())
	when(&options, r.Kind == "container", grove.Container())
	when(&options, r.Kind == "ttl", grove.TTL(time.Duration(r.TTLMs)*time.Millisecond))
	when[grove.CreateOption](&options, r.Parents, grove.Parents())
	when[grove.CreateOption](&options, r.ACL != nil, grove.WithACL(r.ACL...))
	if r.Kind == "ephemeral" {
		session, err := c.ownSession(ctx)
		return append(options, grove.Ephemeral(session)), err
	}
	return options, nil
}

func deleteOptions(r *request) (options []grove.DeleteOption) {
	when[grove.DeleteOption](&options, r.Subtree, grove.Recursive())
	when(&options, r.BreakLocks, grove.BreakLocks())
	if r.Version != nil {
		options = append(options, grove.IfVersion(*r.Version))
	}
	return options
}

func versionOptions(version *int32) []grove.VersionOption {
	if version == nil {
		return nil
	}
	return []grove.VersionOption{grove.IfVersion(*version)}
}
