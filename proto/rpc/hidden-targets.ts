/** With this header, a client asks for responses without the addresses of backup targets, although it may see them. */
export const HIDE_TARGETS_HEADER = 'swarm-hide-targets';
