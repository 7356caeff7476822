package grove

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	pb "grovekeeper.example/grove/grovev1"
	"grovekeeper.example/grove/internal/session"
)

// chroot is the znode that a client sees as its root, or empty. Paths are translated where messages are sent and received,
// so the rest of the package uses relative paths.
type chroot string

var chrootPattern = regexp.MustCompile(`^(/[^/\x00-\x1f\x7f-\x{9f}\x{e000}-\x{f8ff}\x{fff0}-\x{ffff}]+)+$`)

// resolveChroot returns the chroot on which an option and the suffixes of the endpoints agree, or an empty string.
func resolveChroot(paths []string) (root string, err error) {
	for _, path := range paths {
		switch names := strings.Split(path, "/"); {
		case path == "" || path == "/":
		case !utf8.ValidString(path) || !chrootPattern.MatchString(path) || slices.Contains(names, ".") || slices.Contains(names, ".."):
			return "", newError(ErrBadArguments, "", "invalid chroot %q; use an absolute path without a trailing slash, for example /app", path)
		case root != "" && path != root:
			return "", newError(ErrBadArguments, "", "the chroots %q and %q conflict; set only one in Chroot, GROVE_CHROOT and the endpoints", root, path)
		default:
			root = path
		}
	}
	return root, nil
}

// absolute leaves a path without a leading slash as it is, so that the replica rejects it.
func (root chroot) absolute(path string) string {
	if root == "" || !strings.HasPrefix(path, "/") {
		return path
	}
	if path == "/" {
		return string(root)
	}
	return string(root) + path
}

// relative returns an empty string if a path is outside the chroot.
func (root chroot) relative(path string) string {
	if root != "" && path == string(root) {
		return "/"
	}
	if rest, ok := strings.CutPrefix(path, string(root)); ok && (root == "" || strings.HasPrefix(rest, "/")) {
		return rest
	}
	return ""
}

// outgoing returns a request with absolute paths. It does not modify its argument.
func (root chroot) outgoing(request proto.Message) proto.Message {
	if root == "" {
		return request
	}
	request = proto.Clone(request)
	if r, ok := request.(*pb.GetEphemeralsRequest); ok && (r.Prefix == "" || r.Prefix[0] == '/') {
		r.Prefix = string(root) + "/" + strings.TrimPrefix(r.Prefix, "/")
	}
	mapPaths(request.ProtoReflect(), func(owner proto.Message, path string) (string, bool) {
		if create, ok := owner.(*pb.CreateRequest); ok && create.Sequential && path == "/" {
			// The sequence number must not become a part of the chroot's name.
			return string(root) + "/", true
		}
		return root.absolute(path), true
	})
	return request
}

// incoming makes the paths of a response relative, and removes the elements of lists that are outside the chroot.
func (root chroot) incoming(response proto.Message) {
	if root == "" {
		return
	}
	if answer, ok := response.(*pb.Answer); ok {
		for i, path := range answer.GetGetEphemerals().GetPaths() {
			answer.GetGetEphemerals().Paths[i] = root.relative(path)
		}
	}
	mapPaths(response.ProtoReflect(), func(_ proto.Message, path string) (string, bool) {
		path = root.relative(path)
		return path, path != ""
	})
}

// mapPaths replaces every field named path, at any depth. It returns false if convert has rejected the message's own path.
func mapPaths(message protoreflect.Message, convert func(owner proto.Message, path string) (string, bool)) (isKept bool) {
	isKept = true
	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.Name() == "path":
			var path string
			path, isKept = convert(message.Interface(), value.String())
			message.Set(field, protoreflect.ValueOfString(path))
		case field.Message() == nil || field.IsMap():
		case field.IsList():
			list, kept := value.List(), 0
			for i := range list.Len() {
				if mapPaths(list.Get(i).Message(), convert) {
					list.Set(kept, list.Get(i))
					kept++
				}
			}
			list.Truncate(kept)
		default:
			mapPaths(value.Message(), convert)
		}
		return true
	})
	return isKept
}

// decodeError is the package's decodeError for a call whose status can name a znode.
func (root chroot) decodeError(err error, endpoint, path string) *Error {
	if failure, ok := errors.AsType[*Error](err); ok {
		return failure
	}
	failure := decodeError(err, endpoint, root.absolute(path))
	if failure.Path = root.relative(failure.Path); failure.Path == "" {
		failure.Path = path
	}
	return root.explain(failure)
}

// explain adds the chroot to the message of an ErrNoNode.
func (root chroot) explain(failure *Error) *Error {
	if failure.Code == ErrNoNode && root != "" {
		failure.Message = strings.TrimSpace(failure.Message + " (paths are relative to the chroot " + string(root) + ", which must exist)")
	}
	return failure
}

// createChroot creates the chroot if it is missing, because a recipe would make it a container. path is for errors.
func (c *Client) createChroot(ctx context.Context, path string, o *options) error {
	_, err := c.read(ctx, path, o, &pb.ExistsRequest{Path: "/"})
	if codeOf(err) == ErrNoNode {
		err = c.createPath(ctx, path, o, &pb.CreateRequest{Path: "/"})
	}
	// The recipe's own request reports a missing permission.
	return ignoring(err, ErrNoAuth)
}

// createPath creates a znode for a recipe, with its missing ancestors, unless it exists. path is for errors.
func (c *Client) createPath(ctx context.Context, path string, o *options, request *pb.CreateRequest) error {
	request.Parents, request.ForRecipe = true, true
	for {
		_, err := start(ctx, c.blocking(), operation{path: path, request: request, options: o, isWrite: true}, keepAnswer).waitRetrying()
		if codeOf(err) == ErrOutcomeUnknown {
			// The outcome does not concern the caller.
			err = errors.Unwrap(err)
		}
		if codeOf(err) != ErrSessionExpired {
			return ignoring(err, ErrNodeExists)
		}
	}
}

// subscribe adds a subscription that has a relative path to the session. It requires client.mu.
func (s *sessionStream) subscribe(sub *session.Subscription) {
	c := s.client
	if onEvent := sub.OnEvent; c.root != "" {
		sub.Request = c.root.outgoing(sub.Request).(*pb.AddWatchRequest)
		sub.OnEvent = func(event *pb.WatchEvent) {
			// Other subscriptions share the event.
			event = proto.CloneOf(event)
			event.Path = c.root.relative(event.Path)
			onEvent(event)
		}
	}
	s.core.Subscribe(sub)
}
