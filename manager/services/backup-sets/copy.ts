/**
 * Rewrites the manifest of a backup set so that it restores as an isolated copy under another stack name (`stack
 * restore --as` or `--test`). The copy shares nothing with the original stack but its images. Pure.
 */
import { COPY_LABEL, PRE_DEPLOY_LABEL, ROUTE_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { portsOf, storedNetworks } from '../../../model/network/needs.js';
import { NETWORK_OPTIONS } from '../../../model/network/options.js';
import { completeCheck, usualPorts } from '../../../model/service/ready-check.js';
import { BASE_LABEL } from '../../../model/stack/payload-versions.js';
import { isVariableValue } from '../../../model/variables/names.js';
import { lastingName } from '../../../model/volume/names.js';
import { firstTaskOf, namedVolumes, slotsOf } from '../../../model/volume/policy.js';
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
import { whyWithheld, type BindKinds } from './copy-binds.js';

type Labels = Record<string, string>;

/** These labels are dropped, or a user's own reverse proxy would send the original's traffic to the copy. */
const PROXY_LABEL = /^(traefik\.|caddy(_\d+)?($|\.))/i;
/** Labels whose values are names of objects, and must be renamed too. */
const NAMING_LABELS = [PRE_DEPLOY_LABEL, BASE_LABEL];
/** The network for services that had no network, or only a network of their host. */
const SPARE = 'isolated';

const without = (labels: Labels, isDropped: (key: string) => boolean): Labels =>
  Object.fromEntries(Object.entries(labels).filter(([key]) => !isDropped(key)));

export function asCopy(
  manifest: SetManifest,
  name: string,
  allowsEgress: boolean,
  binds: BindKinds,
): { manifest: SetManifest; warnings: string[] } {
  const copier = new Copier(manifest, name, allowsEgress, binds);
  return { manifest: copier.copy(), warnings: copier.warnings };
}

class Copier {
  readonly warnings: string[] = [];
  readonly #original: SetManifest;
  readonly #name: string;
  readonly #allowsEgress: boolean;
  readonly #binds: BindKinds;

  constructor(original: SetManifest, name: string, allowsEgress: boolean, binds: BindKinds) {
    this.#original = original;
    this.#name = name;
    this.#allowsEgress = allowsEgress;
    this.#binds = binds;
  }

  copy(): SetManifest {
    const { set, networks, secrets, configs, volumes } = this.#original;
    const services = this.#original.services.map((service) => this.#service(service));
    const tasks = services.map(({ spec }) => spec.task_template);
    const spare = makeNetwork({
      id: SPARE,
      spec: { name: `${set.stack}_${SPARE}`, driver_config: { name: 'overlay' } },
    });
    return {
      ...this.#original,
      services,
      networks: [...networks, spare]
        .filter(({ id }) => tasks.some((task) => task.networks.some(({ target }) => target === id)))
        .map((network) => this.#network(network)),
      secrets: secrets
        .filter(({ id }) => tasks.some((task) => task.container_spec.secrets.some(({ secret_id }) => secret_id === id)))
        .map((secret) => ({ ...secret, spec: this.#owned(secret.spec) }))
        .concat(secrets.filter(isVariableValue)),
      configs: configs.map((config) => ({ ...config, spec: this.#owned(config.spec) })),
      volumes: volumes.map((volume) => this.#volume(volume)),
    };
  }

  /** External objects get a separate prefix, so that "shop_db" and "db" remain distinct. */
  readonly #rename = (name: string): string => {
    const prefix = `${this.#original.set.stack}_`;
    if (name === '') return '';
    return `${this.#name}_${name.startsWith(prefix) ? name.slice(prefix.length) : `ext-${name}`}`;
  };

  #labels(labels: Labels): Labels {
    const naming = Object.entries(labels).filter(([key]) => NAMING_LABELS.includes(key));
    return {
      ...without(labels, (key) => key === ROUTE_LABEL || PROXY_LABEL.test(key)),
      ...Object.fromEntries(naming.map(([key, value]) => [key, this.#rename(value)])),
      [STACK_LABEL]: this.#name,
      [COPY_LABEL]: this.#original.set.stack,
    };
  }

  #owned<Spec extends { name: string; labels: Labels }>(spec: Spec): Spec {
    return { ...spec, name: this.#rename(spec.name), labels: this.#labels(spec.labels) };
  }

  #network({ spec, ...network }: Network): Network {
    const { driver_config: driver, internal } = spec;
    const driver_config = driver && {
      ...driver,
      options: without(driver.options, (key) => key === NETWORK_OPTIONS.vxlanId),
    };
    return {
      ...network,
      spec: { ...this.#owned(spec), driver_config, ipam: null, internal: internal || !this.#allowsEgress },
    };
  }

  #service({ spec, ...service }: Service): Service {
    const isInSet = (name: string): boolean => this.#original.services.some((other) => other.spec.name === name);
    const policy = ({ source, shared_by_tasks }: VolumePolicy): VolumePolicy => ({
      source: this.#rename(source),
      shared_by_tasks,
      on_loss: 'wait',
      backup: null,
      standby: false,
    });
    return {
      ...service,
      run_skipped: service.run_skipped || spec.schedule !== '',
      spec: {
        ...this.#owned(spec),
        task_template: this.#task(spec),
        depends_on: spec.depends_on
          .filter((each) => isInSet(each.service))
          .map((each) => ({ ...each, service: this.#rename(each.service) })),
        endpoint_spec: spec.endpoint_spec && { ...spec.endpoint_spec, ports: [] },
        volumes: spec.volumes.map(policy),
        ...{ routes: [], canary: null, schedule: '', auto_update: '', stack_backup: null },
      },
    };
  }

  #task(spec: ServiceSpec): TaskSpec {
    const { container_spec: container, ready, network_owner } = spec.task_template;
    const ports = usualPorts(portsOf(spec), spec.routes.map(({ port }) => port).filter(Boolean));
    for (const { path_on_host } of container.devices)
      this.warnings.push(`${this.#rename(spec.name)} does not get the device ${path_on_host}`);
    return {
      ...spec.task_template,
      container_spec: {
        ...container,
        labels: this.#labels(container.labels),
        mounts: container.mounts.flatMap((mount) => this.#mount(spec, mount)),
        project_mounts: container.project_mounts.map((mount) => ({ ...mount, volume: this.#rename(mount.volume) })),
        devices: [],
      },
      networks: this.#attachments(spec),
      network_owner: this.#rename(network_owner),
      ready: ready && { ...ready, port: completeCheck(ready, ports).port },
    };
  }

  /** Adds the service's original name as an alias, so that settings such as DB_HOST=shop_db resolve to its copy. */
  #attachments({ name, task_template: task }: ServiceSpec): TaskSpec['networks'] {
    if (task.network_owner !== '' || task.networks.some(({ target }) => target === 'none')) return task.networks;
    const stored = storedNetworks(task);
    return (stored.length > 0 ? stored : [{ target: SPARE, aliases: [], driver_opts: {} }]).map((each) => ({
      ...each,
      aliases: [...new Set([...each.aliases, name])],
    }));
  }

  /**
   * A writable host folder, or a volume with a driver, would contain the original's data. A socket would break the
   * isolation.
   */
  #mount({ name }: ServiceSpec, mount: Mount): Mount[] {
    const { type, source, read_only, volume_options: options } = mount;
    const warn = (text: string): void => void this.warnings.push(`${this.#rename(name)} ${text}`);
    if (type === 'volume') {
      const labels = this.#labels(options?.labels ?? {});
      return [
        {
          ...mount,
          source: this.#rename(source),
          volume_options: makeVolumeOptions({ ...options, labels, driver_config: null }),
        },
      ];
    }
    if (type !== 'bind') return [mount];
    const why = whyWithheld(source, name, this.#original.services, this.#binds);
    if (why !== undefined) {
      warn(`does not get ${source} of its host: ${why}`);
      return [];
    }
    if (!read_only) warn(`gets ${source} of its host read-only`);
    return [{ ...mount, read_only: true }];
  }

  #volume({ policy, ...volume }: SetVolume): SetVolume {
    const name = this.#volumeName(volume.name);
    const backup = policy.backup && { ...policy.backup, service: this.#rename(policy.backup.service) };
    return { ...volume, id: name, name, services: volume.services.map(this.#rename), policy: { ...policy, backup } };
  }

  /** The source of the volume's mount may be a template, which is renamed and then expanded again. */
  #volumeName(name: string): string {
    for (const { spec } of this.#original.services)
      for (const source of namedVolumes(spec.task_template)) {
        const slot = slotsOf(spec).find((task) => lastingName(source, task) === name)?.slot;
        const copied = slot && lastingName(this.#rename(source), { ...firstTaskOf(this.#owned(spec)), slot });
        if (copied) return copied;
      }
    return this.#rename(name);
  }
}
