/** The interface to the kernel's resource usage counters. kernel-meter.ts implements it. */
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type { CounterReading } from '../../model/usage/use.js';

export interface MeteredContainer {
  id: string;
  /** The container's first process, as the engine reports it. */
  pid: number;
}

export interface MeterReading {
  /** The counters of the whole host. Its `use` field (resource usage) holds cumulative totals, not rates. */
  host: HostSample;
  /** By container id. Containers whose cgroups were not found are left out. */
  containers: ReadonlyMap<string, CounterReading>;
}

/** The folders whose disks are measured. */
export interface MeteredFolders {
  /** The engine's data folder. Undefined until the engine has answered. */
  engine: string | undefined;
  /** swarmd's state directory. */
  state: string;
}

export interface UsageMeter {
  /** Leaves out counters that cannot be read. */
  read(containers: readonly MeteredContainer[], folders: MeteredFolders): Promise<MeterReading>;
}
