/**
 * Defines the WAL receiver of a database: the service that streams the write-ahead log into a spool volume on another
 * node, from where it is shipped to the backup target. Covers its node, its service and its password. Pure.
 */
import { createHash } from 'node:crypto';
import { swarmError } from '../../../../lib/errors.js';
import { ARCHIVE_LEVEL } from '../../../../model/features/table.js';
import { suitsPlatforms } from '../../../../model/image/platform.js';
import { ARCHIVE_LABEL, areReceiversOff } from '../../../../model/labels.js';
import { storedNetworks } from '../../../../model/network/needs.js';
import { isLeaving } from '../../../../model/node/reboot.js';
import { fitsPlacement } from '../../../../model/service/placement.js';
import { containerName } from '../../../../model/task/name.js';
import { isReceiver, SPOOL } from '../../../../model/volume/archive.js';
import { hasStore, reservedFor } from '../../../../model/volume/target-passwords.js';
import { makeSecret } from '../../../../proto/objects.js';
import type {
  ArchiveStatus,
  BackupTarget,
  Node,
  Secret,
  Service,
  ServiceSpec,
  Task,
  Volume,
} from '../../../../proto/types.js';
import { nodeLevel } from '../../../rules/objects/levels.js';
import { readSpec } from '../../../rules/specs/service-writes.js';
import { serves } from '../../../rules/tasks/task.js';
import { statusOf } from '../../../rules/volumes/archive-status.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import type { Archiver, ReceiverPlan, Report } from '../driver.js';
import { first } from '../nodes.js';

/** Holds a digest of all settings that the service was created with. If they change, the service is recreated. */
const PLAN_LABEL = `${ARCHIVE_LABEL}.plan`;
const PASSWORD_FILE = 'password';

const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 12);

/**
 * Returns the name of the receiver's service and secret. A volume id may be too long for a name, or have invalid
 * characters, and is then shortened and hashed.
 */
export function receiverName(volumeId: string): string {
  const isPlain = /^[a-z\d][a-z\d_-]{0,38}[a-z\d]$/.test(volumeId);
  const readable = volumeId.replace(/[^a-z\d_]+/gi, '-').slice(0, 27);
  return `swarm-archive-${isPlain ? volumeId : `${readable}-${digest(volumeId)}`}`;
}

/** A volume whose name contains the node id gets no volume record, so the spool does not pin the receiver to a node. */
export const spoolName = (volumeId: string, nodeId: string): string => `${receiverName(volumeId)}-${nodeId}`;

/** Returns the name by which the database knows the receiver. */
export const sessionName = ({ chain, node_id }: ArchiveStatus): string => `${chain}-${node_id}`;

/** Returns the id of the volume whose receiver this service or secret belongs to, if any. */
export const ownerOf = ({ spec: { name, labels } }: Service | Secret): string | undefined => {
  const id = labels[ARCHIVE_LABEL];
  return id !== undefined && isReceiver(labels) && name === receiverName(id) ? id : undefined;
};

export function receiverOf(view: StoreView, volumeId: string): { service?: Service; secret?: Secret } {
  const name = receiverName(volumeId);
  const [service, secret] = [view.services.byName(name), view.secrets.byName(name)];
  return {
    ...(service && ownerOf(service) === volumeId && { service }),
    ...(secret && ownerOf(secret) === volumeId && { secret }),
  };
}

/** Returns the next step in removing the receiver: first the service, and then its password. */
export function receiverRemoval(view: StoreView, volumeId: string): StoreChange[] {
  const { service, secret } = receiverOf(view, volumeId);
  if (service) return [{ action: 'remove', kind: 'service', object: service }];
  return secret ? [{ action: 'remove', kind: 'secret', object: secret }] : [];
}

export const passwordSecret = (id: string, volumeId: string, password: string): Secret =>
  makeSecret({
    id,
    spec: { name: receiverName(volumeId), labels: { [ARCHIVE_LABEL]: volumeId }, data: Buffer.from(password) },
  });

/** Returns the tasks of the volume's receivers on a node, including those of removed receivers. */
export function receiversOn(view: StoreView, volumeId: string, nodeId: string): Task[] {
  const name = receiverName(volumeId);
  return [...view.tasks.byNode(nodeId)].filter(({ service_name }) => service_name === name);
}

/**
 * Chooses the receiver's node: a node other than the database's, if one is eligible. The receiver stays where it is,
 * unless that is the database's node. Throws ARCHIVE_FAILED.
 */
