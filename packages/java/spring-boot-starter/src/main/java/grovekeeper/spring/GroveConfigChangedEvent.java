package grovekeeper.spring;

import java.util.Set;

/**
 * Reports that imported properties have changed. The environment has the new values, and keeps them until the listeners
 * have returned. One event may cover several writes.
 *
 * @param keys the properties that were added, changed or removed in Grove
 */
public record GroveConfigChangedEvent(Set<String> keys) {}
