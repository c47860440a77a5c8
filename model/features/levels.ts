/**
 * The gates of the coming release: behaviour that must wait until the cluster or a node has its level. What users can
 * request is in table.ts.
 */

/** From this level on, a service records that Docker's client has created it, or that `migrate` has taken it over. */
export const DOCKER_SEMANTICS_LEVEL = 25;
/** From this level on, the records of anonymous volumes have their content, and only stores hold their tasks. */
export const ANONYMOUS_CONTENT_LEVEL = 25;
/** From this level on, workers keep the only manager's backup, and a recovery records whose backups are unknown. */
export const WORKER_COPIES_LEVEL = 25;
/** From this level on, the record of a stack's backups pins sets, and says since when it lacks its first one. */
export const PINNED_SETS_LEVEL = 25;
/** From this level on, a node can list and restore a base backup that has no archive. */
export const STANDALONE_BASE_BACKUPS_LEVEL = 25;
/** From this level on, every manager withholds a backup target's raw errors in the timeline from roles below `admin`. */
export const RAW_ERRORS_LEVEL = 25;
/** From this level on, a revision has a consent for each service, instead of one flag for all. */
export const REVISION_CONSENTS_LEVEL = 25;
/** Nodes report the address on which a program of their host listens. */
export const LISTENER_ADDRESSES_LEVEL = 25;
/** From this level on, default backups go on beside a rarer `x-backup`. */
export const SECONDARY_BACKUPS_LEVEL = 25;
