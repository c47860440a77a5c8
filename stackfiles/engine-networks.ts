const ENGINE_NETWORKS: readonly string[] = ['host', 'bridge', 'none'];

/**
 * Whether this is a built-in network of every Docker Engine. Specifications refer to such a network by name. It is
 * never created, and has no aliases.
 */
export const isEngineNetwork = (name: string): boolean => ENGINE_NETWORKS.includes(name);
