/**
 * Hides the values in which people put passwords: environment variables, commands, labels, driver options, and the data
 * of configs. Keys stay visible. Users with the restricted roles `view` and `deploy` see these values only in their own
 * stacks.
 */
import { HIDDEN } from '../../lib/hidden.js';
import type {
  BackupPolicy,
  BackupStatus,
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
import { formatInline } from '../words/formatters.js';

type StringMap = Record<string, string>;

/** Labels that are never hidden, because lists and filters rely on them. */
const VISIBLE_LABELS: readonly string[] = [STACK_LABEL, STACK_IMAGE_LABEL, PRE_DEPLOY_LABEL];
export const isVisibleLabel = (key: string): boolean => VISIBLE_LABELS.includes(key);

/** Returns the placeholder for a value. `path` identifies the value within its object. */
export type ValueHider = (path: string, value: string) => string;

const hideAlways: ValueHider = () => HIDDEN;
const withPathPrefix =
  (hide: ValueHider, prefix: string): ValueHider =>
  (path, value) =>
    hide(`${prefix}.${path}`, value);

export const hideValues = (map: StringMap, hide = hideAlways): StringMap =>
  Object.fromEntries(Object.entries(map).map(([key, value]) => [key, isVisibleLabel(key) ? value : hide(key, value)]));

/**
 * Returns functions that each hide one kind of field: `values` for a map of strings, `words` for a command, and
 * `driver` for a driver's options.
 */
function createFieldHiders(hide: ValueHider) {
  const values = (fieldPath: string, map: StringMap): StringMap => hideValues(map, withPathPrefix(hide, fieldPath));
  return {
    values,
    words: (fieldPath: string, command: string[]) => {
      const line = command.map(formatInline).join(' ');
      const placeholder = line && hide(fieldPath, line);
      return placeholder === line ? command : [placeholder];
    },
    driver: (fieldPath: string, config: Driver | null) =>
      config && { ...config, options: values(fieldPath, config.options) },
  };
}

function hideContainerValues(spec: ContainerSpec, hide: ValueHider): ContainerSpec {
  const { values, words, driver } = createFieldHiders(hide);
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
    // `project_mounts` are the local files that a deploy has uploaded. Their digests are hidden, since the digest of a
    // short file would confirm a guess of its content.
    project_mounts: spec.project_mounts.map((mount) => ({
      ...mount,
      digest: mount.digest && hide(`files.${mount.path}`, mount.digest),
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

/** Hides the values in a task template. `ready` is its readiness check. */
function hideTemplateValues(spec: TaskSpec, hide = hideAlways): TaskSpec {
  const { values, words, driver } = createFieldHiders(hide);
  const { ready } = spec;
  return {
    ...spec,
    container_spec: hideContainerValues(spec.container_spec, withPathPrefix(hide, 'container')),
    log_driver: driver('log_driver', spec.log_driver),
    networks: spec.networks.map((network) => ({
      ...network,
      driver_opts: values(`networks.${network.target}`, network.driver_opts),
    })),
    ready: ready && {
      ...ready,
      path: ready.path && hide('ready.path', ready.path),
      command: words('ready.command', ready.command),
    },
  };
}

/** Hides the commands and the test query that a user has configured for a volume's backups. */
function hideBackupValues(backup: BackupPolicy, hide: ValueHider): BackupPolicy {
  const { words } = createFieldHiders(hide);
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

const hidePolicyValues = (policy: VolumePolicy, hide = hideAlways): VolumePolicy => ({
  ...policy,
  backup: policy.backup && hideBackupValues(policy.backup, withPathPrefix(hide, `volumes.${policy.source}`)),
});

/**
 * Hides all such values in a service's specification. `environment_recipe`, the stack file's template for the
 * environment variables, is dropped entirely.
 */
export const hideSpecValues = (spec: ServiceSpec, hide = hideAlways): ServiceSpec => ({
  ...spec,
  labels: hideValues(spec.labels, withPathPrefix(hide, 'labels')),
  task_template: hideTemplateValues(spec.task_template, hide),
  environment_recipe: null,
  volumes: spec.volumes.map((policy) => hidePolicyValues(policy, hide)),
});

export const hideServiceValues = (service: Service): Service => ({
  ...service,
  spec: hideSpecValues(service.spec),
  previous_spec: service.previous_spec && hideSpecValues(service.previous_spec),
});

export const hideTaskValues = (task: Task): Task => ({
  ...task,
  spec: hideTemplateValues(task.spec),
  service_labels: hideValues(task.service_labels),
  networks: task.networks.map((network) => ({ ...network, driver_opts: hideValues(network.driver_opts) })),
});

/** Hides the labels of a secret or config, and drops its data. */
export const hideSecretOrConfigValues = <Payload extends Secret | Config>(payload: Payload): Payload => ({
  ...payload,
  spec: { ...payload.spec, labels: hideValues(payload.spec.labels), data: Buffer.alloc(0) },
});

/** The options of an overlay network stay visible: only a few are supported, and none of them is secret. */
export const hideNetworkValues = (network: Network): Network => ({
  ...network,
  spec: { ...network.spec, labels: hideValues(network.spec.labels) },
});

/** The address of a repository begins with that of its backup target. */
export const hideRepositoryAddresses = ({ repository, archive, ...status }: BackupStatus): BackupStatus => ({
  ...status,
  repository: repository && HIDDEN,
  archive: archive && { ...archive, repository: archive.repository && HIDDEN },
});

export const hideVolumeValues = (volume: Volume): Volume => ({
  ...volume,
  policy: hidePolicyValues(volume.policy),
  backup_status: hideRepositoryAddresses(volume.backup_status),
});
