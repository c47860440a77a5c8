/** The labels that the swarm sets or interprets. It is either "sealed" or plain. */

/** Marks everything that belongs to a stack. */
export const STACK_LABEL = 'com.docker.stack.namespace';
/** The image as the stack file names it. The service itself may name it with a digest. */
export const STACK_IMAGE_LABEL = 'com.docker.stack.image';
/**
 * Marks the job that implements the stack file key `x-pre-deploy`: a command that must succeed before a service is
 * updated. The value is the name of the service that has this key.
 */
export const PRE_DEPLOY_LABEL = 'swarm-ts.stack.pre-deploy';
/** On a secret or config whose data has placeholders: the names of these stored variables, separated by commas. */
export const VARIABLES_LABEL = 'swarm-ts.stack.variables';
/** Marks the secret of a stored variable that is not sealed. */
export const PLAIN_VARIABLE_LABEL = 'swarm-ts.variable.plain';
/** On a container: the names of its environment variables that contain values of stored variables, as a JSON list. */
export const SEALED_ENV_LABEL = 'swarm-ts.sealed.env';
/** Marks a container whose command or health check contains the value of a stored variable. */
export const SEALED_COMMAND_LABEL = 'swarm-ts.sealed.command';
/** Marks what `stack restore --as` has created. The value is the name of the original stack. */
export const COPY_LABEL = 'swarm-ts.stack.copy-of';
/** On a service of such a copy: the ports to which the original's routes lead, separated by commas. */
export const COPY_ROUTED_PORTS_LABEL = 'swarm-ts.stack.copy-routed-ports';
/** The same for the targets of the original's published TCP ports. */
export const COPY_PUBLISHED_PORTS_LABEL = 'swarm-ts.stack.copy-published-ports';
/**
 * Gives a service HTTP routes, for clients that know only Docker's options. The value lists the routes in their short
 * form.
 */
export const ROUTE_LABEL = 'swarm-ts.route';
/**
 * Marks the service that receives a PostgreSQL database's WAL, and its secret. The value is the id of the database's
 * volume.
 */
export const ARCHIVE_LABEL = 'swarm-ts.archive';
/** On the service that runs a PostgreSQL standby, and on its secret: the id of the volume. */
export const STANDBY_LABEL = 'swarm-ts.standby';
/** On a standby's service, which belongs to no stack: the stack of its primary. */
export const STANDBY_STACK_LABEL = 'swarm-ts.standby.stack';

/** Returns the stack of a service, or for a standby the stack of its primary. Returns "" if there is none. */
export const readStackLabel = (labels: Readonly<Record<string, string>>): string =>
  labels[STACK_LABEL] ?? labels[STANDBY_STACK_LABEL] ?? '';

/** A node with this label and the value "off" runs no WAL receiver for the database of another node. */
export const RECEIVERS_LABEL = 'swarm.archive';

export const areReceiversOff = (labels: Record<string, string>): boolean =>
  labels[RECEIVERS_LABEL]?.toLowerCase() === 'off';

/**
 * A service with this label and the value "off" allows no access to its containers through the managers, as with `swarm
 * exec`.
 */
export const EXEC_LABEL = 'swarm.exec';

export const isExecOff = (labels: Record<string, string>): boolean => labels[EXEC_LABEL]?.toLowerCase() === 'off';

/** With the value "off" on a service or on the swarm, the event history keeps no log lines of failed tasks. */
export const LAST_LINES_LABEL = 'swarm.last-lines';

export const areLastLinesOff = (labels: Record<string, string>): boolean =>
  labels[LAST_LINES_LABEL]?.toLowerCase() === 'off';

/** On a service: host paths, separated by commas, below which all nodes have the same files. */
export const SHARED_PATHS_LABEL = 'swarm.shared-paths';

/** On a service: "wait" or "empty", as `x-on-loss` for its host folders on shared storage. */
export const ON_LOSS_LABEL = 'swarm.on-loss';

/** On a service: mount targets, separated by commas, that several servers may write to at once. */
export const MULTI_WRITER_LABEL = 'swarm.multi-writer';

/**
 * A label of a service or its containers. It lists, with commas, the mount paths of anonymous volumes that are only
 * caches, so that their data may be lost.
 */
export const CACHE_LABEL = 'swarm.cache-volumes';

/** On a service: mount targets, separated by commas, whose host folders outside the project are backed up. */
export const BACKUP_INCLUDE_LABEL = 'swarm.backup-include';
/** On a service: mount targets, separated by commas, whose data the backups of its stack leave out. */
export const BACKUP_EXCLUDE_LABEL = 'swarm.backup-exclude';

/** On a service: "true" or "false", whether a newer image may convert its data. Without it, the mounts decide. */
export const CONVERTS_DATA_LABEL = 'swarm.converts-data';

/** On a service: "true" if each of its app upgrades is first tried on a copy of its stack. */
export const REHEARSE_LABEL = 'swarm.rehearse';

/** On a service: the name of its quorum group, or "false". */
export const QUORUM_LABEL = 'swarm.quorum';

/** Begins the labels of a service that set the policies of its volumes, such as "swarm.volume.data.shared". */
export const VOLUME_LABEL_PREFIX = 'swarm.volume.';

/** On a service: the names of its labels that come from keys of its stack file, separated by commas. */
export const DERIVED_LABELS_LABEL = 'swarm-ts.stack.derived-labels';

/** Has no effect. A service that an earlier release has given it keeps it, so that its redeploy changes nothing. */
export const RETIRED_ROLLBACK_LABEL = 'swarm-ts.update.explicit-rollback';

/** On a service: "off" for no alerts. It is also the prefix of the other labels that configure alerts. */
export const ALERTS_LABEL = 'swarm.alerts';

/** For filters: `key` matches a label with that name, and `key=value` a label with that name and value. */
export function hasLabel(labels: Record<string, string>, filter: string): boolean {
  const separator = filter.indexOf('=');
  if (separator < 0) return Object.hasOwn(labels, filter);
  return labels[filter.slice(0, separator)] === filter.slice(separator + 1);
}

/** Returns the name that a service has in its stack file. */
export const stripStackPrefix = (stack: string, name: string): string =>
  name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
