/**
 * Rewrites the manifest of a backup set (the list of services, networks, secrets, configs and volumes in the backup of
 * a whole stack), so that it restores as an isolated copy under another stack name (`stack restore --as` or `--test`).
 * The copy shares nothing with the original stack but its images. It has no published ports, HTTP routes, schedules,
 * backups or privileges. Pure.
 */
import { PROGRAMS } from '../../../lib/programs.js';
import { COPY_LABEL, PRE_DEPLOY_LABEL, REHEARSE_LABEL, ROUTE_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { getPublishedPorts, listClusterNetworks } from '../../../model/network/needs.js';
import { NETWORK_OPTIONS } from '../../../model/network/options.js';
import { withReadyDefaults, listCandidatePorts } from '../../../model/service/ready-check.js';
import { listLostPrivileges, withoutPrivileges } from '../../../model/service/unprivileged.js';
import { buildCopyPortLabels } from '../../../model/stack/copy-ports.js';
import { BASE_LABEL } from '../../../model/stack/payload-versions.js';
import { isVariableSecret } from '../../../model/variables/names.js';
import { DEFAULT_AUTO_RESTORE } from '../../../model/volume/auto-restore.js';
import { resolveNodeIndependentVolumeName } from '../../../model/volume/names.js';
import { buildFirstSlotTask, listNamedVolumeSources, buildSlotTasks } from '../../../model/volume/policy.js';
import { makeVolumeOptions } from '../../../proto/blank.js';
import { makeNetwork } from '../../../proto/objects.js';
import type {
  Mount,
  Network,
  Service,
  ServiceSpec,
  SetManifest,
  SetVolume,
  TaskSpec,
  VolumePolicy,
} from '../../../proto/types.js';
import { findWithholdReason, type BindKinds } from './copy-binds.js';
import { withFoldersAsVolumes } from './restore-folders.js';

type Labels = Record<string, string>;

/** These labels are dropped, or a user's own reverse proxy would send the original's traffic to the copy. */
const isProxyLabel = (key: string): boolean => PROGRAMS.some(({ proxyLabel }) => proxyLabel?.test(key));
/** Labels whose values are names of objects in the stack, and must be renamed too. */
const NAME_VALUED_LABELS = [PRE_DEPLOY_LABEL, BASE_LABEL];
/** The network for services that had no network, or only a network of their host. */
const FALLBACK_NETWORK = 'isolated';

const omitKeys = (labels: Labels, isDropped: (key: string) => boolean): Labels =>
  Object.fromEntries(Object.entries(labels).filter(([key]) => !isDropped(key)));

/**
 * `name` is the copy's stack name. `allowsEgress` lets the copy connect to hosts outside its networks. `binds` says
 * what the nodes have at the source of each bind mount, such as a socket.
 */
export function toCopyManifest(
  manifest: SetManifest,
  name: string,
  allowsEgress: boolean,
  binds: BindKinds,
): { manifest: SetManifest; warnings: string[] } {
  const copier = new ManifestCopier(manifest, name, allowsEgress, binds);
  return { manifest: copier.copy(), warnings: copier.warnings };
}

/**
 * Returns an object's name in the copy. Objects from outside the stack get the prefix "ext-", so that the stack's
 * "shop_db" and an external "db" remain distinct.
 */
export function toCopyName(name: string, originalStack: string, copyStack: string): string {
  const prefix = `${originalStack}_`;
  if (name === '') return '';
  return `${copyStack}_${name.startsWith(prefix) ? name.slice(prefix.length) : `ext-${name}`}`;
}

class ManifestCopier {
  readonly warnings: string[] = [];
  readonly #original: SetManifest;
  readonly #name: string;
  readonly #allowsEgress: boolean;
  readonly #binds: BindKinds;

  constructor(original: SetManifest, name: string, allowsEgress: boolean, binds: BindKinds) {
    this.#original = withFoldersAsVolumes(original);
    this.#name = name;
    this.#allowsEgress = allowsEgress;
    this.#binds = binds;
  }

  copy(): SetManifest {
    const { set, networks, secrets, configs, volumes } = this.#original;
    const services = this.#original.services.map((service) => this.#copyService(service));
    const tasks = services.map(({ spec }) => spec.task_template);
    const fallbackNetwork = makeNetwork({
      id: FALLBACK_NETWORK,
      spec: { name: `${set.stack}_${FALLBACK_NETWORK}`, driver_config: { name: 'overlay' } },
    });
    return {
      ...this.#original,
      services,
      networks: [...networks, fallbackNetwork]
        .filter(({ id }) => tasks.some((task) => task.networks.some(({ target }) => target === id)))
        .map((network) => this.#copyNetwork(network)),
      secrets: secrets
        .filter(({ id }) => tasks.some((task) => task.container_spec.secrets.some(({ secret_id }) => secret_id === id)))
        .map((secret) => ({ ...secret, spec: this.#copySpec(secret.spec) }))
        .concat(secrets.filter(isVariableSecret)),
      configs: configs.map((config) => ({ ...config, spec: this.#copySpec(config.spec) })),
      volumes: volumes.map((volume) => this.#copyVolume(volume)),
    };
  }

  readonly #rename = (name: string): string => toCopyName(name, this.#original.set.stack, this.#name);

  #copyLabels(labels: Labels): Labels {
    const nameLabels = Object.entries(labels).filter(([key]) => NAME_VALUED_LABELS.includes(key));
    return {
      ...omitKeys(labels, (key) => key === ROUTE_LABEL || key === REHEARSE_LABEL || isProxyLabel(key)),
      ...Object.fromEntries(nameLabels.map(([key, value]) => [key, this.#rename(value)])),
      [STACK_LABEL]: this.#name,
      [COPY_LABEL]: this.#original.set.stack,
    };
  }

  #copySpec<Spec extends { name: string; labels: Labels }>(spec: Spec): Spec {
    return { ...spec, name: this.#rename(spec.name), labels: this.#copyLabels(spec.labels) };
  }

  #copyNetwork({ spec, ...network }: Network): Network {
    const { driver_config: driver, internal } = spec;
    const driver_config = driver && {
      ...driver,
      options: omitKeys(driver.options, (key) => key === NETWORK_OPTIONS.vxlanId),
    };
    return {
      ...network,
      spec: { ...this.#copySpec(spec), driver_config, ipam: null, internal: internal || !this.#allowsEgress },
    };
  }

  /**
   * The copy of a scheduled job loses its schedule, and a job without a schedule would run at once. `run_skipped`
   * prevents that.
   */
  #copyService({ spec, ...service }: Service): Service {
    const isInSet = (name: string): boolean => this.#original.services.some((other) => other.spec.name === name);
    const copyPolicy = ({ source, shared_by_tasks, separate_copies, on_loss }: VolumePolicy): VolumePolicy => ({
      source: this.#rename(source),
      shared_by_tasks,
      separate_copies: separate_copies || on_loss === 'empty',
      on_loss: 'wait',
      ...DEFAULT_AUTO_RESTORE,
      backup: null,
      standby: false,
    });
    return {
      ...service,
      run_skipped: service.run_skipped || spec.schedule !== '',
      // The original goes on under these names, perhaps in a network that both share.
      restored_hostnames: {},
      spec: {
        ...this.#copySpec({ ...spec, labels: { ...spec.labels, ...buildCopyPortLabels(spec) } }),
        task_template: this.#copyTask(spec),
        depends_on: spec.depends_on
          .filter((dependency) => isInSet(dependency.service))
          .map((dependency) => ({ ...dependency, service: this.#rename(dependency.service) })),
        endpoint_spec: spec.endpoint_spec && { ...spec.endpoint_spec, ports: [] },
        volumes: spec.volumes.map(copyPolicy),
        ...{ routes: [], canary: null, schedule: '', auto_update: '', stack_backup: null },
      },
    };
  }

  /**
   * `network_owner` is the service whose network namespace the task joins. `project_mounts` mount local files that were
   * uploaded with the stack. The readiness check (`ready`) gets its port explicitly, since the default comes from the
   * ports and routes that the copy loses.
   */
  #copyTask(spec: ServiceSpec): TaskSpec {
    const task = withoutPrivileges(spec.task_template);
    const { container_spec: container, ready, network_owner } = task;
    const ports = listCandidatePorts(getPublishedPorts(spec), spec.routes.map(({ port }) => port).filter(Boolean));
    const lost = listLostPrivileges(spec.task_template.container_spec);
    if (lost.length > 0) this.warnings.push(`${this.#rename(spec.name)} does not get ${lost.join(', ')}`);
    return {
      ...task,
      container_spec: {
        ...container,
        labels: this.#copyLabels(container.labels),
        mounts: container.mounts.flatMap((mount) => this.#copyMount(spec, mount)),
        project_mounts: container.project_mounts.map((mount) => ({ ...mount, volume: this.#rename(mount.volume) })),
      },
      networks: this.#copyAttachments(spec),
      network_owner: this.#rename(network_owner),
      ready: ready && { ...ready, port: withReadyDefaults(ready, ports).port },
    };
  }

  /** Adds the service's original name as an alias, so that settings such as DB_HOST=shop_db resolve to its copy. */
  #copyAttachments({ name, task_template: task }: ServiceSpec): TaskSpec['networks'] {
    if (task.network_owner !== '' || task.networks.some(({ target }) => target === 'none')) return task.networks;
    const stored = listClusterNetworks(task);
    return (stored.length > 0 ? stored : [{ target: FALLBACK_NETWORK, aliases: [], driver_opts: {} }]).map(
      (attachment) => ({
        ...attachment,
        aliases: [...new Set([...attachment.aliases, name])],
      }),
    );
  }

  /**
   * Returns the mount for the copy, or none. Volumes lose their driver and bind mounts become read-only, since the copy
   * could otherwise write to the original's data. Some bind mounts, such as sockets, are dropped, since they would
   * break the isolation.
   */
  #copyMount({ name }: ServiceSpec, mount: Mount): Mount[] {
    const { type, source, read_only, volume_options: options } = mount;
    const warn = (text: string): void => void this.warnings.push(`${this.#rename(name)} ${text}`);
    if (type === 'volume') {
      const labels = this.#copyLabels(options?.labels ?? {});
      return [
        {
          ...mount,
          source: this.#rename(source),
          volume_options: makeVolumeOptions({ ...options, labels, driver_config: null }),
        },
      ];
    }
    if (type !== 'bind') return [mount];
    const reason = findWithholdReason(source, name, this.#original.services, this.#binds);
    if (reason !== undefined) {
      warn(`does not get ${source} of its host: ${reason}`);
      return [];
    }
    if (!read_only) warn(`gets ${source} of its host read-only`);
    // That option would leave the mounts below the folder writable.
    const bind_options = mount.bind_options && { ...mount.bind_options, read_only_non_recursive: false };
    return [{ ...mount, read_only: true, bind_options }];
  }

  #copyVolume({ policy, ...volume }: SetVolume): SetVolume {
    const name = this.#renameVolume(volume.name);
    const backup = policy.backup && { ...policy.backup, service: this.#rename(policy.backup.service) };
    const anonymous = volume.anonymous && { ...volume.anonymous, service: this.#rename(volume.anonymous.service) };
    return {
      ...volume,
      id: name,
      name,
      anonymous,
      host_folder: null,
      services: volume.services.map(this.#rename),
      policy: { ...policy, backup },
    };
  }

  /**
   * The source of the volume's mount may be a template that contains the slot number. This finds the template and slot
   * that produce `name`, renames the template, and expands it again.
   */
  #renameVolume(name: string): string {
    for (const { spec } of this.#original.services)
      for (const source of listNamedVolumeSources(spec.task_template)) {
        const slot = buildSlotTasks(spec).find((task) => resolveNodeIndependentVolumeName(source, task) === name)?.slot;
        const copied =
          slot &&
          resolveNodeIndependentVolumeName(this.#rename(source), { ...buildFirstSlotTask(this.#copySpec(spec)), slot });
        if (copied) return copied;
      }
    return this.#rename(name);
  }
}
