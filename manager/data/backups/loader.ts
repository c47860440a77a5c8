/**
 * Builds the "loader" of a restore: the container that turns a dump or a base backup into the files of a volume. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { IDLE_COMMAND, type Loader } from '../../../model/volume/calls/backup.js';
import { volumeNamesOf } from '../../../model/volume/names.js';
import { slotsOf } from '../../../model/volume/policy.js';
import { makeTask } from '../../../proto/objects.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import { whyVolumeClosed } from '../../rules/objects/containers.js';
import { withoutData } from '../../rules/objects/redact.js';
import type { Context } from '../../rules/tasks/plan.js';
import { pullRecordFor } from '../../rules/tasks/pulled-image.js';
import { newTask } from '../../rules/tasks/task.js';
import { boundServices } from '../../rules/volumes/find.js';
import { originOf, withPolicyFor, type RestoreRequest } from './choice.js';

/**
 * Builds a loader that resembles a new task of the volume's service, on the node of the request. Throws
 * RESTORE_IMPOSSIBLE.
 */
export type LoaderOf = (context: Context, volume: Volume, request: RestoreRequest) => Loader;

const impossible = ({ name }: Volume, why: string): Error => swarmError('RESTORE_IMPOSSIBLE', { name, why });

export const loaderOfDump: LoaderOf = (context, volume, request) => {
  const { view } = context;
  const refusal = (why: string): Error => impossible(volume, `its backup is a dump, ${why}`);
  const model = withPolicyFor(view, volume, request.backup);
  const policy = model.policy.backup;
  const service = policy && view.services.byName(policy.service);
  if (!service) throw refusal('which only its service can load. Deploy the stack first, with "load" in its x-backup');
  if (policy.load.length === 0)
    throw refusal(
      `which needs the command that loads it. Add "load" to the x-backup of ${model.name}, and deploy. The method can stay`,
    );
  const closed = whyVolumeClosed(view, model.name) ?? whyVolumeClosed(view, volume.name);
  if (closed) throw refusal(`which a command in a container must load, but ${closed}`);
  const loader = likeTaskOf(context, service, model, request.node_id);
  if (!loader) throw refusal(`but its service ${policy.service} no longer mounts it`);
  if (policy.load_offline)
    return { ...loader, task: makeIdle(loader.task), ready: ['sh', '-c', ':'], load: policy.load };
  return { ...loader, ready: policy.ready, load: policy.load };
};

/**
 * Replaces the service's program with an idle command, for `load_offline`. The task is changed rather than the request,
 * so that nodes of older versions can load such a dump too.
 */
function makeIdle(task: Task): Task {
  const container_spec = { ...task.spec.container_spec, command: IDLE_COMMAND, args: [], stop_signal: 'SIGTERM' };
  return makeTask({
    ...task,
    spec: { ...task.spec, container_spec: { ...container_spec, healthcheck: { test: ['NONE'] } } },
  });
}

/**
 * Prefers the volume's own service, since that will use the data. A new copy has no service, so it uses that of the
 * backup's origin.
 */
export const loaderOfBase: LoaderOf = (context, volume, request) => {
  const { view } = context;
  for (const model of [volume, originOf(view, volume, request.backup) ?? volume]) {
    const service = view.services.byName(model.policy.backup?.service ?? '') ?? boundServices(view, model)[0];
    const loader = service && likeTaskOf(context, service, model, request.node_id);
    if (loader) return loader;
  }
  throw impossible(volume, 'only the image of its service can replay its WAL. Deploy the stack first');
};

/** Returns undefined if the task would not mount the volume. */
function likeTaskOf(context: Context, service: Service, { name }: Volume, nodeId: string): Loader | undefined {
  const { view } = context;
  // The name of the volume may depend on the slot.
  const known = [...view.tasks.byVolume(name)].find(({ service_id }) => service_id === service.id);
  const slot = (known ?? slotsOf(service.spec).find((task) => volumeNamesOf(task).includes(name)))?.slot ?? 1;
  const task = newTask(context, service, { slot, node_id: nodeId }, { desired_state: 'running' });
  if (!volumeNamesOf(task).includes(name)) return undefined;
  const { secrets, variables, configs } = task.spec.container_spec;
  const base64 = ({ data }: { data: Uint8Array }): string => Buffer.from(data).toString('base64');
  return {
    task: { ...task, expects_image: pullRecordFor(view, task) !== undefined },
    volume: name,
    secrets: [...secrets, ...variables]
      .flatMap(({ secret_id }) => view.secrets.get(secret_id) ?? [])
      .map((secret) => ({ secret: withoutData(secret), data: base64(secret.spec) })),
    configs: configs
      .flatMap(({ config_id }) => view.configs.get(config_id) ?? [])
      .map((config) => ({ config: withoutData(config), data: base64(config.spec) })),
    ready: [],
    load: [],
  };
}
