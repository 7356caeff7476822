package grovekeeper;

import grove.v1.Coordination;

/** An ACL entry. It grants a sum of permissions, such as {@code READ | WRITE}, to an identity such as {@code user:ann}. */
public record Acl(String identity, int permissions) {
    /** The permissions. */
    public static final int READ = 1, WRITE = 2, CREATE = 4, DELETE = 8, ADMIN = 16, ALL = 31;

    static String format(Coordination.Identity identity) {
        return identity.getScheme() + ":" + identity.getId();
    }

    Coordination.Acl encode() {
        if (identity.startsWith("digest:") && !identity.matches("digest:[^:]*:[A-Za-z0-9+/]{27,}=*")) {
            throw new IllegalArgumentException(
                    "a digest identity needs a hash instead of the password; use \"auth:\" for the client's own identities");
        }
        String[] parts = identity.split(":", 2);
        var encoded = Coordination.Identity.newBuilder().setScheme(parts[0]).setId(parts.length > 1 ? parts[1] : "");
        return Coordination.Acl.newBuilder()
                .setRights(permissions)
                .setIdentity(encoded)
                .build();
    }
}
