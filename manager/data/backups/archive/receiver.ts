/**
 * Defines the WAL receiver of a PostgreSQL database: a service that streams the WAL into a spool volume on another
 * node, from where it is shipped to backup storage (the "backup target"). This file chooses the receiver's node, and
 * builds its service and the secret with its password. A database is identified by the id of its data volume. Pure.
 */
import { createHash } from 'node:crypto';
import { swarmError } from '../../../../lib/errors.js';
import { supportsAnyPlatform } from '../../../../model/image/platform.js';
import { ARCHIVE_LABEL, areReceiversOff } from '../../../../model/labels.js';
import { listClusterNetworks } from '../../../../model/network/needs.js';
import { isAwayForReboot } from '../../../../model/node/reboot.js';
import { fitsPlacement } from '../../../../model/service/placement.js';
import { formatContainerName } from '../../../../model/task/name.js';
import { isWalReceiver, SPOOL_PATH } from '../../../../model/volume/archive.js';
import { isOrBecomesManager, findReservingTarget } from '../../../../model/volume/target-passwords.js';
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
import { toValidatedSpec } from '../../../rules/specs/service-writes.js';
import { isRunningAsDesired } from '../../../rules/tasks/task.js';
import { getArchiveStatus } from '../../../rules/volumes/archive-status.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import type { WalArchiver, ReceiverPlan, DatabaseReport } from '../driver.js';
import { pickBestNode } from '../nodes.js';

/**
 * A label of the receiver's service, with a digest of all settings that the service was created with (its "plan"). If
 * they change, the service is recreated.
 */
const PLAN_LABEL = `${ARCHIVE_LABEL}.plan`;
const PASSWORD_FILE = 'password';

const computeShortHash = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 12);

/**
 * Returns the name of the receiver's service and secret. A volume id may be too long for a name, or have invalid
 * characters, and is then shortened and hashed.
 */
export function getReceiverName(volumeId: string): string {
  const isValidInName = /^[a-z\d][a-z\d_-]{0,38}[a-z\d]$/.test(volumeId);
  const readable = volumeId.replace(/[^a-z\d_]+/gi, '-').slice(0, 27);
  return `swarm-archive-${isValidInName ? volumeId : `${readable}-${computeShortHash(volumeId)}`}`;
}

/**
 * Returns the name of the spool volume. It contains the node id, because the managers keep no record of a volume that
 * is named after its node. A volume with a record would pin the receiver to the node that has it.
 */
export const getSpoolVolumeName = (volumeId: string, nodeId: string): string =>
  `${getReceiverName(volumeId)}-${nodeId}`;

/**
 * Returns the name by which the database knows the receiver. `chain` is the id of the current unbroken history of WAL.
 */
export const getReceiverSessionName = ({ chain, node_id }: ArchiveStatus): string => `${chain}-${node_id}`;

/** Returns the id of the volume whose receiver this service or secret belongs to, if any. */
export const findReceiverVolumeId = ({ spec: { name, labels } }: Service | Secret): string | undefined => {
  const id = labels[ARCHIVE_LABEL];
  return id !== undefined && isWalReceiver(labels) && name === getReceiverName(id) ? id : undefined;
};

export function findReceiver(view: StoreView, volumeId: string): { service?: Service; secret?: Secret } {
  const name = getReceiverName(volumeId);
  const [service, secret] = [view.services.byName(name), view.secrets.byName(name)];
  return {
    ...(service && findReceiverVolumeId(service) === volumeId && { service }),
    ...(secret && findReceiverVolumeId(secret) === volumeId && { secret }),
  };
}

/** Returns the next step in removing the receiver: first the service, and then its password. */
export function buildReceiverRemoval(view: StoreView, volumeId: string): StoreChange[] {
  const { service, secret } = findReceiver(view, volumeId);
  if (service) return [{ action: 'remove', kind: 'service', object: service }];
  return secret ? [{ action: 'remove', kind: 'secret', object: secret }] : [];
}

export const createPasswordSecret = (id: string, volumeId: string, password: string): Secret =>
  makeSecret({
    id,
    spec: { name: getReceiverName(volumeId), labels: { [ARCHIVE_LABEL]: volumeId }, data: Buffer.from(password) },
  });

/** Returns the tasks of the volume's receivers on a node, including those of removed receivers. */
export function listReceiverTasks(view: StoreView, volumeId: string, nodeId: string): Task[] {
  const name = getReceiverName(volumeId);
  return [...view.tasks.byNode(nodeId)].filter(({ service_name }) => service_name === name);
}

/**
 * Chooses the receiver's node: a node other than the database's, if one is eligible. The receiver stays where it is,
 * unless that is the database's node. A node must not still have the spool of an earlier receiver (`left_nodes`).
 * Throws ARCHIVE_FAILED.
 */
