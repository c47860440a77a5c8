/**
 * The gates of the coming release: behaviour that must wait until the cluster or a node has its level. What users can
 * request is in table.ts.
 */

/** From this level on, the store knows where the data of volumes is. */
export const VOLUMES_LEVEL = 2;
/**
 * From this level on, the store has incidents (the records of alerts), and all managers keep the history of events and
 * of resource use.
 */
export const MONITORING_LEVEL = 3;
/** From this level on, a node runs a proxy for the routes of services. */
export const ROUTES_LEVEL = 7;
/**
 * From this level on, a deploy has a name, and the leader watches for failures after its tasks have started ("faults"):
 * in the HTTP responses of its routes, and during its first minutes.
 */
export const FAULTS_LEVEL = 9;
/** From this level on, a node keeps the log lines of its tasks, and searches them. */
export const KEPT_LOGS_LEVEL = 9;
/** From this level on, a proxy applies the rules of routes, and shows maintenance pages. */
export const ROUTE_RULES_LEVEL = 10;
/** From this level on, a node reports its boot id, and the leader prepares reboots. */
export const REBOOT_LEVEL = 10;
/** From this level on, a restore can go back to a point in time. */
export const POINT_IN_TIME_LEVEL = 11;
/** From this level on, a deploy uploads the local files that its stack file mounts. */
export const PROJECT_FILES_LEVEL = 12;
/** From this level on, a node records and checks how far the WAL of a database reaches. */
export const WAL_VERIFICATION_LEVEL = 13;
/** From this level on, a node keeps the backups that belong to the backup of a whole stack. */
export const BACKUP_SETS_LEVEL = 13;
/** From this level on, a deploy can convert folders of hosts to volumes. */
export const CONVERSION_LEVEL = 16;
/** From this level on, the removal of a stack can be undone. */
export const REMOVALS_LEVEL = 17;
/** From this level on, the managers store the files of deploys. */
export const DEFINITIONS_LEVEL = 22;
/** From this level on, the leader checks and renews those pins, and a node's proxy can get a new image ahead of others. */
export const IMAGE_RENEWALS_LEVEL = 22;
/** From this level on, the store records app upgrades. An older leader would not wait for their backup. */
export const APP_UPGRADES_LEVEL = 23;
/** From this level on, a service records how its stack reads env files. */
export const ENV_FILE_DIALECT_LEVEL = 23;
/** From this level on, all managers know `--accept-empty-data`, and store the locations that a service has given up. */
export const EMPTY_DATA_LEVEL = 23;
/** From this level on, stored files record the edits of the web UI, and those of any revision can be fetched. */
export const EDITS_LEVEL = 23;
/** From this level on, a stack can follow a git branch, a revision records its commit, and a node serves builds. */
export const FOLLOW_LEVEL = 23;
/** From this level on, an update may start its next batch ahead. An older manager would send traffic to those tasks. */
export const START_AHEAD_LEVEL = 23;
/** From this level on, all managers ask questions, and a commit's attempt records the consents that it lacks. */
export const QUESTIONS_LEVEL = 24;
/** From this level on, an app upgrade records which earlier images have run beside its own. */
export const CONCURRENT_IMAGES_LEVEL = 24;
/** From this level on, a node can ask Redis to save before a backup. */
export const MEMORY_SAVES_LEVEL = 24;
/** From this level on, encryption is required by default, so a stored `on` is a user's choice. */
export const REQUIRED_ENCRYPTION_LEVEL = 24;