export function nodeForReceiver(view: StoreView, volume: Volume, database: Task, target: BackupTarget): Node {
  const status = statusOf(volume);
  const service = view.services.get(database.service_id);
  const isForManagers = reservedFor(view, target) !== undefined;
  const hasReceiver = ({ id }: Node): boolean => receiversOn(view, volume.id, id).some((task) => serves(task, view));
  const isFit = (node: Node): boolean =>
    node.status.state === 'ready' &&
    (node.spec.availability === 'active' || hasReceiver(node)) &&
    nodeLevel(node) >= ARCHIVE_LEVEL &&
    suitsPlatforms(database.spec.placement?.platforms ?? [], node) &&
    (hasStore(node) || !isForManagers) &&
    (node.id === database.node_id || !areReceiversOff(node.spec.labels)) &&
    !status.left_nodes.includes(node.id);
  // The receiver's node gets all data and the target's password. The service's own nodes and the managers are already
  // trusted with these, so they are preferred.
  const rank = (node: Node): number[] =>
    [
      node.spec.availability === 'drain',
      isLeaving(node),
      node.id === database.node_id,
      node.id !== status.node_id,
      !(service && fitsPlacement(node, service)),
      !hasStore(node),
    ].map(Number);
  const node = first([...view.nodes.values()].filter(isFit), rank);
  if (node) return node;
  throw swarmError('ARCHIVE_FAILED', {
    why: 'no node can run its WAL receiver. It needs one that is ready and active',
  });
}

export interface ReceiverFacts {
  volumeId: string;
  status: ArchiveStatus;
  database: Task;
  report: Report;
  secret: Secret;
}

/**
 * The receiver connects to one task, by that task's own name. So no other copy of the data ever writes into this WAL
 * history, whatever the service's name resolves to.
 */
function planOf({ status, database, report }: ReceiverFacts): Omit<ReceiverPlan, 'from'> {
  const { port, logBytes, segmentBytes } = report;
  return {
    name: sessionName(status),
    host: containerName(database),
    passwordFile: `/run/secrets/${PASSWORD_FILE}`,
    folder: `${SPOOL}/${status.chain}`,
    port,
    logBytes,
    segmentBytes,
  };
}

const planDigest = (facts: ReceiverFacts): string => digest(JSON.stringify([planOf(facts), facts.secret.id]));

export function receiverSpec(archiver: Archiver, facts: ReceiverFacts): ServiceSpec {
  const { volumeId, status, database, secret } = facts;
  const { image, pull_options, never_pull } = database.spec.container_spec;
  const name = receiverName(volumeId);
  return readSpec({
    name,
    labels: { [ARCHIVE_LABEL]: volumeId, [PLAN_LABEL]: planDigest(facts) },
    mode: { replicated: { replicas: 1 } },
    endpoint_spec: { mode: 'dnsrr' },
    task_template: {
      container_spec: {
        image,
        pull_options,
        never_pull,
        command: archiver.receiver({ ...planOf(facts), from: status.next_segment }),
        // The spool volume belongs to root.
        user: '0:0',
        capability_drop: ['ALL'],
        read_only: true,
        stop_signal: 'SIGTERM',
        healthcheck: { test: ['NONE'] },
        mounts: [{ type: 'volume', source: spoolName(volumeId, '{{.Node.ID}}'), target: SPOOL }],
        secrets: [
          { secret_id: secret.id, secret_name: name, file: { name: PASSWORD_FILE, uid: '0', gid: '0', mode: 0o400 } },
        ],
      },
      networks: storedNetworks(database.spec).map(({ target }) => ({ target })),
      placement: { constraints: [`node.id==${status.node_id}`] },
    },
  });
}

export const isMadeFor = ({ spec }: Service, facts: ReceiverFacts): boolean =>
  spec.labels[PLAN_LABEL] === planDigest(facts);

/** Returns why the database has no connection from the receiver. */
export function whyAbsent(view: StoreView, volumeId: string): string {
  const name = receiverName(volumeId);
  const { service } = receiverOf(view, volumeId);
  const tasks = service ? [...view.tasks.byService(service.id)] : [];
  if (tasks.some(({ status }) => status.state === 'running'))
    return `its WAL receiver is not connected to the database. "swarm service logs ${name}" says why`;
  const error = tasks.findLast(({ status }) => status.err !== '')?.status.err;
  return `its WAL receiver, the service ${name}, does not run${error === undefined ? '' : `: ${error}`}`;
}