export function chooseReceiverNode(view: StoreView, volume: Volume, database: Task, target: BackupTarget): Node {
  const status = getArchiveStatus(volume);
  const service = view.services.get(database.service_id);
  /** True if the target's password also protects the backups of the managers' state, so that no worker may get it. */
  const isPasswordForManagersOnly = findReservingTarget(view, target) !== undefined;
  const hasReceiver = ({ id }: Node): boolean =>
    listReceiverTasks(view, volume.id, id).some((task) => isRunningAsDesired(task, view));
  /** An administrator can keep the receivers of other nodes' databases off a node with a label (`areReceiversOff`). */
  const isEligible = (node: Node): boolean =>
    node.status.state === 'ready' &&
    (node.spec.availability === 'active' || hasReceiver(node)) &&
    supportsAnyPlatform(database.spec.placement?.platforms ?? [], node) &&
    (isOrBecomesManager(node) || !isPasswordForManagersOnly) &&
    (node.id === database.node_id || !areReceiversOff(node.spec.labels)) &&
    !status.left_nodes.includes(node.id);
  // The receiver's node gets all data and the target's password. The service's own nodes and the managers are already
  // trusted with these, so they are preferred. The criteria are in order of importance, and each one that is true
  // counts against a node.
  const rank = (node: Node): number[] =>
    [
      node.spec.availability === 'drain',
      isAwayForReboot(node),
      node.id === database.node_id,
      node.id !== status.node_id,
      !(service && fitsPlacement(node, service)),
      !isOrBecomesManager(node),
    ].map(Number);
  const node = pickBestNode([...view.nodes.values()].filter(isEligible), rank);
  if (node) return node;
  throw swarmError('ARCHIVE_FAILED', {
    why: 'no node can run its WAL receiver. It needs one that is ready and active',
  });
}

export interface ReceiverInput {
  volumeId: string;
  status: ArchiveStatus;
  database: Task;
  /** What the database has reported about itself, such as its port and the size of its WAL segments. */
  report: DatabaseReport;
  secret: Secret;
}

/**
 * The receiver connects to one task, by that task's own name. So no other copy of the data ever writes into this WAL
 * history, whatever the service's name resolves to.
 */
function buildReceiverPlan({ status, database, report }: ReceiverInput): Omit<ReceiverPlan, 'from'> {
  const { port, logBytes, segmentBytes } = report;
  return {
    name: getReceiverSessionName(status),
    host: formatContainerName(database),
    passwordFile: `/run/secrets/${PASSWORD_FILE}`,
    folder: `${SPOOL_PATH}/${status.chain}`,
    port,
    logBytes,
    segmentBytes,
  };
}

const computePlanDigest = (input: ReceiverInput): string =>
  computeShortHash(JSON.stringify([buildReceiverPlan(input), input.secret.id]));

export function buildReceiverSpec(archiver: WalArchiver, input: ReceiverInput): ServiceSpec {
  const { volumeId, status, database, secret } = input;
  const { image, pull_options, never_pull } = database.spec.container_spec;
  const name = getReceiverName(volumeId);
  return toValidatedSpec({
    name,
    labels: { [ARCHIVE_LABEL]: volumeId, [PLAN_LABEL]: computePlanDigest(input) },
    mode: { replicated: { replicas: 1 } },
    endpoint_spec: { mode: 'dnsrr' },
    task_template: {
      container_spec: {
        image,
        pull_options,
        never_pull,
        command: archiver.buildReceiverCommand({ ...buildReceiverPlan(input), from: status.next_segment }),
        // The spool volume belongs to root.
        user: '0:0',
        capability_drop: ['ALL'],
        read_only: true,
        stop_signal: 'SIGTERM',
        healthcheck: { test: ['NONE'] },
        mounts: [{ type: 'volume', source: getSpoolVolumeName(volumeId, '{{.Node.ID}}'), target: SPOOL_PATH }],
        secrets: [
          { secret_id: secret.id, secret_name: name, file: { name: PASSWORD_FILE, uid: '0', gid: '0', mode: 0o400 } },
        ],
      },
      networks: listClusterNetworks(database.spec).map(({ target }) => ({ target })),
      placement: { constraints: [`node.id==${status.node_id}`] },
    },
  });
}

export const isReceiverUpToDate = ({ spec }: Service, input: ReceiverInput): boolean =>
  spec.labels[PLAN_LABEL] === computePlanDigest(input);

/** Returns why the database has no connection from the receiver. */
export function explainReceiverAbsence(view: StoreView, volumeId: string): string {
  const name = getReceiverName(volumeId);
  const { service } = findReceiver(view, volumeId);
  const tasks = service ? [...view.tasks.byService(service.id)] : [];
  if (tasks.some(({ status }) => status.state === 'running'))
    return `its WAL receiver is not connected to the database. "swarm service logs ${name}" says why`;
  const error = tasks.findLast(({ status }) => status.err !== '')?.status.err;
  return `its WAL receiver, the service ${name}, does not run${error === undefined ? '' : `: ${error}`}`;
}
