/** Reads the counters of the host and of its containers from /proc and the cgroup files. */
import type { Clock } from '../../lib/clock.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import { cgroupMounts, cgroupsOf, readCgroups, type Cgroups, type Mount } from './cgroups.js';
import { KernelFiles, known } from './kernel-files.js';
import type { Counted, Totals } from '../../model/usage/use.js';
import type { Folders, Meter, Reading, RunningContainer } from './meter.js';
import { busySeconds, disksOf, linksOf, memoryOf, trafficOf } from './proc.js';

/** Where the counters of one run of a container are. */
interface Place {
  pid: number;
  cgroups: Cgroups;
  /** False in the host's network, where the counters are those of the host. */
  hasOwnNetwork: boolean;
}

export class KernelMeter implements Meter {
  readonly #clock: Clock;
  readonly #files: KernelFiles;
  #mounts: Mount[] | undefined;
  /** By the container's id. */
  #places = new Map<string, Place>();
  /** For each of the host's network devices: whether it is a physical interface. */
  #cards = new Map<string, boolean>();

  /** `root` is the folder that contains `proc` and `sys`, or "" for this host's own. */
  constructor(clock: Clock, root = '') {
    this.#clock = clock;
    this.#files = new KernelFiles(root);
  }

  async read(running: readonly RunningContainer[], folders: Folders): Promise<Reading> {
    const files = this.#files;
    const disks = disksOf(await files.text('/proc/diskstats'));
    const host = await this.#host(disks.totals, folders);
    const containers = new Map<string, Counted>();
    const places = new Map<string, Place>();
    for (const container of running) {
      const place = await this.#placeOf(container);
      if (!place) continue;
      // Read the cgroups last: if they still exist, the pid has not been reused by another process.
      const links = place.hasOwnNetwork ? linksOf(await files.text(`/proc/${place.pid}/net/dev`)) : [];
      const totals = await readCgroups(files, place.cgroups, disks.devices);
      if (!totals) continue;
      places.set(container.id, place);
      containers.set(container.id, { totals: { ...totals, ...trafficOf(links) }, at: this.#clock.monotonic() });
    }
    this.#places = places;
    return { host, containers };
  }

  async #host(disks: Totals, folders: Folders): Promise<HostSample> {
    const files = this.#files;
    const cpu = busySeconds(await files.text('/proc/stat'));
    const memory = memoryOf(await files.text('/proc/meminfo'));
    return {
      use: { ...known({ cpu, memory: memory.used }), ...(await this.#traffic()), ...disks },
      ...known({ load: parseFloat((await files.text('/proc/loadavg')) ?? ''), memory_total: memory.size }),
      engine_disk: folders.engine === undefined ? null : ((await files.fill(folders.engine)) ?? null),
      state_disk: (await files.fill(folders.state)) ?? null,
    };
  }

  /**
   * Counts only physical interfaces, since bridges, bonds, tunnels and veth devices carry the same packets again. A
   * host that is itself a container has no physical interface, so `ethN` counts too.
   */
  async #traffic(): Promise<Totals> {
    const links = linksOf(await this.#files.text('/proc/net/dev'));
    const isCard = async (name: string): Promise<boolean> =>
      /^eth\d+$/.test(name) || (await this.#files.link(`/sys/class/net/${name}/device`)) !== undefined;
    const cards = new Map<string, boolean>();
    for (const { name } of links) cards.set(name, this.#cards.get(name) ?? (await isCard(name)));
    this.#cards = cards;
    return trafficOf(links.filter(({ name }) => cards.get(name)));
  }

  async #placeOf({ id, pid }: RunningContainer): Promise<Place | undefined> {
    const before = this.#places.get(id);
    if (before?.pid === pid) return before;
    const files = this.#files;
    if (!this.#mounts?.length) this.#mounts = cgroupMounts(await files.text('/proc/self/mountinfo'));
    const cgroups = cgroupsOf(id, await files.text(`/proc/${pid}/cgroup`), this.#mounts);
    if (!cgroups) return undefined;
    const network = await files.link(`/proc/${pid}/ns/net`);
    return {
      pid,
      cgroups,
      hasOwnNetwork: network !== undefined && network !== (await files.link('/proc/self/ns/net')),
    };
  }
}
