/** Resolves a user's reference (an id, a name or an id prefix) to a stored object. */
import { swarmError } from '../../../lib/errors.js';
import { mapLazily } from '../../../lib/listing.js';
import { suggestIds, suggestName } from '../../../lib/suggestion.js';
import { formatContainerName, mayReferToTask, formatTaskName } from '../../../model/task/name.js';
import type {
  AlertChannel,
  BackupTarget,
  Cluster,
  Config,
  DnsZone,
  Grant,
  Network,
  Node,
  Secret,
  Service,
  Task,
} from '../../../proto/types.js';
import { isPayloadListed } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import type { ReadonlyTable } from '../../store/object-table.js';

interface Identified {
  id: string;
}

/**
 * Finds the object that `ref` refers to, as Docker does: by id, else by name, else by id prefix. Two equally good
 * matches are an error, never a guess.
 */
function resolve<T extends Identified>(
  kind: string,
  ref: string,
  byId: T | undefined,
  all: Iterable<T>,
  getName: (object: T) => string,
  getState?: (object: T) => string,
): T {
  if (ref === '')
    throw swarmError('MISSING_FIELD', {
      field: `${kind} reference`,
      expected: 'an id, a name or the beginning of an id',
    });
  if (byId) return byId;
  const named: T[] = [];
  const prefixed: T[] = [];
  const candidates = [...all];
  for (const object of candidates) {
    if (getName(object) === ref) named.push(object);
    else if (object.id.startsWith(ref)) prefixed.push(object);
  }
  const matches = named.length > 0 ? named : prefixed;
  if (matches.length > 1) {
    const described = matches.map((object) => ({ id: object.id, name: getName(object), state: getState?.(object) }));
    throw swarmError('AMBIGUOUS', { kind, ref, count: matches.length }, { suggestion: suggestIds(ref, described) });
  }
  const match = matches[0];
  if (match) return match;
  throw swarmError('NOT_FOUND', { kind, ref }, { suggestion: suggestName(ref, mapLazily(candidates, getName)) });
}

type NamedTable<T> = ReadonlyTable<T> & { byName(name: string): T | undefined };

function resolveNamed<T extends Identified & { spec: { name: string } }>(
  kind: string,
  table: NamedTable<T>,
  ref: string,
): T {
  return resolve(kind, ref, table.get(ref) ?? table.byName(ref), table.values(), ({ spec }) => spec.name);
}

/**
 * Leaves out the internal secrets and configs that lists do not show (`isPayloadListed`; a "payload" is a secret or
 * config).
 */
function resolveSecretOrConfig<T extends Secret | Config>(kind: string, table: NamedTable<T>, ref: string): T {
  const exact = [table.get(ref), table.byName(ref)].find(
    (secretOrConfig) => secretOrConfig && isPayloadListed(secretOrConfig),
  );
  const candidates = exact ? [] : [...table.values()].filter(isPayloadListed);
  return resolve(kind, ref, exact, candidates, ({ spec }) => spec.name);
}

export function requireCluster(view: StoreView): Cluster {
  const cluster = view.cluster();
  if (!cluster) throw swarmError('NOT_FOUND', { kind: 'cluster', ref: 'default' });
  return cluster;
}

export const resolveService = (view: StoreView, ref: string): Service => resolveNamed('service', view.services, ref);
export const resolveSecret = (view: StoreView, ref: string): Secret =>
  resolveSecretOrConfig('secret', view.secrets, ref);
export const resolveConfig = (view: StoreView, ref: string): Config =>
  resolveSecretOrConfig('config', view.configs, ref);
export const resolveNetwork = (view: StoreView, ref: string): Network => resolveNamed('network', view.networks, ref);
export const resolveAlertChannel = (view: StoreView, ref: string): AlertChannel =>
  resolveNamed('alert channel', view.alertChannels, ref);
export const resolveDnsZone = (view: StoreView, ref: string): DnsZone => resolveNamed('DNS zone', view.dnsZones, ref);
export const resolveBackupTarget = (view: StoreView, ref: string): BackupTarget =>
  resolveNamed('backup target', view.backupTargets, ref);

/** Returns the grant (the record of a user's certificate or sign-in) with this id, or all grants with this name. */
export function resolveGrants(grants: readonly Grant[], ref: string, kind: string): Grant[] {
  const byId = grants.find(({ id }) => id === ref);
  const named = grants.filter(({ name }) => name === ref);
  return !byId && named.length > 0 ? named : [resolve(kind, ref, byId, grants, ({ name }) => name)];
}

/** Also finds a node by its hostname if it has another name, since clients of Docker know it by the hostname. */
export function resolveNode(view: StoreView, ref: string): Node {
  const byId = view.nodes.get(ref);
  if (byId) return byId;
  const matchesAnyNode = (getName: (node: Node) => string): boolean =>
    [...view.nodes.values()].some((one) => getName(one) === ref);
  const getName = !matchesAnyNode(getNodeName) && matchesAnyNode(getHostname) ? getHostname : getNodeName;
  return resolve('node', ref, undefined, view.nodes.values(), getName, formatNodeState);
}

/**
 * Finds a task. A name refers to the current task of its slot: the newest task that is desired to run, else the newest.
 * A name never refers to an earlier task of the slot, or to one that an update has only prepared for a later start.
 * Those are found by id. The name of a task's container, its id, or at least 12 digits of that id also refer to the
 * task.
 */
export function resolveTask(view: StoreView, ref: string): Task {
  const exact = view.tasks.get(ref) ?? [...view.tasks.values()].find((task) => matchesContainer(task, ref));
  if (exact) return exact;
  const named = [...view.tasks.values()].filter(
    (task) => mayReferToTask(ref, task) && formatTaskName(task) === ref && !task.prepared_ahead,
  );
  const desiredTasks = named.filter(({ desired_state: desired }) => desired === 'ready' || desired === 'running');
  const newest = (desiredTasks.length > 0 ? desiredTasks : named).reduce<Task | undefined>(
    (a, b) => (a && a.created_at >= b.created_at ? a : b),
    undefined,
  );
  return resolve('task', ref, newest, view.tasks.values(), formatTaskName);
}

function matchesContainer(task: Task, ref: string): boolean {
  if (mayReferToTask(ref, task) && formatContainerName(task) === ref) return true;
  return task.status.container_status?.container_id.startsWith(ref) === true && /^[0-9a-f]{12,64}$/.test(ref);
}

/** Returns the node's given name, else its hostname. */
export function getNodeName(node: Node): string {
  return node.spec.name || getHostname(node);
}

/**
 * Formats the state as `swarm node ls` shows it. The state distinguishes a reinstalled host's new node from its dead
 * former node.
 */
const formatNodeState = ({ status: { state } }: Node): string => state.charAt(0).toUpperCase() + state.slice(1);

const getHostname = (node: Node): string => node.description?.hostname ?? '';
