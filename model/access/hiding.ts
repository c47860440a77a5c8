/**
 * Hides the values that people put passwords into: variables, commands, labels, the options of drivers, and the data of
 * configs. Their keys stay. The roles `view` and `deploy` see them only in their own stacks.
 */
import type {
  BackupPolicy,
  Config,
  ContainerSpec,
  Driver,
  Network,
  Secret,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
  Volume,
  VolumePolicy,
} from '../../proto/types.js';
import { PRE_DEPLOY_LABEL, STACK_IMAGE_LABEL, STACK_LABEL } from '../labels.js';
import { HIDDEN } from './open-keys.js';

type Texts = Record<string, string>;

/** Lists and filters rely on these. */
const OPEN_LABELS: readonly string[] = [STACK_LABEL, STACK_IMAGE_LABEL, PRE_DEPLOY_LABEL];

export const hiddenValues = (texts: Texts): Texts =>
  Object.fromEntries(Object.entries(texts).map(([key, value]) => [key, OPEN_LABELS.includes(key) ? value : HIDDEN]));
const words = (command: readonly string[]): string[] => (command.length > 0 ? [HIDDEN] : []);
const driver = (one: Driver | null): Driver | null => one && { ...one, options: hiddenValues(one.options) };

function hiddenContainer(spec: ContainerSpec): ContainerSpec {
  const { healthcheck: check } = spec;
  return {
    ...spec,
    labels: hiddenValues(spec.labels),
    annotations: hiddenValues(spec.annotations),
    command: words(spec.command),
    args: words(spec.args),
    env: spec.env.map((variable) => variable.replace(/=.*/s, `=${HIDDEN}`)),
    healthcheck: check && { ...check, test: [...check.test.slice(0, 1), ...words(check.test.slice(1))] },
    mounts: spec.mounts.map(({ volume_options: volume, ...mount }) => ({
      ...mount,
      volume_options: volume && {
        ...volume,
        labels: hiddenValues(volume.labels),
        driver_config: driver(volume.driver_config),
      },
    })),
  };
}

const hiddenTemplate = (spec: TaskSpec): TaskSpec => ({
  ...spec,
  container_spec: hiddenContainer(spec.container_spec),
  log_driver: driver(spec.log_driver),
  networks: spec.networks.map((network) => ({ ...network, driver_opts: hiddenValues(network.driver_opts) })),
  ready: spec.ready && { ...spec.ready, path: spec.ready.path && HIDDEN, command: words(spec.ready.command) },
});

const hiddenBackup = (backup: BackupPolicy): BackupPolicy => ({
  ...backup,
  dump: words(backup.dump),
  load: words(backup.load),
  ready: words(backup.ready),
  before: words(backup.before),
  after: words(backup.after),
});

const hiddenPolicy = (policy: VolumePolicy): VolumePolicy => ({
  ...policy,
  backup: policy.backup && hiddenBackup(policy.backup),
});

export const hiddenSpec = (spec: ServiceSpec): ServiceSpec => ({
  ...spec,
  labels: hiddenValues(spec.labels),
  task_template: hiddenTemplate(spec.task_template),
  volumes: spec.volumes.map(hiddenPolicy),
});

export const hiddenService = (service: Service): Service => ({
  ...service,
  spec: hiddenSpec(service.spec),
  previous_spec: service.previous_spec && hiddenSpec(service.previous_spec),
});

export const hiddenTask = (task: Task): Task => ({
  ...task,
  spec: hiddenTemplate(task.spec),
  service_labels: hiddenValues(task.service_labels),
  networks: task.networks.map((network) => ({ ...network, driver_opts: hiddenValues(network.driver_opts) })),
});

export const hiddenPayload = <Payload extends Secret | Config>(payload: Payload): Payload => ({
  ...payload,
  spec: { ...payload.spec, labels: hiddenValues(payload.spec.labels), data: Buffer.alloc(0) },
});

/** An overlay's options are only those of a short list, and none is secret. */
export const hiddenNetwork = (network: Network): Network => ({
  ...network,
  spec: { ...network.spec, labels: hiddenValues(network.spec.labels) },
});

export const hiddenVolume = (volume: Volume): Volume => ({ ...volume, policy: hiddenPolicy(volume.policy) });
