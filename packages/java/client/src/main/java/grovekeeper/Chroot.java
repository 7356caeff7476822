package grovekeeper;

/** Translates between the client's paths and the cluster's. {@code root} is empty if there is no chroot. */
record Chroot(String root) {
    /** Leaves a path without a leading slash as it is, so that the replica rejects it. */
    String absolute(String path) {
        // Protobuf would replace a lone surrogate with a question mark, and so address another znode.
        if (path.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE)) {
            throw GroveException.of(GroveException.Code.BADARGUMENTS, "", "the path is not valid Unicode");
        }
        if (!path.startsWith("/") || root.isEmpty()) {
            return path;
        }
        return path.equals("/") ? root : root + path;
    }

    String relative(String path) {
        if (root.isEmpty() || !(path + "/").startsWith(root + "/")) {
            return path;
        }
        return path.equals(root) ? "/" : path.substring(root.length());
    }
}
