package grovekeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.GroveException.Code;

/** An atomic integer, stored as decimal text in a znode, as by the TypeScript library and kazoo. A missing or empty znode is 0. */
public final class Counter {
    private final Znodes znodes;
    private final String path;

    Counter(Znodes znodes, String path) {
        this.znodes = znodes;
        this.path = path;
    }

    /** Returns the current value, with a linearizable read. */
    public long value() throws InterruptedException {
        try {
            return parse(znodes.linearizable().get(path).data());
        } catch (GroveException.NoNode e) {
            return 0;
        }
    }

    /** Adds {@code difference} exactly once, and returns the new value. Throws {@link ArithmeticException} instead of overflowing. */
    public long add(long difference) throws InterruptedException {
        Node node = znodes.update(
                path,
                old -> Long.toString(Math.addExact(parse(old), difference)).getBytes(UTF_8),
                CreateOption.FOR_RECIPE);
        return parse(node.data());
    }

    private long parse(byte[] data) {
        String text = data == null ? "" : new String(data, UTF_8).strip();
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw GroveException.of(
                    Code.BADARGUMENTS,
                    path,
                    "the znode does not contain a decimal integer; use another path for the counter");
        }
    }
}
