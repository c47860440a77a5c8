/** What a stack consists of, in a form that is the same on all clusters. */
import { must } from '../../../lib/assert.js';
import { listClusterNetworks } from '../../../model/network/needs.js';
import type { Cluster } from '../cluster.js';
import { SERVICE_LABEL } from '../host/meter.js';

/** Values by their paths, such as `spec.shop_web.mode.replicated.replicas`. */
export type Picture = ReadonlyMap<string, string>;

const ID = /\b[a-z0-9]{25}\b/g;
const VERSION = /\.v\d+\b/g;
const POOL_ADDRESS = /\b10\.237\.\d+\.\d+/g;
/** From here on, the cluster chooses published ports. */
const CHOSEN_PORTS = 30_000;
/** These parts of a container's configuration tell where it happens to run. */
const PLACE = ['name', 'NetworkingConfig', 'com.docker.swarm.node.id', 'com.docker.swarm.task.name'];

/** Has the specifications of the services and their networks, and the containers that the engines run. */
export function pictureOf({ view, hosts }: Cluster): Picture {
  const picture = new Map<string, string>();
  const nameOf = (id: string): string =>
    (view.networks.get(id) ?? view.secrets.get(id) ?? view.configs.get(id))?.spec.name ?? 'ID';
  const plain = (text: string): string =>
    text.replace(ID, nameOf).replace(VERSION, '').replace(POOL_ADDRESS, 'ADDRESS');
  const flat = (path: string, value: unknown): [string, string][] => {
    if (Buffer.isBuffer(value)) return [[path, value.toString()]];
    if (typeof value !== 'object' || value === null) return [[path, plain(String(value))]];
    return Object.entries(value).flatMap(([key, inner]) =>
      PLACE.includes(key) && path.startsWith('run') ? [] : flat(`${path}.${plain(key)}`, inner),
    );
  };
  const add = (path: string, value: unknown): void => flat(path, value).forEach((entry) => picture.set(...entry));
  const running = hosts.flatMap(({ engine }) => engine.containers.filter(({ state }) => state === 'running'));
  for (const { id, spec, endpoint } of view.services.values()) {
    const { secrets, configs } = spec.task_template.container_spec;
    add(`spec.${spec.name}`, spec);
    add(
      `ports.${spec.name}`,
      endpoint?.ports.map((port) => ({ ...port, published_port: Math.min(port.published_port, CHOSEN_PORTS) })) ?? [],
    );
    add(`data.${spec.name}`, [
      ...secrets.map(({ secret_id }) => view.secrets.get(secret_id)?.spec.data),
      ...configs.map(({ config_id }) => view.configs.get(config_id)?.spec.data),
    ]);
    for (const { target } of listClusterNetworks(spec.task_template))
      add(`network.${nameOf(target)}`, must(view.networks.get(target), 'a network of a service').spec);
    const own = running.filter(({ labels }) => labels[SERVICE_LABEL] === id);
    add(`count.${spec.name}`, own.length);
    // Replicas that differ show as several values.
    for (const [path, value] of own.flatMap(({ config }) => flat(`run.${spec.name}`, config)))
      picture.set(path, [...new Set([...(picture.get(path)?.split('\n') ?? []), value])].sort().join('\n'));
  }
  add('count', running.filter(({ labels }) => !view.services.get(labels[SERVICE_LABEL] ?? '')).length);
  return picture;
}

export function differences(got: Picture, wanted: Picture): string[] {
  return [...new Set([...got.keys(), ...wanted.keys()])]
    .filter((path) => got.get(path) !== wanted.get(path))
    .map((path) => `${path}: ${got.get(path) ?? 'missing'}, not ${wanted.get(path) ?? 'missing'}`);
}
