/** Defines the service that runs a database's standby, its volume and its password. Pure. */
import { createHash } from 'node:crypto';
import { newId, newTokenSecret } from '../../../lib/id.js';
import type { Millis } from '../../../lib/clock.js';
import type { Random } from '../../../lib/random.js';
import { isUsersPath } from '../../../model/host-paths/binds.js';
import { readStackLabel, STANDBY_LABEL, STANDBY_STACK_LABEL } from '../../../model/labels.js';
import { storedNetworks } from '../../../model/network/needs.js';
import { withCopiesOnly } from '../../../model/project/mounts.js';
import { usedReferences } from '../../../model/variables/placeholders.js';
import { lastingName } from '../../../model/volume/names.js';
import { cloneVolume, standbyName, isStandby } from '../../../model/volume/standby.js';
import { makeSecret, sameMessage } from '../../../proto/objects.js';
import type { Mount, Secret, Service, ServiceSpec, Task, Volume } from '../../../proto/types.js';
import { creation, readSpec } from '../../rules/specs/service-writes.js';
import { hasEnded } from '../../rules/tasks/task.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { standbyProgram } from './postgres/server.js';
import { standbyOf } from './record.js';

/** Holds a digest of all settings that the service was created with. If they change, the service is recreated. */
const PLAN_LABEL = `${STANDBY_LABEL}.plan`;
const PASSWORD_FILE = 'password';

/** Returns the id of the volume whose standby this service or secret belongs to, if any. */
export const ownerOf = ({ spec: { name, labels } }: Service | Secret): string | undefined =>
  isStandby(labels) && name.startsWith(standbyName('')) ? labels[STANDBY_LABEL] : undefined;

/** Returns the standby's tasks on a node, including those of a removed service. */
export const standbyTasks = (view: StoreView, id: string, nodeId: string): Task[] =>
  [...view.tasks.byNode(nodeId)].filter(({ service_name }) => service_name === standbyName(id));

export const dataMountOf = (task: Task, { name }: Volume): Mount | undefined =>
  task.spec.container_spec.mounts.find(({ type, source }) => type === 'volume' && lastingName(source, task) === name);

export function passwordOf(view: StoreView, id: string): string | undefined {
  const secret = view.secrets.byName(standbyName(id));
  return secret && Buffer.from(secret.spec.data).toString();
}

/** Returns the next step in removing the volume's former standbys: first a service, and then its password. */
export function serviceRemoval(view: StoreView, volumeId: string): StoreChange[] {
  const volume = view.volumes.get(volumeId);
  const needed = standbyName(volume?.standby?.id ?? '');
  const isNeedless = (object: Service | Secret): boolean => ownerOf(object) === volumeId && object.spec.name !== needed;
  const service = [...view.services.values()].find(isNeedless);
  if (service) return [{ action: 'remove', kind: 'service', object: service }];
  return [...view.secrets.values()].filter(isNeedless).map((object) => ({ action: 'remove', kind: 'secret', object }));
}

interface Source {
  volume: Volume;
  primary: Task;
  port: number;
}

/**
 * Returns the next step toward a standby service that matches the primary. The service is recreated and never updated,
 * so that no two tasks share its data.
 */
export function serviceUpkeep(view: StoreView, source: Source, now: Millis, random: Random): StoreChange[] {
  const { id, node_id } = standbyOf(source.volume);
  if (id === '') return [];
  const name = standbyName(id);
  const [service, secret] = [view.services.byName(name), view.secrets.byName(name)];
  if (!secret) {
    const spec = { name, labels: { [STANDBY_LABEL]: source.volume.id }, data: Buffer.from(newTokenSecret(random)) };
    return [{ action: 'create', kind: 'secret', object: makeSecret({ id: newId(random), spec }) }];
  }
  const spec = standbySpec(source, secret);
  // The digest also changes when a new version adds a field, so the templates are compared too.
  if (
    service &&
    (service.spec.labels[PLAN_LABEL] === spec.labels[PLAN_LABEL] ||
      sameMessage(service.spec.task_template, spec.task_template))
  )
    return [];
  if (service) return [{ action: 'remove', kind: 'service', object: service }];
  if (!standbyTasks(view, id, node_id).every(hasEnded)) return [];
  return creation({ view, now }, newId(random), spec, { author: '', confinement: source.primary.confinement });
}

function standbySpec({ volume, primary, port }: Source, secret: Secret): ServiceSpec {
  const { id, node_id } = standbyOf(volume);
  const { container_spec: container, resources } = primary.spec;
  const { image, pull_options, never_pull, user, groups, shm_size, ulimits, configs } = container;
  const plan = { id, host: `tasks.${primary.service_name}`, port, passwordFile: `/run/secrets/${PASSWORD_FILE}` };
  const file = { name: PASSWORD_FILE, uid: '0', gid: '0', mode: 0o444 };
  const { source = '', target = '' } = dataMountOf(primary, volume) ?? {};
  const program = standbyProgram(container, plan);
  const spec = readSpec({
    name: standbyName(id),
    mode: { replicated: { replicas: 1 } },
    endpoint_spec: { mode: 'dnsrr' },
    task_template: {
      container_spec: {
        ...{ image, pull_options, never_pull, user, groups, shm_size, ulimits, configs },
        ...program,
        variables: usedReferences(program, container.variables),
        stop_signal: 'SIGTERM',
        healthcheck: { test: ['NONE'] },
        mounts: [{ type: 'volume', source: cloneVolume(id, '{{.Node.ID}}'), target }, ...harmlessMounts(primary)],
        project_mounts: withCopiesOnly(container, source).project_mounts,
        secrets: [{ secret_id: secret.id, secret_name: secret.spec.name, file }],
      },
      // The same reservations keep the resources free that a promoted primary will need.
      resources,
      networks: storedNetworks(primary.spec).map(({ target }) => ({ target })),
      placement: { constraints: [`node.id==${node_id}`] },
    },
  });
  const digest = createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 12);
  const stack = readStackLabel(primary.service_labels);
  return { ...spec, labels: { [STANDBY_LABEL]: volume.id, [STANDBY_STACK_LABEL]: stack, [PLAN_LABEL]: digest } };
}

/**
 * Returns the primary's other mounts that the standby gets. A host path may hold the server's settings, but only the
 * primary may write to it.
 */
function harmlessMounts({ spec }: Task): Mount[] {
  return spec.container_spec.mounts.flatMap((mount) => {
    if (mount.type !== 'bind') return mount.type === 'tmpfs' ? mount : [];
    return mount.read_only || isUsersPath(mount.source) ? { ...mount, read_only: true } : [];
  });
}
