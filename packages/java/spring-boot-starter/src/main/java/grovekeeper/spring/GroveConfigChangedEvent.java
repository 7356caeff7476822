package grovekeeper.spring;

import java.util.Set;

/**
 * Reports that imported properties have changed. The environment has the new values, and keeps them until the listeners
 * have returned. One event may cover several writes.
 *
 * @param keys the properties whose effective value has changed, so none that another source overrides
 */
public record GroveConfigChangedEvent(Set<String> keys) {}
