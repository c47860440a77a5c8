/**
 * The gates of the coming release: behaviour that must wait until the cluster or a node has its level. What users can
 * request is in table.ts.
 */

/** From this level on, all managers ask questions, and a commit's attempt records the consents that it lacks. */
export const QUESTIONS_LEVEL = 24;
/** From this level on, a followed stack's record has the commit that waits, and what became of earlier ones. */
export const COMMIT_VERDICTS_LEVEL = 24;
/** From this level on, a node reports the anonymous volumes that tasks write to, and their slots keep them. */
export const ANONYMOUS_VOLUMES_LEVEL = 24;
/** From this level on, an app upgrade records which earlier images have run beside its own. */
export const CONCURRENT_IMAGES_LEVEL = 24;
/** From this level on, the record of a followed stack has a queue of commit statuses. */
export const COMMIT_STATUSES_LEVEL = 24;
/** From this level on, replicas share a named volume unless their file asks for copies. */
export const DEFAULT_SHARING_LEVEL = 24;
/** From this level on, a task that takes an `empty` volume to another node stops the other services on the old copy. */
export const LEFT_COPIES_LEVEL = 24;
/** From this level on, a node can ask Redis to save before a backup. */
export const MEMORY_SAVES_LEVEL = 24;
/** From this level on, encryption is required by default, so a stored `on` is a user's choice. */
export const REQUIRED_ENCRYPTION_LEVEL = 24;
/** From this level on, the rules hold that `swarm upgrade` asks about (cli/hosts/upgrade/questions.ts). */
export const SAFE_DEFAULTS_LEVEL = 24;
/** From this level on, a followed stack without `--interval` is stored with the interval 0. */
export const ADAPTIVE_POLLS_LEVEL = 24;
/** From this level on, the store has datasets. Until then, the rules compute them from the nodes' write records. */
export const DATASETS_LEVEL = 24;

/** From this level on, a cluster makes default backups, and a node writes and holds them. */
export const DEFAULT_BACKUPS_LEVEL = 24;
/** From this level on, backup sets include host folders, and a node backs them up and restores them. */
export const FOLDER_BACKUPS_LEVEL = 24;
/** From this level on, a node runs confined tasks with what is shared with their stack, and guards shared folders. */
export const SHARES_LEVEL = 24;

/** From this level on, a service records that Docker's client has created it, or that `migrate` has taken it over. */
export const DOCKER_SEMANTICS_LEVEL = 25;
