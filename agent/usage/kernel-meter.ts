/**
 * Reads the resource usage counters (CPU, memory, network and disk) of the host and of its containers, from /proc and
 * the cgroup files.
 */
import type { Clock } from '../../lib/clock.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import {
  parseCgroupMounts,
  findContainerCgroups,
  readCgroups,
  type ContainerCgroups,
  type CgroupMount,
} from './cgroups.js';
import { KernelFiles, omitUnknown } from './kernel-files.js';
import type { CounterReading, UsageCounters } from '../../model/usage/use.js';
import type { MeteredFolders, UsageMeter, MeterReading, MeteredContainer } from './meter.js';
import { parseBusySeconds, parseDiskstats, parseNetDev, parseMeminfo, sumTraffic } from './proc.js';

/** Where to read a container's counters. Valid until the container restarts. */
interface CounterLocation {
  pid: number;
  cgroups: ContainerCgroups;
  /** False in the host's network, where the counters are those of the host. */
  hasOwnNetwork: boolean;
}

export class KernelMeter implements UsageMeter {
  readonly #clock: Clock;
  readonly #files: KernelFiles;
  #mounts: CgroupMount[] | undefined;
  /** By the container's id. */
  #locations = new Map<string, CounterLocation>();
  /** For each of the host's network devices: whether it is a physical interface. */
  #isPhysicalByName = new Map<string, boolean>();

  /** `root` is the folder that contains `proc` and `sys`, or "" for this host's own. */
  constructor(clock: Clock, root = '') {
    this.#clock = clock;
    this.#files = new KernelFiles(root);
  }

  /**
   * `folders` are the engine's data directory and swarmd's state directory. The result says how full their disks are.
   */
  async read(running: readonly MeteredContainer[], folders: MeteredFolders): Promise<MeterReading> {
    const files = this.#files;
    const disks = parseDiskstats(await files.readText('/proc/diskstats'));
    const host = await this.#readHost(disks.totals, folders);
    const containers = new Map<string, CounterReading>();
    const locations = new Map<string, CounterLocation>();
    for (const container of running) {
      const location = await this.#locateCounters(container);
      if (!location) continue;
      // Read the cgroups last: if they still exist, the pid has not been reused by another process.
      const devices = location.hasOwnNetwork ? parseNetDev(await files.readText(`/proc/${location.pid}/net/dev`)) : [];
      const totals = await readCgroups(files, location.cgroups, disks.devices);
      if (!totals) continue;
      locations.set(container.id, location);
      containers.set(container.id, { totals: { ...totals, ...sumTraffic(devices) }, at: this.#clock.monotonic() });
    }
    this.#locations = locations;
    return { host, containers };
  }

  async #readHost(disks: UsageCounters, folders: MeteredFolders): Promise<HostSample> {
    const files = this.#files;
    const cpu = parseBusySeconds(await files.readText('/proc/stat'));
    const memory = parseMeminfo(await files.readText('/proc/meminfo'));
    return {
      use: { ...omitUnknown({ cpu, memory: memory.used }), ...(await this.#readHostTraffic()), ...disks },
      ...omitUnknown({ load: parseFloat((await files.readText('/proc/loadavg')) ?? ''), memory_total: memory.size }),
      engine_disk: folders.engine === undefined ? null : ((await files.readDiskFill(folders.engine)) ?? null),
      state_disk: (await files.readDiskFill(folders.state)) ?? null,
    };
  }

  /**
   * Counts only physical interfaces, since bridges, bonds, tunnels and veth devices carry the same packets again. A
   * host that is itself a container has no physical interface, so "ethN" counts too.
   */
  async #readHostTraffic(): Promise<UsageCounters> {
    const devices = parseNetDev(await this.#files.readText('/proc/net/dev'));
    const isPhysical = async (name: string): Promise<boolean> =>
      /^eth\d+$/.test(name) || (await this.#files.readLink(`/sys/class/net/${name}/device`)) !== undefined;
    const physical = new Map<string, boolean>();
    for (const { name } of devices) physical.set(name, this.#isPhysicalByName.get(name) ?? (await isPhysical(name)));
    this.#isPhysicalByName = physical;
    return sumTraffic(devices.filter(({ name }) => physical.get(name)));
  }

  async #locateCounters({ id, pid }: MeteredContainer): Promise<CounterLocation | undefined> {
    const cached = this.#locations.get(id);
    if (cached?.pid === pid) return cached;
    const files = this.#files;
    if (!this.#mounts?.length) this.#mounts = parseCgroupMounts(await files.readText('/proc/self/mountinfo'));
    const cgroups = findContainerCgroups(id, await files.readText(`/proc/${pid}/cgroup`), this.#mounts);
    if (!cgroups) return undefined;
    const network = await files.readLink(`/proc/${pid}/ns/net`);
    return {
      pid,
      cgroups,
      hasOwnNetwork: network !== undefined && network !== (await files.readLink('/proc/self/ns/net')),
    };
  }
}
