/**
 * The feature levels at which the behaviour of managers and nodes has changed, oldest first. Code compares them with the
 * level of the cluster or of a node. What users can request is in table.ts.
 */

/** From this level on, the store knows where the data of volumes is. */
export const VOLUMES_LEVEL = 2;
/** From this level on, services and stacks have revisions, and the leader carries out deploys. */
export const REVISIONS_LEVEL = 3;
/**
 * From this level on, the store has incidents (the records of alerts), and all managers keep the history of events and
 * of resource use.
 */
export const MONITORING_LEVEL = 3;
/** From this level on, a node can use extensions of the ingress network: networks that add addresses to it. */
export const EXTENSIONS_LEVEL = 5;
/** From this level on, a node runs a proxy for the routes of services. */
export const ROUTES_LEVEL = 7;
/**
 * From this level on, a node keeps the marks of volumes (ids that identify the true copy), and stores empty or much
 * smaller backups apart from the good ones.
 */
export const MARKS_LEVEL = 8;
/** From this level on, the leader records each time that the swarm had no leader. */
export const OUTAGES_LEVEL = 9;
/**
 * From this level on, a deploy has a name, and the leader watches for failures after its tasks have started ("faults"):
 * in the HTTP responses of its routes, and during its first minutes.
 */
export const FAULTS_LEVEL = 9;
/**
 * From this level on, a task says whether a user with the limited role `deploy` has deployed it, and its node checks
 * such a task.
 */
export const CONFINEMENT_LEVEL = 9;
/** From this level on, the store records whether workers have received the password of a backup target. */
export const PASSWORDS_LEVEL = 9;
/** From this level on, a node keeps the log lines of its tasks, and searches them. */
export const KEPT_LOGS_LEVEL = 9;
/** From this level on, nodes remove the built images that are no longer needed. */
export const BUILD_CLEANUP_LEVEL = 9;
/** From this level on, a proxy applies the rules of routes, and shows maintenance pages. */
export const ROUTE_RULES_LEVEL = 10;
/** From this level on, a node reports its boot id, and the leader prepares reboots. */
export const REBOOT_LEVEL = 10;
/** From this level on, a restore can go back to a point in time. */
export const POINT_IN_TIME_LEVEL = 11;
/** From this level on, the store records that the test of a restore has failed. */
export const RESTORE_TESTS_LEVEL = 11;
/** From this level on, a node stores base backups, and the WAL of a database. */
export const ARCHIVE_LEVEL = 11;
/**
 * From this level on, a node reports which sources of bind mounts it has, and the store knows where tasks have written.
 */
export const HOST_PATHS_LEVEL = 12;
/** From this level on, a node reports the anonymous volumes of its tasks. */
export const ANONYMOUS_VOLUMES_LEVEL = 12;
/** From this level on, nodes probe the network paths to each other. */
export const PATHS_LEVEL = 12;
/** From this level on, a deploy uploads the local files that its stack file mounts. */
export const PROJECT_FILES_LEVEL = 12;
/** From this level on, a node records and checks how far the WAL of a database reaches. */
export const WAL_VERIFICATION_LEVEL = 13;
/**
 * From this level on, a service that is no longer restricted by the role `deploy` records which host names a user with
 * that role has given its routes.
 */
export const UNAPPROVED_HOSTS_LEVEL = 13;
/**
 * From this level on, the record of a volume says which programs have mounted it, and at which paths (its "purposes").
 */
export const PURPOSES_LEVEL = 13;
/** From this level on, a node keeps the backups that belong to the backup of a whole stack. */
export const BACKUP_SETS_LEVEL = 13;
/** From this level on, a node can promote the standby of a database. */
export const STANDBY_LEVEL = 14;
/** From this level on, the leader can promote a lagging standby. */
export const FORCED_FAILOVER_LEVEL = 15;
/** From this level on, tasks get quick checks. An older manager would drop the field that asks for them. */
export const QUICK_CHECKS_LEVEL = 16;
/**
 * From this level on, a new task stays `starting` until it listens on the ports of its HTTP routes. An older manager
 * would hide such a task from the other tasks.
 */
export const PORT_CHECKS_LEVEL = 16;
/** From this level on, a deploy can convert folders of hosts to volumes. */
export const CONVERSION_LEVEL = 16;
/**
 * From this level on, a revision records the files of the local folders that its deploy has uploaded, and a node can
 * roll a folder back to them.
 */
export const FOLDER_VERSIONS_LEVEL = 16;
/** From this level on, a node that cannot pull an image gets a copy from another node. */
export const PULLS_LEVEL = 17;
/** From this level on, a revision says which files its deploy has read. */
export const SOURCES_LEVEL = 17;
/**
 * From this level on, a rollback does not run a database migration again, even if the migration is an ordinary service
 * instead of a job. An older leader would start it.
 */
export const MIGRATION_SERVICES_LEVEL = 17;
/** From this level on, a deploy that moves HTTP routes between services switches them only once its new tasks run. */
export const FORMER_ROUTES_LEVEL = 17;
/** From this level on, the removal of a stack can be undone. */
export const REMOVALS_LEVEL = 17;
/**
 * From this level on, nodes report which services have written to which directories, and services have a number that
 * orders these reports.
 */
