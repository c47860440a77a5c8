/** For tests: the nodes of a VolumeCluster, with paths on their hosts that the real surveyor asks about. */
import { swarmError } from '../../lib/errors.js';
import type { HostPathState } from '../../model/host-paths/calls.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import type { CallNode } from '../access/tunnels/node-calls.js';
import { HostPathSurveyor } from '../data/host-paths/surveyor.js';
import { VolumeCluster, type SpecOverrides } from './volume-cluster.js';

/**
 * "/a" mounts a path, "/a:ro" read-only, "/a:create" with `create_host_path`, and "/a:volume" through a volume with
 * `o: bind`. "a" is a volume.
 */
export function mounting(
  texts: string[],
  { constraints = [], image = 'app:1', ...overrides }: SpecOverrides = {},
): SpecOverrides {
  const mounts = texts.map((text, at): MountInput => {
    const [source = '', option] = text.split(':');
    const mount = { source, target: `/${at}`, read_only: option === 'ro' };
    if (!source.startsWith('/')) return { ...mount, type: 'volume' };
    const driver_config = { options: { type: 'none', o: 'bind', device: source } };
    if (option === 'volume')
      return { ...mount, type: 'volume', source: `bound${at}`, volume_options: { driver_config } };
    return { ...mount, type: 'bind', bind_options: { create_mountpoint: option === 'create' } };
  });
  return { ...overrides, task_template: { container_spec: { image, mounts }, placement: { constraints } } };
}

export class Hosts {
  readonly cluster: VolumeCluster;
  /** Nodes that never answer. */
  readonly silent = new Set<string>();
  questions = 0;
  /** By "NODE:PATH". */
  readonly #paths = new Map<string, HostPathState>();

  static async start(): Promise<Hosts> {
    const hosts = new Hosts(await VolumeCluster.start('empty'));
    new HostPathSurveyor(hosts.options).start();
    return hosts;
  }
  private constructor(cluster: VolumeCluster) {
    this.cluster = cluster;
  }

  get options() {
    return { ...this.cluster.options, callNode: this.#call as CallNode };
  }
  /** `places`: as "NODE:PATH". */
  put(content: HostPathState['content'], places: string[], { shared = false, real_path = '' } = {}): void {
    for (const place of places) this.#paths.set(place, { content, shared, real_path });
  }

  readonly #call = async (node: string, _: string, { paths }: { paths: string[] }): Promise<object> => {
    this.questions++;
    await (this.silent.has(node) ? new Promise(() => undefined) : Promise.resolve());
    if (this.cluster.view.nodes.get(node)?.status.state !== 'ready') throw swarmError('NODE_AWAY', { node, why: '' });
    return { found: paths.map((path) => this.#paths.get(`${node}:${path}`) ?? { content: 'missing', shared: false }) };
  };
}
