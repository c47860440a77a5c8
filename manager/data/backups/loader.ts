/**
 * Builds the "loader" of a restore: the container that turns a database dump or a PostgreSQL base backup into the files
 * of a volume. The volume's backup policy (`x-backup` in the stack file) names the service whose image does that, and
 * the `load` command. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { IDLE_COMMAND, type RestoreLoader } from '../../../model/volume/calls/backup.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import { buildSlotTasks } from '../../../model/volume/policy.js';
import { makeTask } from '../../../proto/objects.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import { explainVolumeCopyDenial } from '../../rules/objects/containers.js';
import { withoutData } from '../../rules/objects/redact.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { findTaskPullRecord } from '../../rules/tasks/pulled-image.js';
import { createTask } from '../../rules/tasks/task.js';
import { listBoundServices } from '../../rules/volumes/find.js';
import { findBackupOrigin, findPolicyVolume, type RestoreRequest } from './choice.js';
import { withPipefail } from './pipefail.js';

/**
 * Builds a loader, whose `ready` command succeeds once it can run its `load` command. It resembles a new task of the
 * volume's service, on the node of the request. Throws RESTORE_IMPOSSIBLE.
 */
export type LoaderBuilder = (context: ReconcileContext, volume: Volume, request: RestoreRequest) => RestoreLoader;

const createImpossibleError = ({ name }: Volume, reason: string): Error =>
  swarmError('RESTORE_IMPOSSIBLE', { name, why: reason });

/**
 * Builds the loader for a dump. A volume without a backup policy uses that of the volume that the backup was made from.
 */
export const buildDumpLoader: LoaderBuilder = (context, volume, request) => {
  const { view } = context;
  const createError = (reason: string): Error => createImpossibleError(volume, `its backup is a dump, ${reason}`);
  const sourceVolume = findPolicyVolume(view, volume, request.backup);
  const policy = sourceVolume.policy.backup;
  const service = policy && view.services.byName(policy.service);
  if (!service)
    throw createError('which only its service can load. Deploy the stack first, with "load" in its x-backup');
  if (policy.load.length === 0)
    throw createError(
      `which needs the command that loads it. Add "load" to the x-backup of ${sourceVolume.name}, and deploy. The method can stay`,
    );
  const denial = explainVolumeCopyDenial(view, sourceVolume.name) ?? explainVolumeCopyDenial(view, volume.name);
  if (denial) throw createError(`which a command in a container must load, but ${denial}`);
  const loader = buildLoaderFromService(context, service, sourceVolume, request.node_id);
  if (!loader) throw createError(`but its service ${policy.service} no longer mounts it`);
  const load = withPipefail(policy.load);
  if (policy.load_offline) return { ...loader, task: toIdleTask(loader.task), ready: ['sh', '-c', ':'], load };
  return { ...loader, ready: policy.ready, load };
};

/**
 * Replaces the service's program with an idle command, for a policy with `load_offline`, whose `load` command runs
 * without the server.
 */
function toIdleTask(task: Task): Task {
  const container_spec = { ...task.spec.container_spec, command: IDLE_COMMAND, args: [], stop_signal: 'SIGTERM' };
  return makeTask({
    ...task,
    spec: { ...task.spec, container_spec: { ...container_spec, healthcheck: { test: ['NONE'] } } },
  });
}

/**
 * Builds the loader for a PostgreSQL base backup. Prefers the volume's own service, since that service will use the
 * data. A newly created volume has no service, so the service of the backed-up volume is used instead. If the backup
 * policy names no service, one that is bound to the volume (must run on its node) is used.
 */
export const buildBaseBackupLoader: LoaderBuilder = (context, volume, request) => {
  const { view } = context;
  for (const sourceVolume of [volume, findBackupOrigin(view, volume, request.backup) ?? volume]) {
    const service =
      view.services.byName(sourceVolume.policy.backup?.service ?? '') ?? listBoundServices(view, sourceVolume)[0];
    const loader = service && buildLoaderFromService(context, service, sourceVolume, request.node_id);
    if (loader) return loader;
  }
  throw createImpossibleError(volume, 'only the image of its service can replay its WAL. Deploy the stack first');
};

/**
 * Returns undefined if the task would not mount the volume. A container's `variables` are environment values that are
 * stored as secrets. With `expects_image`, a node that cannot pull the image waits for a copy from the managers.
 */
function buildLoaderFromService(
  context: ReconcileContext,
  service: Service,
  { name }: Volume,
  nodeId: string,
): RestoreLoader | undefined {
  const { view } = context;
  // The name of the volume may depend on the slot.
  const existing = [...view.tasks.byVolume(name)].find(({ service_id }) => service_id === service.id);
  const slot =
    (existing ?? buildSlotTasks(service.spec).find((task) => listNodeIndependentVolumeNames(task).includes(name)))
      ?.slot ?? 1;
  const task = createTask(context, service, { slot, node_id: nodeId }, { desired_state: 'running' });
  if (!listNodeIndependentVolumeNames(task).includes(name)) return undefined;
  const { secrets, variables, configs } = task.spec.container_spec;
  const toBase64 = ({ data }: { data: Uint8Array }): string => Buffer.from(data).toString('base64');
  return {
    task: { ...task, anonymous_volumes: [], expects_image: findTaskPullRecord(view, task) !== undefined },
    volume: name,
    secrets: [...secrets, ...variables]
      .flatMap(({ secret_id }) => view.secrets.get(secret_id) ?? [])
      .map((secret) => ({ secret: withoutData(secret), data: toBase64(secret.spec) })),
    configs: configs
      .flatMap(({ config_id }) => view.configs.get(config_id) ?? [])
      .map((config) => ({ config: withoutData(config), data: toBase64(config.spec) })),
    ready: [],
    load: [],
  };
}
