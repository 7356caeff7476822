package grove

import (
	"context"

	pb "grovekeeper.example/grove/grovev1"
)

// Permissions is a bit mask of what an identity may do with a znode.
type Permissions int32

// The permissions. PermCreate and PermDelete apply to the znode's children, and PermAdmin to its ACL.
const (
	PermRead Permissions = 1 << iota
	PermWrite
	PermCreate
	PermDelete
	PermAdmin
	PermAll = PermRead | PermWrite | PermCreate | PermDelete | PermAdmin
)

// Identity identifies a caller.
type Identity struct {
	// Scheme is the authentication scheme, such as world, user, digest or x509.
	Scheme string
	// ID is the name within the scheme, such as anyone for world.
	ID string
}

// ACL is one entry of an access control list.
type ACL struct {
	// Scheme and ID name the [Identity] that receives the permissions.
	Scheme, ID string
	// Permissions must not be 0.
	Permissions Permissions
}

func encodeACL(acl []ACL) []*pb.Acl {
	entries := make([]*pb.Acl, len(acl))
	for i, entry := range acl {
		entries[i] = &pb.Acl{Rights: int32(entry.Permissions), Identity: &pb.Identity{Scheme: entry.Scheme, Id: entry.ID}}
	}
	return entries
}

func decodeACL(entries []*pb.Acl) (acl []ACL) {
	for _, entry := range entries {
		acl = append(acl, ACL{entry.Identity.GetScheme(), entry.Identity.GetId(), Permissions(entry.Rights)})
	}
	return acl
}

func decodeIdentities(messages []*pb.Identity) (identities []Identity) {
	for _, identity := range messages {
		identities = append(identities, Identity{identity.Scheme, identity.Id})
	}
	return identities
}

// GetACL returns the ACL and the Stat of a znode.
func (c *Client) GetACL(ctx context.Context, path string, opts ...ReadOption) ([]ACL, Stat, error) {
	answer, err := c.read(ctx, path, collect(opts), &pb.GetAclRequest{Path: path})
	return decodeACL(answer.GetGetAcl().GetAcl()), decodeStat(answer.GetGetAcl().GetStat()), err
}

// SetACL replaces the ACL of a znode. [IfVersion] refers to [Stat.Aversion].
func (c *Client) SetACL(ctx context.Context, path string, acl []ACL, opts ...VersionOption) (Stat, error) {
	request := &pb.SetAclRequest{Path: path, Acl: encodeACL(acl), Aversion: collect(opts).version}
	answer, err := c.write(ctx, operation{path: path, request: request})
	return decodeStat(answer.GetSetAcl().GetStat()), err
}

// WhoAmI returns the identities with which the cluster authorizes this client.
func (c *Client) WhoAmI(ctx context.Context) ([]Identity, error) {
	answer, err := c.read(ctx, "", &options{}, &pb.WhoAmIRequest{})
	return decodeIdentities(answer.GetWhoAmI().GetIdentities()), err
}