export const WRITE_RECORDS_LEVEL = 18;
/** From this level on, the status of a node that is down says whether its host answers. */
export const HOST_REACHABLE_LEVEL = 19;
/** From this level on, the record of a volume says when a user has last replaced its data. */
export const REPLACEMENTS_LEVEL = 20;
/**
 * From this level on, a specification says whether its update order (start-first or stop-first) was chosen by the user,
 * or is a default.
 */
export const UNSET_ORDER_LEVEL = 20;
/** From this level on, a task records which member of a clustered data store its stop waits for. */
export const QUORUM_LEVEL = 20;
/** From this level on, the store knows which variables of an imported file were removed. */
export const REMOVED_VARIABLES_LEVEL = 21;
/** From this level on, a volume belongs to the stack that has created it, and removed stacks reserve their routes. */
export const OWNERS_LEVEL = 21;
/** From this level on, the heartbeat period grows with the cluster from 100 nodes on. */
export const HEARTBEAT_BUDGET_LEVEL = 21;
/** From this level on, the images of HAProxy and restic are pinned, and a proxy can start from a copy of its image. */
export const SYSTEM_IMAGES_LEVEL = 21;
/**
 * From this level on, every manager relays the machine-readable fields of a node's network report. An older manager
 * drops these fields.
 */
export const CODED_FACTS_LEVEL = 21;
/**
 * From this level on, a rolling update prepares the tasks of its next batch in advance, without starting them. An older
 * leader would start those tasks at once.
 */
export const PREPARE_AHEAD_LEVEL = 21;
/** From this level on, the store records that a copy of a volume says that it was replaced. */
export const SUCCESSORS_LEVEL = 22;
/** From this level on, these sources include the git repository. */
export const REPOSITORIES_LEVEL = 22;
/** From this level on, the managers store the files of deploys. */
export const DEFINITIONS_LEVEL = 22;
/** From this level on, write records say whether a file has changed, and consent names its directories. */
export const WRITE_EVIDENCE_LEVEL = 22;
/** From this level on, a task says that the other users of its tmpfs volumes may be moved to its node. */
export const TMPFS_GROUPS_LEVEL = 22;
/** From this level on, the record of a volume counts what its backups upload. */
export const UPLOADS_LEVEL = 22;
/** From this level on, a node keeps private copies for the backup method `freeze`. */
export const FREEZE_LEVEL = 22;
/** From this level on, a node gives a container its task's `default_hostname`. */
export const HOSTNAMES_LEVEL = 22;
/** From this level on, a replaced task may be draining. An older manager would stop it at the usual time. */
export const DRAINING_LEVEL = 22;
/** From this level on, the leader checks and renews those pins, and a node's proxy can get a new image ahead of others. */
export const IMAGE_RENEWALS_LEVEL = 22;
/** From this level on, the store records app upgrades. An older leader would not wait for their backup. */
export const APP_UPGRADES_LEVEL = 23;
/** From this level on, the store records why the data of a backup may be older than the backup. */
export const BACKUP_AGE_LEVEL = 23;
/** From this level on, a service records how its stack reads env files. */
export const ENV_FILE_DIALECT_LEVEL = 23;
/** From this level on, all managers know `--accept-empty-data`, and store the locations that a service has given up. */
export const EMPTY_DATA_LEVEL = 23;
/** From this level on, stored files record the edits of the web UI, and those of any revision can be fetched. */
export const EDITS_LEVEL = 23;
/** From this level on, a proxy can redirect to another path, and reach tasks by HTTPS. */
export const HTTPS_TASKS_LEVEL = 23;
/** From this level on, a stack can follow a git branch, a revision records its commit, and a node serves builds. */
export const FOLLOW_LEVEL = 23;
/** From this level on, an update may start its next batch ahead. An older manager would send traffic to those tasks. */
export const START_AHEAD_LEVEL = 23;
/**
 * From this level on, a backup set may lack volumes. An older version would take such a set for a complete one, but
 * refuses every set of a higher level than its own.
 */
export const PARTIAL_SETS_LEVEL = 23;
/** From this level on, the volumes of a task share one backup. An older leader would store only the first of them. */
export const JOINT_BACKUPS_LEVEL = 23;
/** From this level on, a node can tell how much of a backup is logs. */
export const LOG_SIZES_LEVEL = 23;
/** From this level on, a service records which of its mounts have a database's files. */
export const DATABASE_MOUNTS_LEVEL = 23;
/** From this level on, all managers ask questions, and a commit's attempt records the consents that it lacks. */
export const QUESTIONS_LEVEL = 24;
/** From this level on, an app upgrade records which earlier images have run beside its own. */
export const CONCURRENT_IMAGES_LEVEL = 24;
/** From this level on, a node can ask Redis to save before a backup. */
export const MEMORY_SAVES_LEVEL = 24;
/** From this level on, encryption is required by default, so a stored `on` is a user's choice. */
export const REQUIRED_ENCRYPTION_LEVEL = 24;
