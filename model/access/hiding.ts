/**
 * Hides the values in which people put passwords: environment variables, commands, labels, driver options, and the data
 * of configs. Keys stay visible. Users with the roles `view` and `deploy` see these values only in their own stacks.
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
import { inline } from '../words/rows.js';
import { HIDDEN } from './open-keys.js';

type Texts = Record<string, string>;

/** Labels that are never hidden, because lists and filters rely on them. */
const OPEN_LABELS: readonly string[] = [STACK_LABEL, STACK_IMAGE_LABEL, PRE_DEPLOY_LABEL];
export const isOpenLabel = (key: string): boolean => OPEN_LABELS.includes(key);

/** Returns the placeholder for a value. `path` identifies the value within its object. */
export type Hide = (place: string, value: string) => string;

const plainly: Hide = () => HIDDEN;
const within =
  (hide: Hide, outer: string): Hide =>
  (place, value) =>
    hide(`${outer}.${place}`, value);

export const hiddenValues = (texts: Texts, hide = plainly): Texts =>
  Object.fromEntries(Object.entries(texts).map(([key, value]) => [key, isOpenLabel(key) ? value : hide(key, value)]));

/** Returns functions that each hide one kind of field: a map of strings, a command, or a driver's options. */
function fieldsBy(hide: Hide) {
  const values = (place: string, texts: Texts): Texts => hiddenValues(texts, within(hide, place));
  return {
    values,
    words: (place: string, command: string[]) => {
      const line = command.map(inline).join(' ');
      const shown = line && hide(place, line);
      return shown === line ? command : [shown];
    },
    driver: (place: string, one: Driver | null) => one && { ...one, options: values(place, one.options) },
  };
}

function hiddenContainer(spec: ContainerSpec, hide: Hide): ContainerSpec {
  const { values, words, driver } = fieldsBy(hide);
  const { healthcheck: check } = spec;
  return {
    ...spec,
    labels: values('labels', spec.labels),
    annotations: values('annotations', spec.annotations),
    command: words('command', spec.command),
    args: words('args', spec.args),
    env: spec.env.map((variable) =>
      variable.replace(/^([^=]*)=(.*)/s, (_, name: string, value: string) => `${name}=${hide(`env.${name}`, value)}`),
    ),
    healthcheck: check && { ...check, test: [...check.test.slice(0, 1), ...words('test', check.test.slice(1))] },
    // The digest of a short file would confirm a guess of its content.
    project_mounts: spec.project_mounts.map((one) => ({
      ...one,
      digest: one.digest && hide(`files.${one.path}`, one.digest),
    })),
    mounts: spec.mounts.map(({ volume_options: volume, ...mount }) => ({
      ...mount,
      volume_options: volume && {
        ...volume,
        labels: values(`mounts.${mount.target}.labels`, volume.labels),
        driver_config: driver(`mounts.${mount.target}.driver`, volume.driver_config),
      },
    })),
  };
}

function hiddenTemplate(spec: TaskSpec, hide = plainly): TaskSpec {
  const { values, words, driver } = fieldsBy(hide);
  const { ready } = spec;
  return {
    ...spec,
    container_spec: hiddenContainer(spec.container_spec, within(hide, 'container')),
    log_driver: driver('log_driver', spec.log_driver),
    networks: spec.networks.map((one) => ({ ...one, driver_opts: values(`networks.${one.target}`, one.driver_opts) })),
    ready: ready && {
      ...ready,
      path: ready.path && hide('ready.path', ready.path),
      command: words('ready.command', ready.command),
    },
  };
}

function hiddenBackup(backup: BackupPolicy, hide: Hide): BackupPolicy {
  const { words } = fieldsBy(hide);
  return {
    ...backup,
    dump: words('dump', backup.dump),
    load: words('load', backup.load),
    ready: words('ready', backup.ready),
    before: words('before', backup.before),
    after: words('after', backup.after),
    test_query: backup.test_query && hide('test_query', backup.test_query),
  };
}

const hiddenPolicy = (policy: VolumePolicy, hide = plainly): VolumePolicy => ({
  ...policy,
  backup: policy.backup && hiddenBackup(policy.backup, within(hide, `volumes.${policy.source}`)),
});

export const hiddenSpec = (spec: ServiceSpec, hide = plainly): ServiceSpec => ({
  ...spec,
  labels: hiddenValues(spec.labels, within(hide, 'labels')),
  task_template: hiddenTemplate(spec.task_template, hide),
  environment_recipe: null,
  volumes: spec.volumes.map((policy) => hiddenPolicy(policy, hide)),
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

/** The options of an overlay network stay visible: only a few are supported, and none of them is secret. */
export const hiddenNetwork = (network: Network): Network => ({
  ...network,
  spec: { ...network.spec, labels: hiddenValues(network.spec.labels) },
});

export const hiddenVolume = (volume: Volume): Volume => ({ ...volume, policy: hiddenPolicy(volume.policy) });
