package grovekeeper;

import grove.v1.Coordination.CreateRequest;
import grove.v1.Coordination.NodeKind;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A property of a new znode. By default, a znode is persistent, and everyone has all permissions on it. */
public final class CreateOption {
    /** Deletes the znode when the client's session ends. */
    public static final CreateOption EPHEMERAL =
            new CreateOption(create -> setKind(create, NodeKind.NODE_KIND_EPHEMERAL));
    /** Deletes the znode some time after its last child. */
    public static final CreateOption CONTAINER =
            new CreateOption(create -> setKind(create, NodeKind.NODE_KIND_CONTAINER));
    /** Appends a growing ten-digit number to the name. */
    public static final CreateOption SEQUENTIAL = new CreateOption(create -> create.setSequential(true));
    /** Also creates missing parents, as empty persistent znodes. */
    public static final CreateOption PARENTS = new CreateOption(create -> create.setParents(true));
    /** Creates a recipe's znode and its missing parents, which inherit their ACL. */
    static final CreateOption FOR_RECIPE =
            new CreateOption(create -> create.setParents(true).setForRecipe(true));

    private final Consumer<CreateRequest.Builder> effect;

    private CreateOption(Consumer<CreateRequest.Builder> effect) {
        this.effect = effect;
    }

    /** Deletes the znode once it has no children and has not been modified for {@code ttl}. */
    public static CreateOption ttl(Duration ttl) {
        return new CreateOption(create -> setKind(create.setTtlMs(ttl.toMillis()), NodeKind.NODE_KIND_TTL));
    }

    /** Sets the ACL, which must not be empty. */
    public static CreateOption acl(List<Acl> acl) {
        // The protocol takes an empty list for the default, which gives everyone all permissions.
        if (acl.isEmpty()) {
            throw new IllegalArgumentException("the ACL is empty; pass at least one entry");
        }
        var entries = acl.stream().map(Acl::encode).toList();
        return new CreateOption(create -> create.addAllAcl(entries));
    }

    private static void setKind(CreateRequest.Builder create, NodeKind kind) {
        if (create.getKindValue() != 0) {
            throw new IllegalArgumentException(
                    "a znode has one lifetime; pass only one of EPHEMERAL, CONTAINER and ttl");
        }
        create.setKind(kind);
    }

    static CreateRequest request(String path, byte[] data, CreateOption... options) {
        var create = CreateRequest.newBuilder().setPath(path).setData(Node.bytesOf(data));
        List.of(options).forEach(option -> option.effect.accept(create));
        return create.build();
    }
}
